// `redlock health`: asks the address of --health, for images that have no curl.
#include <fmt/format.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <memory>

#include "cli/health/http.h"
#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "cli/system/descriptor.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

struct HealthArguments {
  ListenAddress server;  // its host may be a name
  std::string path;
};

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

expected<http::Response, std::string> ask(const HealthArguments& arguments) {
  constexpr std::chrono::seconds kTimeout{3};
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const ListenAddress& server = arguments.server;
  if (const int error =
          ::getaddrinfo(server.host.c_str(), std::to_string(server.port).c_str(), &hints, &found))
    return unexpected<std::string>(::gai_strerror(error));
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> addresses(found, &::freeaddrinfo);
  const Deadline deadline = std::chrono::steady_clock::now() + kTimeout;
  expected<std::string, int> received = unexpected<int>(EHOSTUNREACH);
  for (const addrinfo* address = found; address != nullptr && !received; address = address->ai_next)
    received = exchange(*address, http::format_request(server.text(), arguments.path), deadline);
  if (!received) return unexpected<std::string>(std::strerror(received.error()));
  if (auto response = http::parse_response(*received)) return std::move(*response);
  return unexpected<std::string>("the response is not HTTP; use the address that was passed to --health");
}

// `status` is that of HTTP, or 0 if there was no response.
std::string health_json(int status, const std::string& text) {
  return line(
      {{"healthy", status == 200}, {"status", status == 0 ? Json(nullptr) : Json(status)}, {"text", text}});
}

int health(const ClientOptions& /*client*/, const HealthArguments& arguments, Output& output) {
  const auto response = ask(arguments);
  const int status = response ? response->status : 0;
  std::string line = response ? visible(response->line) : response.error();
  if (status != 0 && status != 200 && status != 503) line = fmt::format("status {}: {}", status, line);
  if (output.json && !output.print(health_json(status, line))) return number(Exit::internal);
  if (status == 200) return output.finish(output.json || output.quiet ? "" : line + "\n");
  output.leave_stdout();
  return output.fail({number(Exit::no_quorum),
                      {},
                      fmt::format("{}{}: {}", arguments.server.text(), arguments.path, line),
                      {}});
}

Action prepare_health(const Input& input) {
  const std::string_view text = input.line.arguments.at("ADDRESS");
  constexpr std::string_view kScheme = "http://";
  const std::string_view rest = text.substr(text.starts_with(kScheme) ? kScheme.size() : 0);
  const auto slash = std::min(rest.find('/'), rest.size());
  const auto server = split_address(rest.substr(0, slash));
  const bool plain = std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
  if (!server || server->port == 0 || !plain)
    reject(fmt::format("health: invalid address '{}'; use 127.0.0.1:PORT or 127.0.0.1:PORT/alive",
                       printable(text)));
  return action(health, {*server, slash + 1 < rest.size() ? std::string(rest.substr(slash)) : "/ready"});
}

}  // namespace

extern const Command kHealthCommand{
    .name = "health",
    .task = Task::monitoring,
    .arguments = "ADDRESS:PORT[/PATH]",
    .summary = "query a --health endpoint",
    .description =
        "Queries a redlock process that was started with --health, and prints the response. Exits with 0 if "
        "the check passes, and with 69 if it fails or times out after 3s. No configuration is needed."
        "\n\n  /alive    the process is responsive"
        "\n  /ready    agent, exporter: a quorum can vote"
        "\n            probe: the probed node can vote"
        "\n            run: redlock holds the lock, or is waiting and a quorum can vote"
        "\n  /leader   run: CMD is running and the lock is held",
    .footer = "The default PATH is /ready.",
    .prepare = prepare_health,
    // It asks no node, so a mistake in the settings must not fail it.
    .needs = Needs::options};

}  // namespace redlock::cli
