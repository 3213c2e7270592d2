// Reads the metrics of the example program `metrics` as Prometheus does.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <string>
#include <vector>

#include "tests/outside/examples/ready_masters.h"
#include "tests/support/program.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

// Returns the whole answer of a server on this host; empty if there is none.
std::string get(int port, const std::string& path) {
  const int connection = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const std::string request = "GET " + path + " HTTP/1.0\r\n\r\n";
  std::string answer;
  if (::connect(connection, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0 &&
      ::send(connection, request.data(), request.size(), MSG_NOSIGNAL) > 0) {
    char part[4096];
    for (ssize_t size = 0; (size = ::recv(connection, part, sizeof part, 0)) > 0;)
      answer.append(part, static_cast<std::size_t>(size));
  }
  ::close(connection);
  return answer;
}

class MetricsExample : public ReadyMasters {};

TEST_F(MetricsExample, ServesWhatItCounts) {
  std::vector<std::string> arguments{REDLOCK_EXAMPLES "/metrics", "127.0.0.1:0"};
  for (const auto& url : servers().urls()) arguments.push_back(url);
  const Program program(arguments);
  const std::string before_port = "serves /metrics on port ";
  ASSERT_TRUE(eventually([&] { return !program.lines().empty(); }));
  const std::string line = program.lines().front();
  ASSERT_TRUE(line.starts_with(before_port)) << line;
  const int port = std::stoi(line.substr(before_port.size()));
  const std::string acquired = "redlock_acquisitions_total{kind=\"order\",outcome=\"acquired\"} ";
  std::string answer;
  EXPECT_TRUE(eventually([&] {
    answer = get(port, "/metrics");
    const auto at = answer.find(acquired);
    return at != std::string::npos && std::stod(answer.substr(at + acquired.size())) >= 2;
  })) << answer;
  EXPECT_THAT(answer, HasSubstr("redlock_quorum 3"));
}

}  // namespace
}  // namespace redlock::test
