// The server of `redlock agent`: accepts clients on sockets of this host, and passes their commands on.
#pragma once

#include <uv.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "agent/agent.h"
#include "agent/server/base/statistics.h"
#include "agent/server/moving_locks.h"
#include "agent/server/readiness.h"
#include "agent/server/session.h"
#include "lock/net/uv_host.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::agent {

struct ServerOptions {
  std::vector<Address> listen{};
  std::vector<std::string> keys{};  // patterns of the keys that clients may use; empty: all
  std::string password{};
  bool allows_flush = false;  // for development: FLUSHALL and FLUSHDB free the locks
  std::string also{};         // the URL of a server where other clients still lock; empty: there is none
  std::optional<Millis> client_timeout{};  // see OwnCommands
  std::size_t max_clients = 20'000;
  Readiness::Report on_readiness{};  // empty: readiness is not checked
};

class Connection;

class Server {
 public:
  // The error says what is wrong, for instance which address cannot be used. `statistics` must outlive the
  // server.
  static expected<std::unique_ptr<Server>, std::string> start(uv_loop_t* loop, const ServerOptions& options,
                                                              const ClientOptions& client,
                                                              Statistics& statistics);
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;
  ~Server();

  // The addresses on which the server listens. A port 0 is replaced by the port that the system chose.
  [[nodiscard]] const std::vector<Address>& addresses() const { return addresses_; }
  // Ends all connections at once, and then finishes the work on the nodes (keeper::Locks::stop()). The locks
  // stay with their clients. The server may be destroyed when the loop has closed all handles.
  void close();

 private:
  friend class Connection;
  struct Listener;

  // If all connections together hold more memory than this, each is limited to Connection::kSureBytes.
  static constexpr std::size_t kMaxBuffered = 160U << 20U;

  Server(uv_loop_t* loop, const ServerOptions& options, const ClientOptions& client,
         net::Configuration configuration, std::unique_ptr<OldServer> old, Statistics& statistics);
  [[nodiscard]] bool is_short() const { return buffered_ > kMaxBuffered; }
  // Whether this loop iteration has taken 10 ms, so that timers and the nodes' replies should get their turn.
  [[nodiscard]] bool is_busy() const { return uv_hrtime() / 1'000'000 >= uv_now(loop_) + 10; }
  [[nodiscard]] core::Instant now() const { return keeper_.nodes.now(); }
  void announce(std::string_view notice);
  void end_iteration();
  void leave_nodes();
  std::optional<std::string> listen(const Address& address);
  void accept(Listener& listener);
  void forget(const Connection& connection) { connections_.erase(&connection); }
  // Lets the connection write its answers at the end of this loop iteration, all in one packet.
  void write_later(std::shared_ptr<Connection> connection);

  uv_loop_t* loop_;
  const std::size_t max_clients_;
  std::size_t buffered_ = 0;              // bytes that all connections hold
  std::array<char, 32U << 10U> input_{};  // all connections read into it
  Journal journal_;
  net::UvHost host_;
  keeper::Keeper keeper_;
  LongKeys locks_{keeper_.locks};
  std::unique_ptr<MovingLocks> moving_;  // null without --also
  keeper::Operations operations_;
  OwnCommands own_;
  SignalWaits signals_;
  Channels channels_;
  Scans scans_;
  Shared shared_;
  std::optional<Readiness> readiness_;
  std::vector<Address> addresses_;
  std::vector<std::unique_ptr<Listener>> listeners_;
  std::unordered_map<const Connection*, std::shared_ptr<Connection>> connections_;
  std::vector<std::shared_ptr<Connection>> writing_;
  uv_prepare_t iteration_end_{};
  // Active while `writing_` has entries, so that the loop does not block before they are written.
  uv_idle_t no_sleep_{};
  uv_timer_t stopped_{};  // calls leave_nodes()
};

}  // namespace redlock::agent
