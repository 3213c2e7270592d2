#include "server.h"

#include <poll.h>
#include <sys/socket.h>

#include <chrono>
#include <exception>
#include <thread>

#include "database/database.h"
#include "log.h"
#include "redlock/name.h"

namespace shop {
namespace {

using namespace std::chrono_literals;

// Each request has a thread, which may wait for a lock. Some threads stay free, to refuse further requests at
// once and to answer the health check. Each thread may need a connection to the database. PostgreSQL allows
// 100 by default, which is enough for two instances.
constexpr int kThreads = 44;
constexpr int kMostBusy = 40;

constexpr std::size_t kLongestBody = 64 * 1024;
constexpr int kBacklog = 1024;  // connections that wait to be accepted; httplib's own limit is 5

// Many clients read the answer only after they have sent everything. So this also reads the rest of a body
// that is too long, but does not keep it.
std::string body_of(const httplib::Request& request, const httplib::ContentReader& reader) {
  if (!request.has_header("Content-Length") && !request.has_header("Transfer-Encoding")) return {};
  if (request.is_multipart_form_data()) throw Refusal(400, "the body must be JSON");
  std::string body;
  bool too_long = false;
  const bool complete = reader([&](const char* part, std::size_t size) {
    too_long = too_long || body.size() + size > kLongestBody;
    if (!too_long) body.append(part, size);
    return true;
  });
  if (too_long) throw Refusal(413, "the body is too large");
  if (!complete) throw Refusal(400, "the body is incomplete");
  return body;
}

Answer answer_of(const Server::Handler& handler, Call& call) {
  try {
    return handler(call);
  } catch (const Refusal& refusal) {
    return refusal.answer();
  } catch (const Interrupted& away) {
    log(std::string("database: ") + away.what());
    return Refusal(503, "the database does not answer").answer();
  } catch (const std::exception& mistake) {
    log(std::string("error: ") + mistake.what());
    return Refusal(500, "internal error").answer();
  }
}

void serve(const Server::Handler& handler, const httplib::Request& request, httplib::Response& response) {
  using namespace std::chrono;
  const auto began = steady_clock::now();
  Call call{request};
  const Answer answer = answer_of(handler, call);
  response.status = answer.status;
  response.set_content(answer.body, answer.type);
  if (answer.status == 429 || answer.status == 503) response.set_header("Retry-After", "1");
  const auto took = duration_cast<milliseconds>(steady_clock::now() - began);
  log(request.method + ' ' + redlock::printable(request.target) + ' ' + std::to_string(answer.status) +
      " after " + std::to_string(took.count()) + " ms" +
      (call.request_no.empty() ? "" : " (request " + call.request_no + ')'));
}

}  // namespace

Server::Server() {
  new_task_queue = [] { return new httplib::ThreadPool(kThreads); };
  // An idle connection would occupy a thread. The balancer is near, so a new connection for each request
  // costs little.
  set_keep_alive_max_count(1);
  set_keep_alive_timeout(2);  // seconds until a new connection must send something
  set_tcp_nodelay(true);
  set_default_headers(
      {{"Content-Security-Policy", "default-src 'self'"}, {"X-Content-Type-Options", "nosniff"}});
  // By default, httplib would let a second instance listen on the same port by mistake.
  set_socket_options([](int socket) {
    const int yes = 1;
    ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  });
  // A client that asks first need not send a body that is too large.
  set_expect_100_continue_handler([](const httplib::Request& request, httplib::Response& response) {
    const auto length = request.get_header_value<std::uint64_t>("Content-Length");
    return length > kLongestBody ? response.status = 413 : 100;
  });
  // httplib itself refuses what is not HTTP, or has no handler.
  set_error_handler([](const httplib::Request&, httplib::Response& response) {
    if (!response.body.empty()) return;
    const char* why = response.status == 404 ? "not found" : "bad request";
    if (response.status == 413) why = "the body is too large";
    const Refusal refusal(response.status, why);
    response.set_content(refusal.answer().body, "application/json");
  });
}

Answer Server::limited(const Handler& handler, Call& call) {
  struct Place {
    std::atomic<int>& busy;
    ~Place() { --busy; }
  };
  const int busy = ++busy_;
  const Place place{busy_};
  if (busy > kMostBusy) throw Refusal(429, "too many requests; try again");
  return handler(call);
}

void Server::always_get(const std::string& pattern, const Handler& handler) {
  Get(pattern, [handler](const httplib::Request& request, httplib::Response& response) {
    serve(handler, request, response);
  });
}

void Server::get(const std::string& pattern, const Handler& handler) {
  always_get(pattern, [this, handler](Call& call) { return limited(handler, call); });
}

void Server::post(const std::string& pattern, const Handler& handler) {
  Post(pattern, [this, handler](const httplib::Request& request, httplib::Response& response,
                                const httplib::ContentReader& reader) {
    const auto with_body = [&](Call& call) {
      call.body = body_of(request, reader);
      return limited(handler, call);
    };
    serve(with_body, request, response);
  });
}

int Server::listen(const std::string& host, int port) {
  const int bound = port == 0 ? bind_to_any_port(host) : bind_to_port(host, port) ? port : 0;
  return bound > 0 && ::listen(svr_sock_, kBacklog) == 0 ? bound : 0;
}

// httplib's own stop() would close connections that have been accepted but have no thread yet. The system
// resets those that wait to be accepted, so this first waits until there are none.
void Server::drain() {
  pollfd waiting{svr_sock_, POLLIN, 0};
  for (int i = 0; i < 1000 && ::poll(&waiting, 1, 0) > 0; ++i) std::this_thread::sleep_for(1ms);
  ::shutdown(svr_sock_, SHUT_RDWR);
}

}  // namespace shop
