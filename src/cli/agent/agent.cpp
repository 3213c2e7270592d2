#include "cli/agent/agent.h"

#include <fmt/format.h>
#include <uv.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include "agent/server/server.h"
#include "cli/agent/metrics.h"
#include "cli/health/latest.h"
#include "cli/health/majority.h"
#include "cli/settings/databases.h"
#include "cli/system/service_manager.h"
#include "lock/config/node_mode.h"
#include "redlock/guard_admin.h"

namespace redlock::cli {

namespace {

// /alive fails if the event loop has not reported its readiness for this long.
constexpr std::chrono::seconds kMaxLoopStall{10};

// The node of --dev: an SQLite file that is deleted at the end.
class DevNode {
 public:
  DevNode() = default;
  DevNode(const DevNode&) = delete;
  DevNode& operator=(const DevNode&) = delete;
  ~DevNode() {
    std::error_code ignored;
    if (!directory_.empty()) std::filesystem::remove_all(directory_, ignored);
  }

  // Creates the file, and makes it the only node in `client`. Returns an error of one line.
  std::optional<std::string> create(ClientOptions& client) {
    std::string directory = std::filesystem::temp_directory_path() / "redlock-dev-XXXXXX";
    if (mkdtemp(directory.data()) == nullptr) return "cannot create the temporary directory " + directory;
    directory_ = directory;
    client.nodes = {"sqlite:" + directory + "/locks.db"};
    client.guard.enabled = true;  // the mode of the configured nodes does not apply
    NodeUrl sqlite;
    sqlite.transport = NodeUrl::Transport::sqlite;
    if (auto error = left_out_database({sqlite})) return error;
    // A new node has no locks to forget, so it can vote at once.
    const auto made = admin::init(client, {.force = true});
    if (!made) return made.error().message();
    return made->done ? std::nullopt : std::optional(made->nodes.front().text);
  }

 private:
  std::filesystem::path directory_;
};

// Runs the loop until a signal asks the CLI to terminate.
int run_loop_until_signal(uv_loop_t& loop, Signals& signals) {
  struct Wait {
    Signals& signals;
    std::optional<int> signal{};
  } wait{signals};
  uv_poll_t poll{};
  uv_poll_init(&loop, &poll, signals.descriptor());
  poll.data = &wait;
  uv_poll_start(&poll, UV_READABLE, [](uv_poll_t* handle, int, int) {
    auto& one = *static_cast<Wait*>(handle->data);
    one.signal = end_requested(one.signals);
  });
  while (!wait.signal) uv_run(&loop, UV_RUN_ONCE);
  uv_close(reinterpret_cast<uv_handle_t*>(&poll), nullptr);
  while (uv_run(&loop, UV_RUN_NOWAIT), uv_is_closing(reinterpret_cast<uv_handle_t*>(&poll)) == 0) {
  }
  return *wait.signal;
}

}  // namespace

int serve_agent(const ClientOptions& given, const AgentArguments& arguments, Signals& signals,
                Output& output) {
  if (!arguments.also.empty() && agent::is_cluster_member(given, arguments.also))
    return output.fail(usage(fmt::format("--also: {}", AgentArguments::kAlsoIsCluster)));
  if (arguments.password_warning) output.note(*arguments.password_warning);
  ClientOptions client = given;
  client.strict_order = arguments.strict_order;
  DevNode dev_node;
  if (arguments.dev)
    if (const auto error = dev_node.create(client)) return output.fail(internal("--dev: " + *error));
  agent::ServerOptions options;
  LatestHealth latest(kMaxLoopStall, "the agent's event loop");
  std::unique_ptr<HttpServer> health;
  if (arguments.health) {
    auto started = serve_health(*arguments.health, latest.checks(), output);
    if (!started) return output.fail(started.error());
    health = std::move(*started);
    if (!client.observer) client.observer = std::make_shared<Observer>();  // see agent::Readiness
    options.on_readiness = [&latest, nodes = client.nodes.size()](int voting, const std::string& reasons) {
      Health found = majority_health(voting, nodes);
      if (!found.good) found.line += "; " + reasons;
      latest.set(std::move(found));
    };
  }
  options.allows_flush = arguments.dev || options::is_development(client);
  options.client_timeout = arguments.client_timeout;
  options.keys = arguments.keys;
  options.also = arguments.also;
  options.password = arguments.password;
  for (const AgentAddress& address : arguments.listen)
    options.listen.push_back(
        {address.path, address.network.host, address.network.port, address.says_unavailable});
  agent::Statistics statistics;
  std::unique_ptr<HttpServer> metrics;
  ListenAddress metrics_address = arguments.metrics.value_or(ListenAddress{});
  if (arguments.metrics) {
    auto served = serve_metrics(metrics_address, statistics);
    if (served)
      metrics = std::move(*served);
    else if (arguments.metrics_required)
      return output.fail(internal(served.error()));
    else
      output.note("continuing without metrics: " + served.error());
  }
  uv_loop_t loop{};
  uv_loop_init(&loop);
  auto server = agent::Server::start(&loop, options, client, statistics);
  if (!server) {
    uv_loop_close(&loop);
    return output.fail(internal(server.error()));
  }
  for (const agent::Address& address : (*server)->addresses())
    output.note("clients of Redis can connect to " + address.text());
  if (metrics) output.note(fmt::format("metrics are at http://{}/metrics", metrics_address.text()));
  tell_service_manager("READY=1");
  const int signal = run_loop_until_signal(loop, signals);
  // The next agent may need these addresses before this one has exited.
  health.reset();
  metrics.reset();
  tell_service_manager("STOPPING=1");
  (*server)->close();
  uv_run(&loop, UV_RUN_DEFAULT);
  server->reset();
  uv_loop_close(&loop);
  return service_exit_code(signals, signal);
}

}  // namespace redlock::cli
