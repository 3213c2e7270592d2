// `redlock health`: asks the address of --health, for images that have no curl.
#include <fmt/format.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <memory>

#include "cli/health/http.h"
#include "cli/output/commands.h"
#include "cli/output/guard_json.h"
#include "cli/system/descriptor.h"
#include "cli/system/text.h"

namespace redlock::cli {
namespace {

using Deadline = std::chrono::steady_clock::time_point;

// Returns false with errno set if the socket is not ready in time.
bool await(const Descriptor& socket, short events, Deadline deadline) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  pollfd event{socket.number(), events, 0};
  errno = ETIMEDOUT;
  return left.count() > 0 && ::poll(&event, 1, static_cast<int>(left.count())) == 1;
}

// Returns all that the server sends. The error is errno.
expected<std::string, int> exchange(const addrinfo& address, const std::string& request, Deadline deadline) {
  const Descriptor socket(::socket(address.ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const bool sent =
      socket.valid() &&
      (::connect(socket.number(), address.ai_addr, address.ai_addrlen) == 0 || errno == EINPROGRESS) &&
      await(socket, POLLOUT, deadline) &&
      ::send(socket.number(), request.data(), request.size(), MSG_NOSIGNAL) >= 0;
  if (!sent) return unexpected<int>(errno);
  std::string received;
  std::array<char, 1024> bytes{};
  while (received.size() < http::kMaxMessage) {
    const ssize_t got =
        await(socket, POLLIN, deadline) ? ::recv(socket.number(), bytes.data(), bytes.size(), 0) : -1;
    if (got < 0 && received.empty()) return unexpected<int>(errno);
    if (got <= 0) break;
    received.append(bytes.data(), static_cast<std::size_t>(got));
  }
  return received;
}

expected<http::Answer, std::string> ask(const HealthArguments& arguments) {
  constexpr std::chrono::seconds kMax{3};
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const ListenAddress& server = arguments.server;
  if (const int error =
          ::getaddrinfo(server.host.c_str(), std::to_string(server.port).c_str(), &hints, &found))
    return unexpected<std::string>(::gai_strerror(error));
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> addresses(found, &::freeaddrinfo);
  const Deadline deadline = std::chrono::steady_clock::now() + kMax;
  expected<std::string, int> received = unexpected<int>(EHOSTUNREACH);
  for (const addrinfo* address = found; address != nullptr && !received; address = address->ai_next)
    received = exchange(*address, http::format_request(server.text(), arguments.path), deadline);
  if (!received) return unexpected<std::string>(std::strerror(received.error()));
  if (auto answer = http::parse_answer(*received)) return std::move(*answer);
  return unexpected<std::string>("the response is not HTTP; use the address that was passed to --health");
}

}  // namespace

int health(const HealthArguments& arguments, Output& output) {
  const auto answer = ask(arguments);
  const int status = answer ? answer->status : 0;
  std::string line = answer ? visible(answer->line) : answer.error();
  if (status != 0 && status != 200 && status != 503) line = fmt::format("status {}: {}", status, line);
  if (output.json && !output.print(health_json(status, line))) return number(Exit::internal);
  if (status == 200)
    return number(output.json || output.quiet || output.print(line + "\n") ? Exit::ok : Exit::internal);
  output.leave_stdout();
  return output.fail({number(Exit::no_quorum),
                      {},
                      fmt::format("{}{}: {}", arguments.server.text(), arguments.path, line),
                      {}});
}

}  // namespace redlock::cli
