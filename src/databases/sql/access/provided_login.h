// A connection whose user and password come from a credentials provider. It waits for them, and then lets the
// driver connect. A database checks them only at the login, so an open connection needs no new ones.
#pragma once

#include <functional>
#include <memory>
#include <string_view>
#include <utility>

#include "databases/sql/access/connections.h"
#include "databases/sql/driver/driver.h"
#include "lock/net/link/node_credentials.h"

namespace redlock::sql {

class ProvidedLogin final : public Connection {
 public:
  ProvidedLogin(net::HostContext& shared, Connections& connections, NodeUrl url, Events events,
                Connections::Waits waits);

  void execute(const Statement& statement, Parameters parameters, Done done) override {
    inner_->execute(statement, std::move(parameters), std::move(done));
  }
  bool listen(std::string_view channel, Done done) override {
    return inner_->listen(channel, std::move(done));
  }
  void close(std::function<void()> closed) override;
  [[nodiscard]] bool is_pooled() const override { return inner_ && inner_->is_pooled(); }
  [[nodiscard]] bool hears_all() const override { return !inner_ || inner_->hears_all(); }
  [[nodiscard]] bool may_replace(std::string_view mark) const override { return inner_->may_replace(mark); }

 private:
  net::NodeCredentials::Done connect_with_credentials();
  void connect();
  void on_ended(const net::Login& login, Cause cause, std::string text);

  Connections& connections_;
  NodeUrl url_;
  Events events_;
  Connections::Waits waits_;
  std::unique_ptr<net::NodeCredentials> credentials_;
  std::unique_ptr<Connection> inner_;
  bool ready_ = false;
};

}  // namespace redlock::sql
