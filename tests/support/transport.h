// One connection of src/lock/net on a loop of its own, without a client. It records what the connection
// reports. The destructor checks that no handle is left.
#pragma once

#include <gtest/gtest.h>
#include <uv.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/messages/request.h"
#include "lock/net/redis/connection.h"

namespace redlock::test {

// Far longer than a loaded machine needs: only a failing test reaches it.
inline constexpr std::chrono::seconds kWaitTimeout{60};

struct Got {
  std::uint32_t slot = 0;
  core::Reply reply;
  std::string text;
};

struct TransportOptions {
  core::Millis connect_timeout{20000};
  core::Millis min_node_timeout{20000};
  TlsOptions tls{};
  std::string password_file{};
  core::Millis ask_again{20000};  // how often to ask the Sentinels
};

class Transport {
 public:
  explicit Transport(NodeUrl url, TransportOptions options = {});
  ~Transport();
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  // Sends a request. Returns its slot, a number from 0 that identifies the request in its reply.
  std::uint32_t send(const core::Request& request, std::string_view key, core::Micros cap = kWaitTimeout);
  std::uint32_t acquire(std::string_view key, std::uint64_t token = 1);
  std::uint32_t release(std::string_view key, std::uint64_t token = 1);
  // Sends one command. Its reply is added to `answers`.
  void raw(const std::vector<std::string_view>& arguments, core::Micros timeout = kWaitTimeout);

  // Runs the loop until `over` returns true. Returns false after kWaitTimeout.
  bool run_until(const std::function<bool()>& over);
  bool run_for_replies(std::size_t count);
  bool run_until_up() {
    return run_until([this] { return connection->is_up(); });
  }
  // Like run_until(), but never blocks. For conditions that become true without an event on the loop.
  bool spin_until(const std::function<bool()>& over);
  // Runs this number of loop iterations without blocking.
  void spin(int iterations);
  void close();
  // The only reply to `slot`. The test fails if there is none, or more than one.
  Got reply_to(std::uint32_t slot) const;
  [[nodiscard]] bool logged(std::string_view part) const;

  uv_loop_t loop{};
  std::vector<Got> replies;
  std::vector<net::RawAnswer> answers;
  std::vector<std::string> log;
  int ups = 0;
  std::size_t replies_at_last_up = 0;
  bool inside_send = false;
  std::function<void(const Got&)> on_reply;          // may be empty
  std::function<void()> on_up;                       // may be empty
  std::function<void()> on_down;                     // may be empty
  std::function<bool(const redis::Value&)> on_push;  // may be empty

 private:
  void end_iteration(bool after_poll);

  net::Lifetime lifetime_;
  net::IterationEnd iteration_end_;
  net::HostContext shared_;
  std::uint32_t next_slot_ = 0;
  bool closed_ = false;

 public:
  std::unique_ptr<net::Connection> connection;
};

core::AcquireRequest acquire_request(std::uint64_t token = 1, core::Millis ttl = core::Millis{30000});

NodeUrl tcp_url(std::uint16_t port, std::string host = "127.0.0.1");
NodeUrl unix_url(std::string path);

}  // namespace redlock::test
