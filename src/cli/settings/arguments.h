// The checked arguments of each command, as values of the library's types.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "cli/settings/end_plan.h"
#include "cli/system/exit_code.h"
#include "cli/system/listen.h"
#include "redlock/guard_admin.h"
#include "redlock/name.h"
#include "redlock/options.h"
#include "redlock/probe.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock::cli {

struct AcquireArguments {
  std::vector<LockName> names;  // all different; only `run` takes several
  AcquireOptions options;
  bool try_once = false;
  bool shared = false;           // acquire the lock as a reader; only for one name, like `permits`
  std::optional<int> permits{};  // acquire a permit; at most so many clients may hold one at a time
  bool wait_settling = false;    // with `try_once`: try again while the nodes settle

  // Returns the names as messages show them: "a, b".
  [[nodiscard]] std::string title() const;
};

struct RunArguments {
  AcquireArguments lock;
  EndPlan plan;
  int conflict_exit_code = number(Exit::held);
  bool release = true;  // false: do not release the lock; it expires one ttl after the command's end
  std::vector<std::string> command;
  // The longest time for which the command may hold the lock (--max-hold). It is not in `lock.options`,
  // because the library would then end the lease even if the command still runs. But a command that cannot be
  // ended must keep the lock.
  std::optional<std::chrono::milliseconds> max_hold{};
  bool background = false;  // hold the lock until background processes have ended, too
  // The value of --at-least, the least time to hold the lock, if it is longer than max_ttl; else 0. The nodes
  // keep a lock by themselves for at most max_ttl. For a longer time, the program stays after the end of its
  // command and extends the lease.
  std::chrono::milliseconds stay{0};
  std::string metrics_file{};  // where to write metrics for node_exporter; empty: nowhere
  std::optional<ListenAddress> health{};
};

struct ExtendArguments {
  LockName name;
  Token token;
  std::chrono::milliseconds ttl;
};

struct ReleaseArguments {
  LockName name;
  Token token;
};

struct InspectArguments {
  std::vector<LockName> names;
  bool held = false;  // answer by the exit code whether all are held
};

// The order of the locks in `list` and `top`. A lock whose value is not known comes last.
enum class ListOrder {
  age,      // the oldest comes first
  left,     // the next to expire comes first
  waiting,  // the lock for which most clients wait comes first
  name
};

struct ListArguments {
  std::string pattern = "*";
  ListOrder order = ListOrder::age;
  std::optional<std::chrono::milliseconds> older_than{};
  bool waited_for = false;  // only locks for which somebody waits
};

struct TopArguments {
  ListArguments list;
  std::chrono::milliseconds every;
};

struct InitArguments {
  admin::InitOptions options;
  bool yes = false;
  bool print_sql = false;
  std::vector<std::string> heal{};  // the nodes that --heal names
  bool old_is_off = false;
};

struct StatusArguments {
  std::optional<std::chrono::milliseconds> watch;  // time between updates; empty: show the status once
};

struct DoctorArguments {
  admin::DoctorOptions options;
};

struct ExporterArguments {
  ListenAddress listen;
  std::optional<ListenAddress> health{};
};

struct ProbeArguments {
  admin::ProbeOptions options;
  std::optional<ListenAddress> health{};
};

struct SlotsArguments {};

struct HealthArguments {
  ListenAddress server;  // its host may be a name
  std::string path;
};

// Where clients of the agent connect.
struct AgentAddress {
  std::string path{};  // of a Unix socket; empty: an address of the network
  ListenAddress network{};
  bool says_unavailable = false;  // ?errors=unavailable
};

struct AgentArguments {
  static constexpr const char* kAlsoIsCluster =
      "migrating gradually from Redis Cluster is not supported, because the agent does not route keys to "
      "their "
      "shards. Instead, stop all clients, let their locks expire, and restart the clients with the "
      "agent's "
      "address";

  std::vector<AgentAddress> listen;
  std::string password;  // the password that clients must give; empty: none
  bool strict_ttl = false;
  std::vector<std::string> keys{};  // patterns of the keys that clients may use; empty: all
  std::optional<ListenAddress> metrics{};
  bool metrics_required = true;  // false: the agent also starts if it cannot serve them
  std::optional<ListenAddress> health{};
  std::string also{};  // the URL of a Redis server where other clients still lock; empty: there is none
  bool dev = false;    // keep the locks in a file of its own instead of the nodes
};

struct BenchArguments {
  std::chrono::milliseconds time{0};  // for each number of callers
  bool in_use = false;                // measure although locks are held
};

struct BreakArguments {
  LockName name;
  bool yes = false;
  bool now = false;
};

struct ReplaceArguments {
  std::string old_node;
  std::string new_node;
  bool old_is_off = false;
};

// The settings as `redlock config` shows them. Passwords are masked.
struct ConfigArguments {
  struct Setting {
    std::string name;
    std::optional<std::string> value;
    std::string source;  // command_line, environment, file, default
    std::string where;   // --ttl, REDLOCK_NODES, FILE:LINE; empty for a default
  };
  std::string file;  // the settings file; empty: none was found
  std::vector<Setting> settings;
};

using Command =
    std::variant<RunArguments, AcquireArguments, ExtendArguments, ReleaseArguments, InspectArguments,
                 BreakArguments, ConfigArguments, InitArguments, StatusArguments, DoctorArguments,
                 ListArguments, TopArguments, ExporterArguments, AgentArguments, BenchArguments,
                 ReplaceArguments, ProbeArguments, HealthArguments, SlotsArguments>;

struct Arguments {
  ClientOptions client;
  int verbosity = 0;
  bool json_log = false;
  std::string config_file;            // the settings file that was read; empty: none
  std::vector<std::string> warnings;  // faults of the settings that do not stop the command
  Command command;
};

// These functions check one argument each. An error is one line that says what is wrong and what to write
// instead.
expected<LockName, std::string> parse_name(std::string text);
expected<int, std::string> parse_exit_code(std::string_view option, std::string_view text);
expected<int, std::string> parse_permits(std::string_view option, std::string_view text);
expected<HealthArguments, std::string> parse_health_address(std::string_view text);

}  // namespace redlock::cli
