// The application at the other end of a connection, as holder notes describe it.
#pragma once

#include <uv.h>

#include <cstdint>
#include <string>

namespace redlock::agent {

struct Peer {
  std::string host{};     // over TCP, its address and port
  std::string program{};  // only over a Unix socket, and if the agent may see the process
  std::int64_t process_id = 0;

  // `machine` is the name of this host.
  static Peer of(uv_stream_t* connection, const std::string& machine);
  // Returns core::holder_identity(). `name` is from CLIENT SETNAME, and may be empty.
  [[nodiscard]] std::string identity(const std::string& name) const;
};

}  // namespace redlock::agent
