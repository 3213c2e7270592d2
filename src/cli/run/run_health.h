// What `redlock run --health` answers. A standby is ready, too, or a rollout would wait for it for ever. But
// it is ready only while it could take over: a majority of the nodes must grant a trial vote.
#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "cli/health/majority.h"
#include "cli/health/server.h"
#include "redlock/multi_lease.h"

namespace redlock::cli {

class RunHealth {
 public:
  // While this exists, the command runs under the lease.
  class Leading {
   public:
    Leading(RunHealth& health, const MultiLease& lease) : health_(health) {
      health.enter(Stage::leading, &lease);
    }
    Leading(const Leading&) = delete;
    Leading& operator=(const Leading&) = delete;
    ~Leading() { health_.enter(Stage::ended, nullptr); }

   private:
    RunHealth& health_;
  };

  // Starts to serve, and sets an observer in `client`. Without this call, the object has no effect.
  std::optional<Failure> serve(const ListenAddress& address, std::string title, ClientOptions& client,
                               const Output& output);
  // Call this when the first attempt has failed, and the wait begins.
  void on_wait();
  // Call this when an attempt has ended in an error that may last, such as different settings.
  void on_error() { enter(Stage::failing, nullptr); }
  // The listening socket, or -1.
  [[nodiscard]] int descriptor() const { return server_ ? server_->descriptor() : -1; }

 private:
  enum class Stage { starting, waiting, failing, leading, ended };

  void enter(Stage stage, const MultiLease* lease);
  [[nodiscard]] Health check(bool standby_is_good) const;

  std::string title_;
  ClientOptions client_;
  std::shared_ptr<Majority> majority_;
  mutable std::mutex
      mutex_;  // protects the next two members; the thread that extends the lease never takes it
  Stage stage_ = Stage::starting;
  const MultiLease* lease_ = nullptr;
  std::jthread write_checks_;           // runs only in Stage::waiting
  std::unique_ptr<HttpServer> server_;  // the last member, since it uses the others
};

}  // namespace redlock::cli
