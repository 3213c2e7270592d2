// `redlock agent`: serves locks to Redis clients until a signal stops it.
#include <fmt/format.h>

#include "cli/agent/agent.h"
#include "cli/parse/command.h"
#include "cli/settings/port_access.h"
#include "cli/settings/settings.h"
#include "lock/config/password_file.h"
#include "redlock/duration.h"
#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock::cli {

namespace {

// Reads a value of --listen: unix:PATH, or an IP address and a port, and perhaps a parameter.
AgentAddress agent_address(std::string_view text) {
  constexpr std::string_view kUnix = "unix:";
  constexpr std::size_t kMaxPath = 107;  // the kernel's limit
  constexpr std::string_view kUnavailable = "?errors=unavailable";
  if (text.ends_with(kUnavailable)) {
    auto address = agent_address(text.substr(0, text.size() - kUnavailable.size()));
    address.says_unavailable = true;
    return address;
  }
  if (text.find(text.starts_with(kUnix) ? "?errors" : "?") != std::string_view::npos)
    reject(fmt::format("--listen: unknown parameter in '{}'; only {} is supported", printable(text),
                       kUnavailable));
  if (text.starts_with('/'))
    reject(fmt::format("--listen: a socket path must start with 'unix:', as in unix:{}", printable(text)));
  if (!text.starts_with(kUnix)) return {{}, or_reject(parse_listen("--listen", text))};
  std::string_view path = text.substr(kUnix.size());
  if (path.starts_with("//")) path.remove_prefix(2);  // unix:///path, as in the URL of a node
  if (path.starts_with('/') && path.size() <= kMaxPath) return AgentAddress{std::string(path)};
  reject(
      fmt::format("--listen: '{}' must be an absolute socket path of at most {} bytes, such as "
                  "unix:/run/redlock/agent.sock",
                  printable(text), kMaxPath));
}

// Reads the value of --also, which must be the URL of exactly one Redis server.
std::string old_server(const Given& given, const ClientOptions& client) {
  // Checked first, because the parser would ask for a hash tag, which does not help here.
  if (given.text.starts_with("redis+cluster:") || given.text.starts_with("rediss+cluster:"))
    reject(given.where + ": " + AgentArguments::kAlsoIsCluster);
  ClientOptions alone;
  alone.nodes = or_reject(parse_nodes(given.where, given.text));
  const NodeUrl url = *parse_node_url(alone.nodes.front());
  if (alone.nodes.size() != 1 || url.is_database())
    reject(given.where + ": expected a single Redis server, such as redis://10.0.0.9");
  if (url.tls) alone.tls = client.tls;
  if (const auto error = validate(alone)) reject(given.where + ": " + error->detail);
  return alone.nodes.front();
}

Action prepare_agent(const Input& input) {
  AgentArguments agent;
  agent.strict_order = input.line.has("strict-order");
  agent.client_timeout = input.settings.duration("client-timeout");
  if (agent.client_timeout && *agent.client_timeout < std::chrono::milliseconds{100})
    reject(fmt::format("--client-timeout: {} is too short; the minimum is 100ms",
                       format_duration(*agent.client_timeout)));
  const auto required_metrics = input.address("metrics");
  const auto optional_metrics = input.address("optional-metrics");
  agent.metrics_required = required_metrics.has_value();
  agent.metrics = required_metrics ? required_metrics : optional_metrics;
  agent.health = input.address("health");
  agent.keys = input.line.texts("keys");
  for (const std::string& pattern : agent.keys)
    if (pattern.empty()) reject("--keys needs a pattern, such as 'lock:*'");
  agent.dev = input.line.has("dev");
  if (agent.dev && input.line.text("nodes"))
    reject("--dev and --nodes cannot be used together, because --dev stores the locks in a temporary file");
  if (const auto also = input.settings.find("also")) agent.also = old_server(*also, input.client);
  auto texts = input.line.texts("listen");
  if (texts.empty()) texts.emplace_back("127.0.0.1:6380");
  for (const std::string& text : texts) agent.listen.push_back(agent_address(text));
  if (const auto file = input.line.text("client-password-file")) {
    agent.password = or_reject(read_password("--client-password-file", *file));
    agent.password_warning = options::password_file_warning(*file);
  }
  for (const AgentAddress& address : agent.listen)
    if (address.path.empty() && agent.password.empty())
      if (const auto error = open_port_error(address.network, input.client, agent.also, agent.dev))
        reject(*error);
  return action(serve_agent, std::move(agent));
}

}  // namespace

extern const Command kAgentCommand{
    .name = "agent",
    .task = Task::locks,
    .summary = "expose locks over the Redis protocol",
    .description =
        "Exposes locks over the Redis protocol, so applications in any language can use their existing "
        "Redis lock library. The locks are stored on the nodes, survive a node failure and are shared with "
        "'redlock run'. Stopping the agent does not release them. Every lock needs a TTL of at most "
        "--max-ttl."
        "\n\n  redlock agent --listen unix:/run/redlock/agent.sock --listen 127.0.0.1:6380",
    .footer = "Point the application's lock client at the agent, and keep all other data in Redis.",
    .prepare = prepare_agent,
    .service = Service::yes};

}  // namespace redlock::cli
