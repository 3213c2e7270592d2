// `redlock agent` lets unmodified Redis lock libraries use the quorum lock. It accepts their commands and
// scripts, treats each key as a lock, and keeps that lock on a majority of the nodes. Its parts, in reading
// order:
//
//   keeper/   turns commands into requests to the nodes, without I/O. It runs on a client::Client as its
//             guest (lock/client/interface/guest.h), and so shares that client's connections and guard
//   server/   sockets, the Redis protocol, the clients' Lua scripts, and messages between agents
//
// src/storage has the records that the nodes keep for the agent.
//
// src/cli/agent starts the server. To follow a command, begin at Session::execute() in server/session.cpp,
// and go on with keeper/operations/operations.h. docs/internals/agent-protocol.md has the rules.
#pragma once

#include <cstdint>
#include <string>

namespace redlock::agent {

// Where clients connect.
struct Address {
  std::string path{};  // of a Unix socket; if it is set, the others have no meaning
  std::string host{};  // an IP address
  std::uint16_t port = 0;
  // Errors begin with UNAVAILABLE here. Some clients mistake ERR and NOQUORUM for a lock that is taken.
  bool says_unavailable = false;

  // unix:PATH, or HOST:PORT with brackets around an IPv6 address
  [[nodiscard]] std::string text() const;
};

}  // namespace redlock::agent
