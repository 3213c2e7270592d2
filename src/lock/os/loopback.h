// Windows retries a refused connection for about 2 s, even on the loopback interface. Since "localhost"
// resolves to ::1 first, that would delay every connection to a server that listens only on IPv4.
#pragma once

#include <uv.h>

namespace redlock::os {

// Disables those retries if `address` is a loopback address. Call it before connect().
void fail_fast_on_loopback(uv_os_sock_t socket, const sockaddr_storage& address) noexcept;

}  // namespace redlock::os
