// To add a command, add a branch to Interpreter::command(). To add an option, read it in the function of its command.
#include "cli/parse/check_arguments.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "cli/display/screen.h"
#include "cli/locks/list_text.h"
#include "cli/settings/agent_address.h"
#include "cli/settings/databases.h"
#include "cli/settings/end_plan.h"
#include "cli/settings/node_list.h"
#include "cli/settings/secrets.h"
#include "cli/system/text.h"
#include "lock/config/redis_string.h"
#include "redlock/duration.h"
#include "redlock/node_url.h"
#include "redlock/token.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;
using Words = std::vector<std::string>;

// Converts the words and options of one command into its arguments.
class ArgumentChecker {
 public:
  ArgumentChecker(const Raw& raw, const Settings& settings, const ClientOptions& client, Values& values)
      : raw_(raw), settings_(settings), client_(client), values_(values) {}

  std::optional<Command> command(const std::string& name, const Words& after_dashes) {
    const bool stores_token = name == "acquire" || name == "extend" || name == "release";
    if (stores_token && has_session_locks(client_.nodes))
      values_.reject(
          fmt::format("'redlock {}' does not support lock=session, which releases the lock when the process "
                      "exits; use 'redlock run' or lock=table",
                      name));
    if (name == "run") return run(after_dashes);
    if (name == "acquire") {
      auto lock = acquire();
      if (lock) lock->options.watchdog = false;  // this process ends, so it cannot extend the lock
      return lock;
    }
    if (name == "inspect") return inspect();
    if (name == "list") return list();
    if (name == "top") return top();
    if (name == "break") return break_lock();
    if (name == "status") return status();
    if (name == "doctor") return DoctorArguments{{raw_.options.text("lock-user").value_or("")}};
    if (name == "exporter") return exporter();
    if (name == "agent") return agent();
    if (name == "bench") return bench();
    if (name == "init") return init();
    if (name == "replace") return replace();
    if (name == "probe") return probe();
    if (name == "slots") return SlotsArguments{};
    if (name == "config") return ConfigArguments{};
    const auto lock = values_.take(parse_name(raw_.name));
    const auto token = values_.take(Token::parse(raw_.token), "TOKEN: ");
    const auto ttl = name == "extend" ? lock_ttl(settings_, client_, values_) : milliseconds{0};
    if (!lock || !token) return std::nullopt;
    if (name == "extend") return ExtendArguments{*lock, *token, ttl};
    return ReleaseArguments{*lock, *token};
  }

 private:
  std::optional<AcquireArguments> acquire() {
    AcquireArguments lock{{}, {}, raw_.options.has("try")};
    if (raw_.options.has("try") && raw_.options.text("wait"))
      values_.reject("--try and --wait cannot be used together");
    lock.wait_settling = raw_.options.has("wait-settling");
    lock.try_once = lock.try_once || lock.wait_settling;
    if (lock.wait_settling && raw_.options.text("wait"))
      values_.reject(
          "--wait-settling and --wait cannot be used together; --wait already waits for quarantined nodes");
    lock.options.ttl = lock_ttl(settings_, client_, values_);
    lock.options.wait = values_.duration("--wait", raw_.options.text("wait"));
    lock.options.max_hold = values_.duration("--max-hold", raw_.options.text("max-hold"));
    lock.options.fencing = raw_.options.has("fence");
    lock.options.note = raw_.options.text("note").value_or("");
    lock.shared = raw_.options.has("shared");
    if (const auto permits = raw_.options.text("permits"))
      lock.permits = values_.take(parse_permits("--permits", *permits));
    if (lock.shared && raw_.options.text("permits"))
      values_.reject("--shared and --permits cannot be used together");
    for (const std::string& text : raw_.names.empty() ? Words{raw_.name} : raw_.names) {
      auto name = values_.take(parse_name(text));
      if (name && std::find(lock.names.begin(), lock.names.end(), *name) == lock.names.end())
        lock.names.push_back(std::move(*name));
    }
    if (lock.names.size() > 1 && (lock.shared || lock.permits))
      values_.reject("only one NAME is allowed with --shared or --permits");
    if (values_.fault()) return std::nullopt;
    AcquireOptions checked = lock.options;
    checked.max_hold.reset();  // max_hold is only for `run`, where make_end_plan() checks it more strictly
    if (const auto error = validate(checked, client_)) values_.reject(error->detail);
    return lock;
  }

  std::optional<RunArguments> run(const Words& command) {
    const auto grace = values_.duration("--grace", raw_.options.text("grace"));
    auto lock = acquire();
    if (!lock) return std::nullopt;
    RunArguments run{std::move(*lock), {}, number(Exit::held), !raw_.options.has("no-release"), command};
    if (const auto code = raw_.options.text("conflict-exit-code"))
      run.conflict_exit_code = values_.take(parse_exit_code("--conflict-exit-code", *code)).value_or(0);
    const auto plan = make_end_plan(run.lock.options.ttl, run.lock.options.max_hold, grace);
    run.plan = values_.take(plan).value_or(EndPlan{});
    run.max_hold = std::exchange(run.lock.options.max_hold, std::nullopt);
    run.health = address("health");
    run.background = raw_.options.has("background");
    run.metrics_file = raw_.options.text("metrics-file").value_or("");
    if (raw_.options.text("at-least") && raw_.options.has("no-release"))
      values_.reject("--at-least and --no-release cannot be used together; use --at-least alone");
    const auto at_least =
        values_.duration("--at-least", raw_.options.text("at-least")).value_or(milliseconds{0});
    if (run.max_hold && at_least > *run.max_hold)
      values_.reject(fmt::format("--at-least ({}) must not exceed --max-hold ({})", format_duration(at_least),
                                 format_duration(*run.max_hold)));
    const bool ends_with_us = has_session_locks(client_.nodes);
    if (ends_with_us && !run.release)
      values_.reject(
          "--no-release cannot be used with lock=session, which releases the lock when the process exits; "
          "use "
          "--at-least instead, or switch to lock=table");
    const bool nodes_keep_it = at_least <= client_.max_ttl && !ends_with_us;
    (nodes_keep_it ? run.lock.options.min_hold : run.stay) = at_least;
    // A lock that another client hands over lasts only a few seconds at first. Refuse it if it is so short
    // that the command would get SIGTERM at once.
    run.lock.options.min_validity = run.plan.term_at();
    return run;
  }

  InspectArguments inspect() {
    InspectArguments inspect{{}, raw_.options.has("held")};
    for (const std::string& text : raw_.names)
      if (auto name = values_.take(parse_name(text))) inspect.names.push_back(std::move(*name));
    return inspect;
  }

  std::optional<BreakArguments> break_lock() {
    auto name = values_.take(parse_name(raw_.name));
    if (!raw_.options.has("yes") && (::isatty(STDIN_FILENO) == 0 || ::isatty(STDERR_FILENO) == 0))
      values_.reject("break: cannot ask for confirmation without a terminal; pass --yes");
    if (!name) return std::nullopt;
    return BreakArguments{std::move(*name), raw_.options.has("yes"), raw_.options.has("now")};
  }

  std::optional<ReplaceArguments> replace() {
    auto old_node = node("OLD", raw_.old_node);
    auto new_node = node("NEW", raw_.new_node);
    if (!old_node || !new_node) return std::nullopt;
    return ReplaceArguments{std::move(*old_node), std::move(*new_node), raw_.options.has("old-is-off")};
  }

  // An address without redis:// stays without it: it gets the login of the other nodes.
  std::optional<std::string> node(std::string_view what, const std::string& text) {
    const bool bare = text.find("://") == std::string::npos && !options::is_redis_string(text);
    if (bare && parse_node_url("redis://" + text)) return text;
    if (bare && text.find('/') != std::string::npos)
      return text;  // "host/localhost:6379", as the nodes' list has it
    const auto nodes = values_.take(parse_nodes(what, text));
    if (!nodes) return std::nullopt;
    if (nodes->size() != 1) {
      values_.reject("replace: OLD and NEW must each be a single node; replace one node at a time");
      return std::nullopt;
    }
    return bare ? nodes->front().substr(std::string_view("redis://").size()) : nodes->front();
  }

  ListArguments list() {
    ListArguments list;
    if (!raw_.name.empty()) list.pattern = raw_.name;
    if (first_unprintable(list.pattern))
      values_.reject("PATTERN is not printable UTF-8; use ? to match unprintable bytes");
    if (const auto order = raw_.options.text("sort")) {
      if (auto fault = value_fault(*OptionName("sort"), "--sort", *order)) values_.reject(std::move(*fault));
      for (const ListOrder each : {ListOrder::left, ListOrder::waiting, ListOrder::name})
        if (*order == to_string(each)) list.order = each;
    }
    list.older_than = values_.duration("--older-than", raw_.options.text("older-than"));
    list.waited_for = raw_.options.has("waited-for");
    return list;
  }

  TopArguments top() {
    if (raw_.options.has("json") || ::isatty(STDIN_FILENO) == 0 || !Screen::is_possible())
      values_.reject("top: an interactive terminal is required; use 'redlock list' instead");
    return {list(), interval("--every", raw_.options.text("every"), milliseconds{500})};
  }

  // Returns the time between two updates, which is 2 s unless the user says otherwise.
  milliseconds interval(std::string_view option, const std::optional<std::string>& text, milliseconds least) {
    constexpr milliseconds kDefault{2000};
    if (!text || text->empty()) return kDefault;
    const auto time = values_.duration(option, text).value_or(kDefault);
    if (time < least)
      values_.reject(fmt::format("{}: {} is too short; the minimum is {}", option, format_duration(time),
                                 format_duration(least)));
    return time;
  }

  StatusArguments status() {
    const auto watch = raw_.options.text("watch");
    if (!watch) return {};
    return {interval("--watch", watch, milliseconds{100})};
  }

  ExporterArguments exporter() {
    const auto& texts = raw_.options.texts("listen");
    const std::string text = texts.empty() ? "127.0.0.1:19637" : texts.back();
    return {values_.take(parse_listen("--listen", text)).value_or(ListenAddress{}), address("health")};
  }

  std::optional<ListenAddress> address(OptionName option) {
    const auto text = raw_.options.text(option);
    return text ? values_.take(parse_listen(fmt::format("--{}", option->name), *text)) : std::nullopt;
  }

  ProbeArguments probe() {
    const auto wait = values_.duration("--wait", raw_.options.text("wait"));
    const auto health = address("health");
    if (wait && health)
      values_.reject(
          "--wait and --health cannot be used together; with --health, the probe runs until it is stopped");
    return {{raw_.name, wait.value_or(milliseconds{0}), health.has_value(), raw_.options.has("local"),
             raw_.options.has("single")},
            health};
  }

  // Reads the value of --also, which must be the URL of exactly one Redis server.
  std::string old_server(const Given& given) {
    // Checked first, because the parser would ask for a hash tag, which does not help here.
    if (given.text.starts_with("redis+cluster:") || given.text.starts_with("rediss+cluster:")) {
      values_.reject(given.where + ": " + AgentArguments::kAlsoIsCluster);
      return {};
    }
    const auto urls = values_.take(parse_nodes(given.where, given.text));
    if (!urls) return {};
    if (urls->size() != 1 || parse_node_url(urls->front())->is_database())
      values_.reject(given.where + ": expected a single Redis server, such as redis://10.0.0.9");
    ClientOptions alone;
    alone.nodes = *urls;
    if (parse_node_url(urls->front())->tls) alone.tls = client_.tls;
    if (const auto error = validate(alone)) values_.reject(given.where + ": " + error->detail);
    return urls->front();
  }

  AgentArguments agent() {
    AgentArguments agent;
    agent.strict_ttl = raw_.options.has("strict-ttl");
    if (agent.strict_ttl && raw_.options.has("long-locks"))
      values_.reject("--strict-ttl and --long-locks cannot be used together");
    const auto required_metrics = address("metrics");
    const auto optional_metrics = address("optional-metrics");
    agent.metrics_required = required_metrics.has_value();
    agent.metrics = required_metrics ? required_metrics : optional_metrics;
    agent.health = address("health");
    agent.keys = raw_.options.texts("keys");
    for (const std::string& pattern : agent.keys)
      if (pattern.empty()) values_.reject("--keys needs a pattern, such as 'lock:*'");
    agent.dev = raw_.options.has("dev");
    if (const auto also = settings_.find("also")) agent.also = old_server(*also);
    auto texts = raw_.options.texts("listen");
    if (texts.empty()) texts.emplace_back("127.0.0.1:6380");
    for (const std::string& text : texts)
      agent.listen.push_back(values_.take(parse_agent_address("--listen", text)).value_or(AgentAddress{}));
    if (const auto file = raw_.options.text("client-password-file"))
      agent.password = values_.take(read_password("--client-password-file", *file)).value_or("");
    for (const AgentAddress& address : agent.listen)
      if (address.path.empty() && !is_loopback(address.network) && agent.password.empty())
        values_.reject(
            fmt::format("--listen {}: a password is required because other hosts can reach this address; add "
                        "--client-password-file, or listen on 127.0.0.1 or a Unix socket",
                        address.network.text()));
    return agent;
  }

  BenchArguments bench() {
    const auto time = values_.duration("--for", raw_.options.text("for")).value_or(milliseconds{2000});
    if (time < milliseconds{100} || time > std::chrono::minutes{10})
      values_.reject(
          fmt::format("--for {}: the duration must be between 100ms and 10m", format_duration(time)));
    return {time, raw_.options.has("in-use")};
  }

  // --force can let two clients hold one lock, and --reconfigure ends all locks. So both ask a person first.
  InitArguments init() {
    const ParsedOptions& options = raw_.options;
    InitArguments init{{options.has("force"), options.texts("force-node"), options.has("reconfigure")},
                       options.has("yes"),
                       options.has("print-sql"),
                       options.texts("heal"),
                       options.has("old-is-off")};
    if (init.old_is_off && !init.options.reconfigure) values_.reject("--old-is-off requires --reconfigure");
    const bool forced = init.options.force || !init.options.force_nodes.empty();
    const bool asks = forced || init.options.reconfigure || !init.heal.empty();
    if (!init.heal.empty() && (forced || init.options.reconfigure))
      values_.reject("--heal cannot be used with --force, --force-node or --reconfigure");
    if (init.print_sql && (asks || options.has("json")))
      values_.reject(
          "--print-sql cannot be used with --json, --force, --force-node, --reconfigure or --heal");
    if (!client_.guard.enabled)
      values_.reject(fmt::format(
          "init requires data-loss detection (the guard), but {} disables it; remove that setting",
          settings_.find("no-guard")->where));
    if (forced && init.options.reconfigure)
      values_.reject("--reconfigure cannot be used together with --force or --force-node");
    if (asks && !init.yes && (::isatty(STDIN_FILENO) == 0 || ::isatty(STDERR_FILENO) == 0))
      values_.reject("init: cannot ask for confirmation without a terminal; pass --yes");
    return init;
  }

  const Raw& raw_;
  const Settings& settings_;
  const ClientOptions& client_;
  Values& values_;
};

}  // namespace

milliseconds lock_ttl(const Settings& settings, const ClientOptions& client, Values& values) {
  const auto given = settings.find("ttl");
  const std::string where = given ? given->where : "--ttl";
  const milliseconds ttl = values.duration(given).value_or(std::min(AcquireOptions{}.ttl, client.max_ttl));
  if (ttl > client.max_ttl) {
    const auto limit = settings.find("max-ttl");
    values.reject(fmt::format(
        "{}: {} is longer than the maximum of {} (set by {}); use a shorter TTL ('redlock run' keeps "
        "extending the lock while its command runs)",
        where, format_duration(ttl), format_duration(client.max_ttl), limit ? limit->where : "--max-ttl"));
  }
  AcquireOptions options;
  options.ttl = ttl;
  if (const auto error = validate(options, client))
    values.reject(fmt::format("{}: {}", where, error->detail));
  return ttl;
}

std::optional<Command> command_arguments(const std::string& name, const Raw& raw, const Words& after_dashes,
                                         const Settings& settings, const ClientOptions& client,
                                         Values& values) {
  return ArgumentChecker(raw, settings, client, values).command(name, after_dashes);
}

}  // namespace redlock::cli
