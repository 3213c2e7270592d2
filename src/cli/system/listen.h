// The addresses of --listen, --metrics and --health.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cli/system/descriptor.h"
#include "redlock/result.h"

namespace redlock::cli {

struct ListenAddress {
  std::string host;  // an IP address, without brackets
  std::uint16_t port = 0;

  // Returns "127.0.0.1:80" or "[::1]:80".
  [[nodiscard]] std::string text() const;
};

// Splits HOST:PORT. The host may be a name, too.
std::optional<ListenAddress> split_address(std::string_view text);

// Reads an IP address and a port. Port 0 stands for any free one. An error message starts with `where`, the
// name of the option.
expected<ListenAddress, std::string> parse_listen(std::string_view where, std::string_view text);

// Whether only this machine reaches the address.
bool is_loopback(const ListenAddress& address);

// Returns a socket that listens and never blocks, or why there is none, such as "Address already in use".
// Replaces port 0 by the one that the system chose.
expected<Descriptor, std::string> listen_on(ListenAddress& address);

}  // namespace redlock::cli
