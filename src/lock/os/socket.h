// A client's non-blocking sockets. Errors are libuv's numbers, which are negative. lock/os/system.h has the
// functions that send, receive and close.
#pragma once

#include "lock/os/system.h"
#include "redlock/result.h"

namespace redlock::os {

// Opens a socket and begins to connect it.
expected<uv_os_sock_t, int> begin_connecting(const sockaddr_storage& address);
// Returns 0 if the socket has connected, or the error. Call it when the socket has become writable.
int connect_result(uv_os_sock_t socket);
// Makes the kernel end a TCP connection whose data is not acknowledged. Call it only once the socket has
// connected, because the limit would also end a slow handshake.
void limit_retransmissions(uv_os_sock_t socket);
// Whether the other end is on this machine, or more exactly in this network namespace.
bool has_local_peer(uv_os_sock_t socket);
// Makes the socket close with a TCP reset, which drops the data that the kernel has not delivered yet.
void reset_on_close(uv_os_sock_t socket);

}  // namespace redlock::os
