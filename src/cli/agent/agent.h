// The service that `redlock agent` starts. A build without Lua has left_out.cpp instead.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "cli/output/output.h"
#include "cli/system/listen.h"
#include "cli/system/signals.h"

namespace redlock::cli {

// Where clients of the agent connect.
struct AgentAddress {
  std::string path{};  // of a Unix socket; empty: an address of the network
  ListenAddress network{};
  bool says_unavailable = false;  // ?errors=unavailable
};

struct AgentArguments {
  static constexpr const char* kAlsoIsCluster =
      "migrating gradually from Redis Cluster is not supported, because the agent does not route keys to "
      "their shards. Instead, stop all clients, let their locks expire, and restart the clients with the "
      "agent's address";

  std::vector<AgentAddress> listen;
  std::string password;  // the password that clients must give; empty: none
  std::optional<std::string> password_warning;
  bool strict_order = false;
  std::optional<std::chrono::milliseconds> client_timeout{};
  std::vector<std::string> keys{};  // patterns of the keys that clients may use; empty: all
  std::optional<ListenAddress> metrics{};
  bool metrics_required = true;  // false: the agent also starts if it cannot serve them
  std::optional<ListenAddress> health{};
  std::string also{};  // the URL of a Redis server where other clients still lock; empty: there is none
  bool dev = false;    // keep the locks in a file of its own instead of the nodes
};

int serve_agent(const ClientOptions& given, const AgentArguments& arguments, Signals& signals,
                Output& output);

}  // namespace redlock::cli
