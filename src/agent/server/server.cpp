#include "agent/server/server.h"

#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "agent/server/base/digest.h"
#include "agent/server/base/settling_watch.h"
#include "agent/server/connection.h"
#include "lock/core/base/hex.h"
#include "lock/net/link/node_link.h"
#include "redlock/duration.h"
#include "storage/redis/value_codec.h"

namespace redlock::agent {

struct Server::Listener {
  Server* server;
  bool is_local;
  bool says_unavailable;
  union {
    uv_tcp_t tcp;
    uv_pipe_t pipe;
  };
  std::string path{};  // the socket file, which close() deletes
  uv_stream_t* stream() { return reinterpret_cast<uv_stream_t*>(&tcp); }
};

std::string Address::text() const {
  if (!path.empty()) return "unix:" + path;
  return (host.find(':') == std::string::npos ? host : "[" + host + "]") + ":" + std::to_string(port);
}

namespace {

constexpr int kBacklog = 511;

// Whether `path` is a socket on which nobody listens. An agent that crashed leaves such a file, and it makes
// bind() fail.
bool is_stale(const std::string& path) {
  struct stat found {};
  if (stat(path.c_str(), &found) != 0 || !S_ISSOCK(found.st_mode)) return false;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const int probe = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const bool refused = connect(probe, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 &&
                       errno == ECONNREFUSED;
  ::close(probe);
  return refused;
}

// Creates the directory of a socket if it is missing. Returns why the socket cannot be there.
std::optional<std::string> prepare(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path directory = fs::path(path).parent_path();
  if (!fs::exists(directory, error) && !fs::create_directory(directory, error))
    return "cannot create the directory " + directory.string() + ": " + error.message();
  const fs::file_status found = fs::symlink_status(path, error);
  if (fs::exists(found) && !fs::is_socket(found)) return "the path exists and is not a socket";
  if (is_stale(path)) unlink(path.c_str());
  return std::nullopt;
}

std::uint16_t port_of(const uv_tcp_t& tcp) {
  sockaddr_storage name{};
  int size = sizeof name;
  uv_tcp_getsockname(&tcp, reinterpret_cast<sockaddr*>(&name), &size);
  return ntohs(name.ss_family == AF_INET6 ? reinterpret_cast<const sockaddr_in6&>(name).sin6_port
                                          : reinterpret_cast<const sockaddr_in&>(name).sin_port);
}

// Returns a hook for the guard that logs when no lock can be granted because nodes settle. The level is
// `error`, as for all that the agent logs without -v.
auto settling_logger(const ClientOptions& client) {
  return [log = client.log, watch = SettlingWatch(client.nodes.size())](core::Node node,
                                                                        core::NodeVerdict verdict) mutable {
    const auto left = watch.on_node(core::position(node),
                                    verdict.cause == Cause::settling ? verdict.time_left : core::Millis{0},
                                    SettlingWatch::Clock::now());
    if (left && log)
      log(LogLevel::error,
          "the nodes are settling (quarantined) because they are new or may have lost data; locks will be "
          "available in " +
              format_duration(std::chrono::ceil<std::chrono::seconds>(*left)));
  };
}

}  // namespace

expected<std::unique_ptr<Server>, std::string> Server::start(uv_loop_t* loop, const ServerOptions& options,
                                                             const ClientOptions& client,
                                                             Statistics& statistics) {
  auto configuration = net::configure(client);
  if (!configuration) return unexpected<std::string>(configuration.error().message());
  if (configuration->client.session_locks)
    return unexpected<std::string>(
        "with lock=session, locks would be lost when the agent exits; use lock=table");
  auto old = OldServer::connect(loop, client, options.also);
  if (!old) return unexpected<std::string>("--also: " + old.error().message());
  std::unique_ptr<Server> server(
      new Server(loop, options, client, std::move(*configuration), std::move(*old), statistics));
  for (const Address& address : options.listen)
    if (auto error = server->listen(address)) {
      server->close();
      uv_run(loop, UV_RUN_DEFAULT);
      return unexpected<std::string>("cannot listen on " + address.text() + ": " + *error +
                                     "; choose another address with --listen");
    }
  return server;
}

Server::Server(uv_loop_t* loop, const ServerOptions& options, const ClientOptions& client,
               net::Configuration configuration, std::unique_ptr<OldServer> old, Statistics& statistics)
    : loop_(loop),
      max_clients_(options.max_clients),
      journal_(statistics, client.log),
      host_(loop, std::move(configuration)),
      keeper_(host_.client(), noted_value,
              [this](const std::string& name, Token token, std::string_view why) {
                journal_.on_lost(name, why, Journal::Clock::now());
                channels_.report_loss(name, token.to_string());
              }),
      moving_(old ? std::make_unique<MovingLocks>(keeper_, std::move(old)) : nullptr),
      operations_(keeper_.nodes, moving_ ? static_cast<keeper::Store&>(*moving_) : locks_),
      own_(keeper_, client, moving_ != nullptr,
           [this](const keeper::Message& message) {
             // Behind a load balancer, a client's subscription may be at another agent.
             if (channels_.deliver(message) == 0) channels_.publish(message);
           }),
      signals_(keeper_.nodes, operations_),
      channels_(keeper_, signals_, std::bind_front(&Server::announce, this)),
      scans_(keeper_.nodes, operations_, host_, client, moving_ != nullptr),
      shared_{keeper_.nodes, operations_, keeper_.leases,
              own_,          channels_,   signals_,
              scans_,        journal_,    KeyPolicy(options.keys, journal_)} {
  operations_.publish = [this](const keeper::Message& message) { channels_.publish(message); };
  operations_.backlog().gave_up = [this](const std::string& name) {
    journal_.on_release_dropped(name, Journal::Clock::now());
  };
  redis::install_value_codec();
  keeper_.leases.released_for_another = std::bind_front(&Channels::announce_release, &channels_);
  operations_.signalled = [this](const std::string& name) { channels_.signal(name); };
  operations_.awaited = std::bind_front(&Channels::wake_when_free, &channels_);
  // The channel is among those that the documented users may use. Deployments with other prefixes have other
  // ones.
  keeper_.nodes.all().each([&](core::Node node) {
    host_.link(node).listen("redlock:line:agents:" + core::hex(client.prefix),
                            [this](std::string_view notice) { channels_.on_notice(notice); });
  });
  if (options.on_readiness)
    keeper_.nodes.trials = &readiness_.emplace(loop, host_, client, options.on_readiness).trials();
  const auto on_verdict = [this, log_settling = settling_logger(client)](core::Node node,
                                                                         const core::Verification& found,
                                                                         core::NodeVerdict verdict) mutable {
    log_settling(node, verdict);
    if (readiness_) readiness_->on_verdict(node, found, verdict.cause);
  };
  host_.client().set_guard_hooks({.on_verdict = on_verdict});
  own_.client_timeout = options.client_timeout.value_or(own_.client_timeout);
  shared_.password = options.password;
  shared_.allows_flush = options.allows_flush && !moving_;
  uv_prepare_init(loop, &iteration_end_);
  uv_idle_init(loop, &no_sleep_);
  iteration_end_.data = this;
  uv_prepare_start(&iteration_end_,
                   [](uv_prepare_t* handle) { static_cast<Server*>(handle->data)->end_iteration(); });
  host_.start();
}

void Server::announce(std::string_view notice) {
  keeper_.nodes.all().each([&](core::Node node) { host_.link(node).announce(notice); });
}

void Server::end_iteration() {
  for (const auto& connection : std::exchange(writing_, {})) connection->write();
  if (writing_.empty()) uv_idle_stop(&no_sleep_);
  Statistics& statistics = journal_.statistics();
  constexpr auto kAnyOrder = std::memory_order_relaxed;
  statistics.clients.store(connections_.size(), kAnyOrder);
  statistics.leases.store(keeper_.leases.size(), kAnyOrder);
  statistics.buffered.store(buffered_, kAnyOrder);
}

Server::~Server() = default;

std::optional<std::string> Server::listen(const Address& address) {
  auto& listener = *listeners_.emplace_back(std::make_unique<Listener>());
  listener.server = this;
  listener.is_local = !address.path.empty();
  listener.says_unavailable = address.says_unavailable;
  int status = 0;
  if (listener.is_local) {
    uv_pipe_init(loop_, &listener.pipe, 0);
    listener.stream()->data = &listener;
    if (auto error = prepare(address.path)) return error;
    // Create the socket with mode 0660, so that members of its group can connect too.
    const mode_t before = umask(0117);
    status = uv_pipe_bind(&listener.pipe, address.path.c_str());
    umask(before);
    if (status == 0) listener.path = address.path;
  } else {
    uv_tcp_init(loop_, &listener.tcp);
    sockaddr_storage name{};
    if (uv_ip4_addr(address.host.c_str(), address.port, reinterpret_cast<sockaddr_in*>(&name)) != 0)
      status = uv_ip6_addr(address.host.c_str(), address.port, reinterpret_cast<sockaddr_in6*>(&name));
    if (status == 0) status = uv_tcp_bind(&listener.tcp, reinterpret_cast<const sockaddr*>(&name), 0);
  }
  listener.stream()->data = &listener;
  if (status == 0)
    status = uv_listen(listener.stream(), kBacklog, [](uv_stream_t* stream, int failed) {
      auto& one = *static_cast<Listener*>(stream->data);
      if (failed == 0) one.server->accept(one);
    });
  if (status != 0) return uv_strerror(status);
  addresses_.push_back(address);
  if (!listener.is_local) addresses_.back().port = port_of(listener.tcp);
  return std::nullopt;
}

void Server::accept(Listener& listener) {
  const auto connection =
      std::make_shared<Connection>(*this, shared_, listener.is_local, listener.says_unavailable);
  connections_[connection.get()] = connection;
  const bool accepted = uv_accept(listener.stream(), connection->stream()) == 0;
  const bool is_too_many = connections_.size() > max_clients_;
  if (is_too_many)
    journal_.on_turned_away("the limit of " + std::to_string(max_clients_) + " clients was reached",
                            Journal::Clock::now());
  if (!accepted || is_too_many) return connection->close();
  connection->start();
}

void Server::write_later(std::shared_ptr<Connection> connection) {
  if (writing_.empty()) uv_idle_start(&no_sleep_, [](uv_idle_t*) {});
  writing_.push_back(std::move(connection));
}

void Server::close() {
  keeper_.leases.cancel_all();
  keeper_.leases.lose_all("the agent is shutting down; the lock remains held until it expires");
  end_iteration();
  for (const auto& listener : listeners_) {
    if (!listener->path.empty()) unlink(listener->path.c_str());
    uv_close(reinterpret_cast<uv_handle_t*>(listener->stream()), nullptr);
  }
  for (const auto& [raw, connection] : connections_) connection->close();
  if (moving_) moving_->close();
  uv_timer_init(loop_, &stopped_);
  stopped_.data = this;
  // The callback runs inside an event of the client, where that must not be closed.
  keeper_.locks.stop([this] {
    uv_timer_start(
        &stopped_, [](uv_timer_t* timer) { static_cast<Server*>(timer->data)->leave_nodes(); }, 0, 0);
  });
}

void Server::leave_nodes() {
  operations_.backlog().give_up();
  uv_close(reinterpret_cast<uv_handle_t*>(&stopped_), nullptr);
  uv_close(reinterpret_cast<uv_handle_t*>(&iteration_end_), nullptr);
  uv_close(reinterpret_cast<uv_handle_t*>(&no_sleep_), nullptr);
  writing_.clear();
  if (readiness_) readiness_->close();
  keeper_.nodes.close();
  host_.drain({});
}

}  // namespace redlock::agent
