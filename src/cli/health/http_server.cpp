#include "cli/health/http_server.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <deque>
#include <utility>
#include <vector>

namespace redlock::cli {
namespace {

// A further connection pushes out the oldest one. So clients that send nothing cannot keep others out.
constexpr std::size_t kMaxCallers = 64;

// A client has this long to send its request, and then to accept each part of the answer.
std::chrono::steady_clock::time_point next_deadline() {
  return std::chrono::steady_clock::now() + std::chrono::seconds{5};
}

struct Caller {
  Descriptor socket;
  std::chrono::steady_clock::time_point deadline;
  std::string received{};
  std::string unsent{};
};

// Reads the request, or sends more of the answer. Returns whether the connection is still needed.
bool advance(Caller& caller, const HttpServer::Handler& handler) {
  if (caller.unsent.empty()) {
    std::array<char, http::kMaxMessage> bytes{};
    const ssize_t got = ::recv(caller.socket.number(), bytes.data(), bytes.size(), 0);
    if (got <= 0) return got < 0 && (errno == EAGAIN || errno == EINTR);
    caller.received.append(bytes.data(), static_cast<std::size_t>(got));
    const auto request = http::parse_request(caller.received);
    if (!request) return true;
    caller.unsent = http::format_response(handler(*request), request->head);
  }
  const ssize_t sent =
      ::send(caller.socket.number(), caller.unsent.data(), caller.unsent.size(), MSG_NOSIGNAL);
  if (sent < 0) return errno == EAGAIN || errno == EINTR;
  caller.unsent.erase(0, static_cast<std::size_t>(sent));
  caller.deadline = next_deadline();
  return !caller.unsent.empty();
}

// A process that `run` has just forked may have a copy of the descriptor, so close() alone may not end the
// connection.
void hang_up(Caller& caller) {
  ::shutdown(caller.socket.number(), SHUT_RDWR);
  caller.socket.close();
}

}  // namespace

expected<std::unique_ptr<HttpServer>, std::string> HttpServer::start(ListenAddress& address,
                                                                     std::string_view option,
                                                                     Handler handler) {
  auto listener = listen_on(address);
  if (!listener)
    return unexpected<std::string>(fmt::format("cannot listen on {}: {}; choose another address with {}",
                                               address.text(), listener.error(), option));
  return std::unique_ptr<HttpServer>(new HttpServer(std::move(*listener), std::move(handler)));
}

HttpServer::HttpServer(Descriptor listener, Handler handler)
    : listener_(std::move(listener)),
      end_(opened(::eventfd(0, EFD_CLOEXEC), "eventfd")),
      handler_(std::move(handler)),
      thread_([this] { serve(); }) {}

HttpServer::~HttpServer() {
  ::eventfd_write(end_.number(), 1);
  thread_.join();
}

void HttpServer::serve() const {
  constexpr int kDeadlineCheckMs = 250;
  std::deque<Caller> callers;
  std::vector<pollfd> events;
  bool accepts = true;
  while (true) {
    events = {{end_.number(), POLLIN, 0}, {accepts ? listener_.number() : -1, POLLIN, 0}};
    for (const Caller& caller : callers)
      events.push_back(
          {caller.socket.number(), static_cast<short>(caller.unsent.empty() ? POLLIN : POLLOUT), 0});
    ::poll(events.data(), events.size(), callers.empty() && accepts ? -1 : kDeadlineCheckMs);
    if (events[0].revents != 0) return;
    const auto now = std::chrono::steady_clock::now();
    for (std::size_t i = 0; i < callers.size(); ++i) {
      const bool done = events[i + 2].revents != 0 && !advance(callers[i], handler_);
      if (done || now > callers[i].deadline) hang_up(callers[i]);
    }
    std::erase_if(callers, [](const Caller& caller) { return !caller.socket.valid(); });
    accepts = true;
    if (events[1].revents == 0) continue;
    Descriptor socket(::accept4(listener_.number(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    // Without a free descriptor, the listener stays readable. Ignore it for a while, or this loop would spin.
    accepts = socket.valid() || errno == EAGAIN || errno == ECONNABORTED;
    if (socket.valid()) callers.push_back({std::move(socket), next_deadline()});
    if (callers.size() <= kMaxCallers) continue;
    hang_up(callers.front());
    callers.pop_front();
  }
}

}  // namespace redlock::cli
