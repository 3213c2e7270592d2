// Metrics can be larger than the buffers of a socket, so the server must send them in parts.
#include "cli/health/http_server.h"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <string>

namespace redlock::cli {
namespace {

Descriptor send_request(const ListenAddress& server) {
  Descriptor socket(::socket(AF_INET, SOCK_STREAM, 0));
  const sockaddr_in to{AF_INET, htons(server.port), {htonl(INADDR_LOOPBACK)}, {}};
  EXPECT_EQ(::connect(socket.number(), reinterpret_cast<const sockaddr*>(&to), sizeof to), 0);
  const std::string request = http::format_request(server.host, "/");
  EXPECT_GT(::send(socket.number(), request.data(), request.size(), 0), 0);
  return socket;
}

TEST(HttpServer, SendsALargeAnswerWhileAnotherClientDoesNotRead) {
  http::Response large{200, {}};
  for (int i = 0; i < 2000000; ++i) large.line += std::to_string(i);
  ListenAddress address{"127.0.0.1"};
  const auto server = HttpServer::start(address, "--listen", [&](const http::Request&) { return large; });
  ASSERT_TRUE(server);
  const Descriptor stalled = send_request(address), reader = send_request(address);
  const std::string wanted = http::format_response(large, false);
  std::string received(wanted.size(), ' ');
  EXPECT_EQ(::recv(reader.number(), received.data(), received.size(), MSG_WAITALL), std::ssize(wanted));
  EXPECT_TRUE(received == wanted);
}

}  // namespace
}  // namespace redlock::cli
