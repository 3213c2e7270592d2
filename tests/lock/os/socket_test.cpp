// The options of a client's socket. This program has its own setsockopt(), which fails when the test says so.
#include "lock/os/socket.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <functional>

namespace {

// Returns the error for setting this option, or 0 to set it.
std::function<int(int socket, int name)> option_error;

}  // namespace

// The library calls this function instead of libc's.
extern "C" int setsockopt(int socket, int level, int name, const void* value, socklen_t size) noexcept {
  if (const int error = option_error ? option_error(socket, name) : 0; error != 0) {
    errno = error;
    return -1;
  }
  return static_cast<int>(syscall(SYS_setsockopt, socket, level, name, value, size));
}

namespace redlock::os {
namespace {

class SocketOptions : public testing::Test {
 protected:
  ~SocketOptions() override {
    option_error = nullptr;
    close(client_);
    close(listener_);
  }
  void SetUp() override {
    uv_ip4_addr("127.0.0.1", 0, reinterpret_cast<sockaddr_in*>(&address_));
    socklen_t size = sizeof(sockaddr_in);
    ASSERT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&address_), size), 0);
    ASSERT_EQ(getsockname(listener_, reinterpret_cast<sockaddr*>(&address_), &size), 0);
    ASSERT_EQ(listen(listener_, 16), 0);
  }

  // Returns 0 or the error.
  int connect_client() {
    close(client_);
    const auto socket = begin_connecting(address_);
    client_ = socket.value_or(kNoSocket);
    if (!socket) return socket.error();
    pollfd writable{client_, POLLOUT, 0};
    return poll(&writable, 1, 10'000) == 1 ? connect_result(client_) : UV_ETIMEDOUT;
  }
  [[nodiscard]] int option(int level, int name) const {
    int value = 0;
    socklen_t size = sizeof value;
    EXPECT_EQ(getsockopt(client_, level, name, &value, &size), 0);
    return value;
  }

  sockaddr_storage address_{};
  int listener_ = open_socket(AF_INET);
  int client_ = kNoSocket;
};

TEST_F(SocketOptions, AreSetAlthoughTheSystemRefusesThemWhileConnecting) {
  option_error = [](int socket, int) {
    sockaddr_in local{};
    socklen_t size = sizeof local;
    getsockname(socket, reinterpret_cast<sockaddr*>(&local), &size);
    return local.sin_port == 0 ? 0 : EINVAL;  // connect() assigns the port
  };
  ASSERT_EQ(connect_client(), 0);
  EXPECT_NE(option(IPPROTO_TCP, TCP_NODELAY), 0);
  EXPECT_NE(option(SOL_SOCKET, SO_KEEPALIVE), 0);
  EXPECT_EQ(option(IPPROTO_TCP, TCP_KEEPIDLE), 5);
}

TEST_F(SocketOptions, TheLimitOnRetransmissionsDoesNotApplyToTheHandshake) {
  ASSERT_EQ(connect_client(), 0);
  EXPECT_EQ(option(IPPROTO_TCP, TCP_USER_TIMEOUT), 0);
  limit_retransmissions(client_);
  EXPECT_EQ(option(IPPROTO_TCP, TCP_USER_TIMEOUT), 10'000);
}

TEST_F(SocketOptions, AnUnexpectedFailureIsReportedAndClosesTheSocket) {
  for (const int refused : {TCP_NODELAY, SO_KEEPALIVE}) {
    int used = kNoSocket;
    option_error = [&](int socket, int name) {
      used = socket;
      return name == refused ? EINVAL : 0;
    };
    EXPECT_EQ(connect_client(), UV_EINVAL) << refused;
    EXPECT_EQ(fcntl(used, F_GETFD), -1);
  }
}

TEST_F(SocketOptions, ASystemThatLacksOrForbidsThemStillConnects) {
  for (const int error : {ENOPROTOOPT, EOPNOTSUPP, ENOSYS, EPERM, EACCES}) {
    option_error = [error](int, int) { return error; };
    EXPECT_EQ(connect_client(), 0) << error;
  }
}

TEST_F(SocketOptions, TheTimeoutsAreOptional) {
  option_error = [](int, int name) { return name == TCP_NODELAY || name == SO_KEEPALIVE ? 0 : EINVAL; };
  ASSERT_EQ(connect_client(), 0);
  EXPECT_NE(option(IPPROTO_TCP, TCP_NODELAY), 0);
}

}  // namespace
}  // namespace redlock::os
