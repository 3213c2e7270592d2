// One listening socket of the proxy, with its network conditions and its open connections. Each client
// process has its own listener at every node, so a test can cut off one client alone.
#pragma once

#include <uv.h>

#include <array>
#include <cstdint>
#include <random>
#include <unordered_set>

#include "proxy/conditions.h"
#include "proxy/connection.h"

namespace redlock::chaos {

class Listener final : public ConnectionHost {
 public:
  // Starts to listen; port 0 means any free port. Throws std::runtime_error if that fails.
  Listener(uv_loop_t* loop, const sockaddr_in& at, const sockaddr_in& server, Counters& counters,
           std::mt19937_64& random);
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  [[nodiscard]] std::uint16_t port() const;
  [[nodiscard]] std::size_t connections() const { return connections_.size(); }

  template <class Change>
  void change(Direction direction, Change&& change) {
    change(conditions_[index(direction)]);
  }
  void conditions_changed();  // applies a change to the open connections
  void refuse(bool refusing) { refusing_ = refusing; }
  void reset_all();
  void leave_clients();
  void lead_to(const sockaddr_in& server) { server_ = server; }
  // Ends all faults. Connections that lost bytes are reset, because they cannot continue.
  void heal(const std::array<Conditions, 2>& usual);

  const Conditions& conditions(Direction direction) const override { return conditions_[index(direction)]; }
  Counters& counters() override { return counters_; }
  std::mt19937_64& random() override { return random_; }
  void forget(Connection* connection) override { connections_.erase(connection); }

 private:
  void arrived();
  template <class Act>
  void each_connection(Act&& act) {
    const auto now = connections_;  // a copy, because `act` may remove connections from the set
    for (Connection* const connection : now)
      if (connections_.contains(connection)) act(*connection);
  }

  uv_tcp_t socket_{};
  sockaddr_in server_;
  Counters& counters_;
  std::mt19937_64& random_;
  std::array<Conditions, 2> conditions_{};
  std::unordered_set<Connection*> connections_;
  bool refusing_ = false;
};

}  // namespace redlock::chaos
