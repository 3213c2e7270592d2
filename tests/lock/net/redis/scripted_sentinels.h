// Handlers that make a FakeServer a Sentinel, or the server that it names.
#pragma once

#include <cstdint>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "lock/core/base/time.h"
#include "redlock/node_url.h"
#include "tests/support/fake_server.h"

namespace redlock::test::sentinels {

inline std::string bulk(const std::string& text) {
  return "$" + std::to_string(text.size()) + "\r\n" + text + "\r\n";
}
inline std::string address(const std::string& host, const std::string& port) {
  return "*2\r\n" + bulk(host) + bulk(port);
}
inline std::string address(std::uint16_t port) {
  return address("127.0.0.1", std::to_string(port));
}

// Gives the same reply to every command, AUTH included.
inline FakeServer::Handler always(std::string bytes) {
  return [bytes = std::move(bytes)](int, const Arguments&) { return Act{.bytes = bytes}; };
}

inline FakeServer::Handler after(core::Millis delay, std::string bytes) {
  return [delay, bytes = std::move(bytes)](int, const Arguments&) {
    std::this_thread::sleep_for(delay);
    return Act{.bytes = bytes};
  };
}

inline NodeUrl through(const std::vector<std::uint16_t>& sentinels) {
  NodeUrl url;
  url.transport = NodeUrl::Transport::sentinel;
  url.master = "mymaster";
  for (const auto port : sentinels) url.sentinels.push_back({"127.0.0.1", port});
  return url;
}

// A server that grants every request, and reports `role` as its role.
inline FakeServer::Handler with_role(const std::string& role) {
  return [role](int connection, const Arguments& arguments) -> Act {
    if (arguments[0] == "INFO" && arguments[1] == "replication")
      return {.bytes = bulk("role:" + role + "\r\n")};
    if (auto answer = handshake_answer(connection, arguments); !answer.empty()) return {.bytes = answer};
    return {.bytes = arguments[0] == "SET" ? "+OK\r\n" : ":1\r\n"};
  };
}

}  // namespace redlock::test::sentinels
