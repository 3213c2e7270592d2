// Every command of the program with its texts. The parser, the shell completions, `--help` and the synopsis
// of the manual read this table; the options are in options_table.h.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace redlock::cli {

// The heading under which --help lists a command.
enum class Task : std::uint8_t { locks, inspection, monitoring, setup };

struct CommandText {
  std::string_view name;
  Task task;
  std::string_view arguments;  // the arguments that follow the options
  std::string_view summary;    // one phrase for the list of commands
  // Paragraphs that --help prints above and below the list of options. A line that begins with a blank is
  // not wrapped.
  std::string_view above{};
  std::string_view below{};
};

// The shell completions offer the commands in this order.
// clang-format off
inline constexpr auto kCommands = std::to_array<CommandText>({
  {.name = "run", .task = Task::locks, .arguments = "NAME ... -- CMD [ARG...]", .summary = "run a command while holding a lock",
   .above = "Waits for the lock, runs CMD, releases the lock and exits with CMD's exit code. REDLOCK_NAME and "
            "REDLOCK_TOKEN are set in CMD's environment. If the lock is lost, redlock sends SIGTERM and then SIGKILL "
            "to CMD's process group before another client can acquire the lock, and exits with 76."
            "\n\nWith several names, redlock acquires all of the locks or none, so you can list them in any order "
            "without risking a deadlock. REDLOCK_NAME and REDLOCK_TOKEN then refer to the first lock, and "
            "REDLOCK_OUTER lists the others as "
            "TOKEN:NAME.",
   .below = "To run a cron job on only one of several hosts, set --at-least to more than the clock skew between the "
            "hosts but less than the interval between runs:"
            "\n\n  redlock run --wait-settling --at-least 30s --conflict-exit-code 0 NAME -- CMD"},
  {.name = "acquire", .task = Task::locks, .arguments = "NAME", .summary = "acquire a lock and print its token",
   .above = "Acquires the lock, prints its token and exits. The lock expires after --ttl unless you extend or release "
            "it.",
   .below = "  token=$(redlock acquire --ttl 30s deploy) || exit"
            "\n  ./deploy"
            "\n  redlock release deploy \"$token\""},
  {.name = "extend", .task = Task::locks, .arguments = "NAME TOKEN", .summary = "extend the TTL of a lock",
   .above = "Resets the lock's remaining TTL to --ttl, but never shortens it. Exits with 76 if TOKEN does "
            "not hold the lock."},
  {.name = "release", .task = Task::locks, .arguments = "NAME TOKEN", .summary = "release a lock",
   .above = "Releases the lock. Exits with 1 if TOKEN no longer holds it."},
  {.name = "inspect", .task = Task::inspection, .arguments = "NAME ...", .summary = "show the state of a lock on each node",
   .above = "Shows the state, owner and remaining TTL of each lock on every node, and whether a majority agrees on a "
            "holder. Exits with 65 if a lock's key never expires or contains something other than a lock. Also exits with 65 if a lock "
            "is stuck because no owner holds it on a majority of the nodes and too few nodes are free to grant it."},
  {.name = "list", .task = Task::inspection, .arguments = "[PATTERN]", .summary = "list held locks",
   .above = "Lists held locks with their holder, age, remaining TTL and number of waiters. PATTERN filters by name: * "
            "matches any text, ? any single character, and [abc] one of the listed characters."
            "\n\n  redlock list 'order:*' --older-than 10m",
   .below = "If a holder uses the C++ library, only its token is shown at first. The other details appear once the "
            "holder extends the lock, usually after a third of the TTL."
            "\n\nThis command requires the ACL permission +scan."},
  {.name = "top", .task = Task::inspection, .arguments = "[PATTERN]", .summary = "monitor nodes and locks interactively",
   .above = "Shows a live view of the nodes and held locks. Press q to quit, s to change the sort order, and the "
            "arrow keys or space bar to scroll."},
  {.name = "break", .task = Task::inspection, .arguments = "NAME", .summary = "forcibly release a lock",
   .above = "Forcibly releases a lock on every node. After showing the holder and asking for confirmation, redlock "
            "revokes the lease, waits until the lease would have expired, and frees the lock. The holder is "
            "notified when it next tries to extend the lock. Exits with 1 if the lock was not held."},
  {.name = "replace", .task = Task::setup, .arguments = "OLD NEW", .summary = "replace a node without downtime",
   .above = "Replaces node OLD with NEW while clients keep working. The replacement takes about as long as "
            "--max-ttl, because the leases that OLD granted must expire before NEW can vote. You can update each "
            "client's node list either before or after you run this command. If the command is interrupted, run it "
            "again to resume."
            "\n\nIf an agent's lock that outlasts --max-ttl needs OLD for its majority, the command waits for an agent "
            "to copy the lock to the other nodes, and fails if none does."
            "\n\n  redlock replace 10.0.0.5:6379 10.0.0.6:6379",
   .below = "OLD and NEW can each be a URL (see --nodes) or a plain host:port. With host:port, redlock reuses the credentials of the other nodes. Shut down OLD when the command has finished."},
  {.name = "status", .task = Task::monitoring, .arguments = "", .summary = "show node states and quorum",
   .above = "Shows each node's version, state, latency, clock offset and number of locks. Exits with 0 if a quorum "
            "can vote, and with 69 otherwise. Also reports nodes that are missing an agent's long locks."
            "\n\n  ready          can vote on lock requests"
            "\n  settling       quarantined until any locks it may have lost have expired"
            "\n  unmarked       new (run 'redlock init') or emptied; will be quarantined"
            "\n  changed        restart, promotion or eviction detected; will be quarantined"
            "\n  evicting       may evict keys undetected: set maxmemory-policy noeviction"
            "\n  mismatched     deployment settings differ from this client's or are corrupt"
            "\n  replica        not a master, so it cannot vote"
            "\n  same server    two URLs point to the same server"
            "\n  joining        will vote when 'redlock replace' finishes"
            "\n  not listed     was replaced, or was never a voting member"
            "\n  refused, unreachable"
            "\n                 could not be queried",
   .below = "CLOCK is the node's clock minus this host's clock. Columns that do not fit are omitted."},
  {.name = "probe", .task = Task::monitoring, .arguments = "NODE", .summary = "check whether a node can vote",
   .above = "Exits with 0 if NODE can vote, and with 69 otherwise. Probing a new or restarted node starts the "
            "quarantine (settling) that the node must complete before it can vote. NODE is the URL or host:port of "
            "an entry in --nodes. Run the probe with the same settings as the clients, including the full node list. "
            "The probe works even if the other nodes are down. As a safeguard, it does not start the quarantine if its settings differ from those stored on another node."
            "\n\n  ssh redis1 systemctl restart redis-server && redlock probe redis1 --wait 2m",
   .below = "With --health, the probe keeps running, and /ready reports whether the node can vote."},
  {.name = "health", .task = Task::monitoring, .arguments = "ADDRESS:PORT[/PATH]", .summary = "query a --health endpoint",
   .above = "Queries a redlock process that was started with --health, and prints the response. Exits with 0 if the "
            "check passes, and with 69 if it fails or times out after 3s. No configuration is needed."
            "\n\n  /alive    the process is responsive"
            "\n  /ready    agent, exporter: a quorum can vote"
            "\n            probe: the probed node can vote"
            "\n            run: redlock holds the lock, or is waiting and a quorum can vote"
            "\n  /leader   run: CMD is running and the lock is held",
   .below = "The default PATH is /ready."},
  {.name = "doctor", .task = Task::monitoring, .arguments = "", .summary = "diagnose problems and suggest fixes",
   .above = "Looks for safety and availability problems by checking node states, replication, eviction, persistence, clocks, "
            "access, permissions, keys and versions. Each finding comes with an explanation and a fix. This command "
            "is read-only. Exits with 2 for errors, 1 for warnings and 0 otherwise.",
   .below = "If the authenticated user lacks the permissions for a check, 'redlock doctor' skips that check and says so in its report."},
  {.name = "exporter", .task = Task::monitoring, .arguments = "", .summary = "serve Prometheus metrics",
   .above = "Serves Prometheus metrics at /metrics until stopped. The metrics cover lock availability, node states, and the number of held locks and waiters for each lock name pattern. One exporter per "
            "deployment is "
            "enough. It queries the "
            "nodes when scraped, at most once every few seconds."},
  {.name = "agent", .task = Task::locks, .arguments = "", .summary = "expose locks over the Redis protocol",
   .above = "Exposes locks over the Redis protocol, so applications in any language can use their existing Redis lock "
            "library. The locks are stored on the nodes, survive a node failure and are shared with 'redlock run'. "
            "Stopping the agent does not release them."
            "\n\n  redlock agent --listen unix:/run/redlock/agent.sock --listen 127.0.0.1:6380",
   .below = "Point the application's lock client at the agent, and keep all other data in Redis."},
  {.name = "bench", .task = Task::monitoring, .arguments = "", .summary = "benchmark lock throughput and latency",
   .above = "Measures lock throughput and latency with 1, 8 and 64 concurrent callers, and suggests a minimum TTL. "
            "The benchmark uses its own lock names, but it puts load on the nodes, so by default it refuses to run "
            "while other clients hold locks."
            "\n\nRun it on a client machine, since network latency dominates the results."},
  {.name = "slots", .task = Task::setup, .arguments = "", .summary = "suggest a node list for a Redis Cluster",
   .above = "Prints a node list for a Redis Cluster. Each node in the list is a hash slot on a different master. The "
            "list has one, three or five nodes, depending on how many masters the cluster has."
            "\n\nredlock connects to the cluster through the first URL in --nodes. The suggested hash tags are named "
            "after the tag in that URL: a URL that ends in /locks yields tags such as locks-1 and locks-2."
            "\n\n  redlock --nodes redis+cluster://cache1,cache2/locks slots",
   .below = "Save the list in your configuration. Never regenerate it in a script: the result can change, and clients that use different slots "
            "do not see each other's locks."},
  {.name = "init", .task = Task::setup, .arguments = "", .summary = "initialize the nodes of a new deployment",
   .above = "Initializes a new deployment that has never granted a lock, so that its nodes can vote immediately. "
            "Every node must be a reachable, uninitialized master with a safe eviction policy, such as noeviction; "
            "otherwise nothing is changed. Without init, new nodes look like nodes that have lost their data, so "
            "they are quarantined for the duration of --max-ttl "
            "when the first client connects."
            "\n\nIn a SQL database, the first client creates the lock tables. If clients are not allowed to create "
            "tables, have an administrator run the output of --print-sql."
            "\n\nNever run init at boot: a node that lost its locks in a crash would vote immediately, and two "
            "clients could hold the same lock.",
   .below = "With --force, --force-node, --heal or --reconfigure, redlock asks for confirmation first. It refuses to proceed if an agent's lock that outlasts --max-ttl would lose its majority."},
  {.name = "config", .task = Task::setup, .arguments = "", .summary = "show the effective configuration",
   .above = "Shows each setting and its source: the command line, the environment, a line of the configuration file, "
            "or the default. Passwords are shown as ***."},
  {.name = "completion", .task = Task::setup, .arguments = "SHELL", .summary = "print a completion script for bash, zsh or fish",
   .above = "Prints a shell completion script for redlock's commands and options. SHELL must be bash, zsh or fish."
            "\n\n  source <(redlock completion bash)     # in ~/.bashrc"
            "\n  source <(redlock completion zsh)      # in ~/.zshrc, after compinit"
            "\n  redlock completion fish > ~/.config/fish/completions/redlock.fish"},
  {.name = "help", .task = Task::setup, .arguments = "[COMMAND]", .summary = "show help for a command or topic"},
});
// clang-format on

}  // namespace redlock::cli
