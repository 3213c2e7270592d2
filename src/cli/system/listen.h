// The addresses of --listen.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "redlock/result.h"

namespace redlock::cli {

struct ListenAddress {
  std::string host;  // an IP address, without brackets
  std::uint16_t port = 0;

  // Returns "127.0.0.1:80" or "[::1]:80".
  [[nodiscard]] std::string text() const;
};

// Reads an IP address and a port. Port 0 stands for any free one. An error message starts with `where`, the name of
// the option.
expected<ListenAddress, std::string> parse_listen(std::string_view where, std::string_view text);

// Whether only this machine reaches the address.
bool is_loopback(const ListenAddress& address);

// Returns why no server can listen there now, such as "Address already in use".
std::optional<std::string> listen_fault(const ListenAddress& address);

}  // namespace redlock::cli
