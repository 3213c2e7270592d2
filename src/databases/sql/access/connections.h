// Opens connections to a database, and keeps closed ones until the driver has finished with them.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "databases/sql/driver/driver.h"
#include "lock/net/link/host_context.h"
#include "redlock/node_url.h"
#include "redlock/result.h"

namespace redlock::sql {

class Connections {
 public:
  Connections(net::HostContext& shared, const NodeUrl& url, const Driver& driver);

  // Called when a connection stops waiting for a credentials provider, or begins to wait again.
  using Waits = std::function<void(bool waits)>;

  // Begins to connect. Fails if the password file cannot be read. With a provider, the connection waits for
  // it first.
  expected<std::unique_ptr<Connection>, std::string> open(Connection::Events events, Waits waits = {});
  // The same for any one of hosts().
  expected<std::unique_ptr<Connection>, std::string> open_at(const NodeUrl::Endpoint& host,
                                                             Connection::Events events, Waits waits);
  [[nodiscard]] bool has_provider() const;
  // Begins to connect with the login in `url`.
  std::unique_ptr<Connection> connect(const NodeUrl& url, Connection::Events events);
  void close(std::unique_ptr<Connection> connection);
  // Frees the connections that are closed by now. Call it from time to time.
  void tidy();

  // The URL may name several hosts, of which only one takes writes. This makes open() use the next one.
  void use_next_host();
  [[nodiscard]] const std::vector<NodeUrl::Endpoint>& hosts() const { return hosts_; }
  [[nodiscard]] bool has_several_hosts() const { return hosts_.size() > 1; }

  [[nodiscard]] const NodeUrl& url() const { return url_; }        // has the host that open() uses now
  [[nodiscard]] core::Millis timeout() const { return timeout_; }  // for connecting to one host
  [[nodiscard]] bool read_only() const { return shared_.read_only; }

 private:
  struct Closing {
    std::unique_ptr<Connection> connection;
    bool closed = false;
  };

  net::HostContext& shared_;
  NodeUrl url_;
  const Driver& driver_;
  std::vector<NodeUrl::Endpoint> hosts_;  // open() uses the first one
  core::Millis timeout_;
  std::vector<std::unique_ptr<Closing>> closing_;
};

}  // namespace redlock::sql
