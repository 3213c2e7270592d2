// Every option of the CLI, with its properties and texts. The parser, `--help`, the shell completions, the
// configuration file and the environment read this table. To add an option, change these files:
// 1. This one, or lock/settings/settings_table.h if the configuration file can set the option.
// 2. The one that reads its value. For an option of one command, that is commands/NAME.cpp. Options that
//    `run` shares with `acquire` are read in acquire/arguments.cpp, those of `list` and `top` in
//    list/list_locks.cpp, and fields of ClientOptions in lock/settings/client_settings.cpp.
// Then run `redlock_pages docs`, which updates docs/man/redlock.1, docs/redlock.conf,
// docs/reference/commands.md and docs/reference/settings.md.
//
// An option that means something different for each command has several entries. Only the first one says
// whether the configuration file and the environment can set it.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "lock/settings/settings_table.h"

namespace redlock::cli {

using namespace redlock::settings;

inline constexpr std::string_view kHealthReplies =
    "Each check returns status 200 or 503 with one line of text, which can reveal lock and node names to "
    "anyone who can reach the port.";

// Formatted by hand, so that an entry stays a few lines.
// clang-format off
inline constexpr auto kCliOptions = std::to_array<Option>({
  {.name = "json", .help = "print results and errors as one line of JSON",
   .more = "The JSON goes to standard output, and the message of an error also to standard error. Once 'redlock run' has "
           "started its command, errors go only to standard error. The JSON schema redlock.schema.json describes all fields."},
  {.name = "verbose", .letter = "v", .repeatable = true, .field = "ClientOptions::log",
   .help = "log to standard error; -vv logs every attempt"},
  {.name = "quiet", .letter = "q", .help = "print only errors and requested output"},
  {.name = "version", .help = "print the version"},
  {.name = "help", .letter = "h", .help = "show help"},

  {.name = "ttl", .kind = Kind::duration, .value = "D", .commands = "acquire",
   .help = "time until the lock expires, which must cover the work. Required, unless the environment or the "
           "configuration file sets it"},
  {.name = "ttl", .kind = Kind::duration, .value = "D", .commands = "extend",
   .default_text = "--max-ttl",
   .help = "time from now until the lock expires"},
  {.name = "ttl", .kind = Kind::duration, .value = "D", .commands = "doctor",
   .default_text = "the default of 'redlock run'",
   .help = "the TTL that your clients use, for the forecast of whether their leases survive a restart or failover"},
  {.name = "wait", .kind = Kind::duration, .value = "D", .commands = "run acquire",
   .default_text = "until interrupted", .field = "AcquireOptions::wait",
   .help = "maximum time to wait for the lock"},
  {.name = "wait", .kind = Kind::duration, .value = "D", .commands = "probe", .default_text = "do not wait",
   .help = "maximum time to wait until NODE can vote"},
  {.name = "try", .commands = "run acquire", .field = "AcquireOptions::wait = 0",
   .help = "fail immediately if the lock is held",
   .more = "If several clients try to acquire a free lock simultaneously, one of them succeeds. If --connect-timeout "
           "or --node-timeout is shorter than its default, the try ends after two connect timeouts and one node timeout. "
           "With a password command, --password-timeout is added to that limit."},
  {.name = "wait-settling", .commands = "run acquire",
   .help = "fail if the lock is held, like --try, but wait for nodes that are settling (quarantined after a restart "
           "or failover)",
   .more = "Use this option for scheduled jobs: the quarantine starts only when a client connects, so --try can "
           "fail even long after a restart. redlock also waits for nodes that are slow to reply. It gives up after twice "
           "the sum of --max-ttl and --guard-grace, or up to twice as late while a restarted node is loading its data. "
           "If you also pass --wait, redlock waits for that long instead, even for nodes that are unreachable."},
  {.name = "shared", .commands = "run acquire",
   .help = "acquire a shared (read) lock. Other --shared clients can hold it at the same time",
   .more = "Readers and writers wait in the same queue, in order of arrival."},
  {.name = "permits", .kind = Kind::number, .value = "N", .commands = "run acquire", .default_text = "exclusive lock",
   .help = "use the lock as a semaphore with up to N holders",
   .more = "N ranges from 1 to 999 and should be the same on all clients. If the values differ, each client applies "
           "its own limit, so the largest N determines the maximum number of holders."},
  {.name = "fence", .commands = "run", .field = "AcquireOptions::fencing",
   .help = "request a fencing token, a number that increases with each holder, and pass it to CMD in REDLOCK_FENCE",
   .more = "Store the token in the protected resource before you read from it. The resource should reject tokens lower "
           "than the highest it has seen."},
  {.name = "fence", .commands = "acquire", .field = "AcquireOptions::fencing",
   .help = "request a fencing token, a number that increases with each holder, and print it after the lock token",
   .more = "Store the token in the protected resource before you read from it. Both tokens are on one line, so split them "
           "before you extend or release the lock. With --json, the fencing token is in the fencing_token field."},
  {.name = "note", .kind = Kind::text, .value = "TEXT", .commands = "run acquire", .may_be_empty = true,
   .default_text = "none", .field = "AcquireOptions::note",
   .help = "description of the holder, shown by 'redlock inspect' and 'redlock list'",
   .more = "Both commands also show the holder's host, process ID and command name, but not the command's arguments. Notes are stored on the nodes, so do not include secrets."},
  {.name = "value", .kind = Kind::text, .value = "TEXT", .commands = "run acquire", .may_be_empty = true,
   .default_text = "none", .field = "AcquireOptions::value",
   .help = "text to publish for 'redlock leader', such as an address"},
  {.name = "signal-command-only", .commands = "run",
   .help = "forward signals to the command alone, instead of its process group",
   .more = "Use this for servers that stop or reload their workers gracefully, such as Celery and gunicorn. If the lock is "
           "lost, all processes are still terminated."},
  {.name = "shell-timeout", .kind = Kind::duration, .value = "D", .commands = "run", .default_text = "no limit",
   .help = "if CMD is a shell that is still running D after SIGTERM, send SIGTERM to it and all its descendants. Requires "
           "--signal-command-only",
   .more = "A shell with a trap does not pass signals on to its foreground program, which therefore keeps running. redlock "
           "cannot tell whether a script has forwarded the signal, so allow enough time for a graceful stop."},
  {.name = "campaign", .commands = "run",
   .help = "after losing the lock, wait for it again and restart CMD",
   .more = "redlock first waits until every process that CMD started has exited. Reaching --max-hold counts as a loss, "
           "and --wait limits each wait. If CMD exits by itself, so does redlock. Without --wait, a locking error makes "
           "redlock exit only at startup, or if it needs a restart to recover. That is the case if a majority of the nodes has "
           "different settings, or if the nodes refuse credentials that come from neither a file nor a command."},
  {.name = "max-hold", .kind = Kind::duration, .value = "D", .commands = "run",
   .default_text = "no limit", .field = "AcquireOptions::max_hold",
   .help = "maximum time to hold the lock; CMD is terminated if it does not finish in time"},
  {.name = "at-least", .kind = Kind::duration, .value = "D", .commands = "run",
   .default_value = "0s", .field = "AcquireOptions::min_hold",
   .help = "hold the lock for at least D, even if CMD exits sooner. This prevents a host whose clock is behind from "
           "running the same scheduled job again",
   .more = "When CMD exits, redlock normally exits too, and the lock expires once it has been held for D. If the "
           "remaining time exceeds --max-ttl, redlock keeps running to extend the lock. "
           "If CMD cannot be started, the lock is released immediately so that another host can try."},
  {.name = "grace", .kind = Kind::duration, .value = "D", .commands = "run", .default_text = "a tenth of the TTL",
   .help = "delay between SIGTERM and SIGKILL when the lock is lost"},
  {.name = "conflict-exit-code", .kind = Kind::number, .value = "N", .commands = "run", .default_value = "75",
   .help = "exit code if another client holds the lock; 0 also suppresses the error message",
   .more = "N ranges from 0 to 255. With --json, the result is always printed."},
  {.name = "no-release", .commands = "run",
   .help = "do not release the lock when CMD exits; let it expire instead"},
  {.name = "background", .commands = "run",
   .help = "also hold the lock until the daemons started by CMD have exited",
   .more = "By default, redlock waits only for the processes of CMD that have not started a new session."},
  {.name = "metrics-file", .kind = Kind::path, .value = "FILE", .commands = "run",
   .help = "write job metrics to FILE for the node_exporter textfile collector",
   .more = "The metrics include the exit code and duration of the latest run, and the number of runs that failed to "
           "acquire the lock. FILE must end in .prom and is replaced atomically. Jobs can share a file, but one file "
           "per job makes it easier to remove old metrics."},
  {.name = "held", .commands = "inspect",
   .help = "report the result only through the exit code: 0 if every NAME is held, 1 if any is not, and 69 if too "
           "few nodes respond",
   .more = "Another client may acquire or release the lock right after the check. To run a command only if a lock is "
           "free, use 'redlock run' with --try."},
  {.name = "match", .kind = Kind::text, .value = "PATTERN", .commands = "break",
   .help = "break all locks whose names match PATTERN, as in 'redlock list'. Requires the ACL permission +scan"},
  {.name = "dry-run", .commands = "break", .help = "show which locks would be broken, and change nothing"},
  {.name = "now", .commands = "break",
   .help = "free the lock without waiting for the holder to notice. Use this only if the holder is dead: a live "
           "holder would keep working until its next extension"},
  {.name = "old-is-off", .commands = "replace",
   .help = "confirm that the unreachable node OLD is permanently shut down. If OLD were still running, two clients "
           "could hold the same lock"},
  {.name = "watch", .kind = Kind::duration, .value = "D", .commands = "status", .value_is_optional = true,
   .default_text = "2s",
   .help = "refresh at this interval until interrupted",
   .more = "On a terminal, the screen is redrawn, and a footer shows how many lines did not fit. If the output is "
           "not a terminal, each update is printed as a separate block, or as one line with --json."},
  {.name = "watch", .commands = "leader",
   .help = "print a line for each change, and 'unknown' during an outage"},
  {.name = "listen", .kind = Kind::text, .value = "ADDRESS:PORT", .commands = "exporter", .repeatable = true,
   .default_text = "127.0.0.1:19637",
   .help = "IP address and port at which to serve the metrics",
   .more = "Use 0.0.0.0 for all interfaces, and put IPv6 addresses in brackets. Anyone who can reach the port can read "
           "the node names and lock name patterns."},
  {.name = "listen", .kind = Kind::text, .value = "ADDRESS:PORT", .commands = "agent", .repeatable = true,
   .default_text = "127.0.0.1:6380",
   .help = "IP address and port to listen on, or unix:PATH for a Unix socket; may be repeated",
   .more = "Use 0.0.0.0 for all interfaces, and put IPv6 addresses in brackets. For phpredis clients, append "
           "?errors=unavailable to the address. Error replies then start with UNAVAILABLE, so that phpredis does not "
           "mistake them for a held lock."},
  {.name = "client-password-file", .kind = Kind::path, .value = "FILE", .commands = "agent",
   .help = "require clients to authenticate with the password on the first line of FILE",
   .more = "A TCP port requires this option, unless the port is on loopback and all nodes are Redis servers that the "
           "agent reaches over TCP without a user, password or client certificate. The same applies to the server "
           "of --also. With --dev, the nodes do not count. Unix sockets need no password."},
  {.name = "keys", .kind = Kind::text, .value = "PATTERN", .commands = "agent", .repeatable = true, .default_text = "all keys",
   .help = "accept only keys that match a glob pattern such as 'lock:*'; may be repeated",
   .more = "With this option, an application that sends cache entries or counters to the agent by mistake gets "
           "errors instead of wrong results."},
  {.name = "for", .kind = Kind::duration, .value = "D", .commands = "bench", .default_value = "2s",
   .help = "duration of the benchmark at each concurrency level"},
  {.name = "in-use", .commands = "bench",
   .help = "run the benchmark even if locks are held. The extra load slows down other clients"},
  {.name = "also", .kind = Kind::nodes, .value = "URL", .commands = "agent", .variable = "REDLOCK_ALSO",
   .help = "also acquire each lock on this Redis server while migrating clients to the agent",
   .more = "Specify the Redis server that you are migrating from. While that server is unreachable, the "
           "agent grants no locks. Redis Cluster is not supported."},
  {.name = "strict-order", .commands = "agent",
   .help = "serve waiters in order of arrival across all agents; slower for hot locks"},
  {.name = "client-timeout", .kind = Kind::duration, .value = "D", .commands = "agent", .default_value = "5s",
   .help = "the shortest command timeout of your StackExchange.Redis clients",
   .more = "The agent ends their REDLOCK.ACQUIRE commands before this timeout, even if WAIT is longer. Otherwise, it could "
           "grant a lock to a client that has already given up."},
  {.name = "metrics", .kind = Kind::text, .value = "ADDRESS:PORT", .commands = "agent",
   .help = "serve Prometheus metrics at this address"},
  {.name = "optional-metrics", .kind = Kind::text, .value = "ADDRESS:PORT", .commands = "agent",
   .help = "like --metrics, but start without metrics if the address is unavailable",
   .more = "The systemd unit uses this option, so that a busy port cannot keep the agent from starting. If --metrics is "
           "also given, that address is used instead."},
  {.name = "health", .kind = Kind::text, .value = "ADDRESS:PORT", .commands = "run",
   .help = "serve the HTTP health checks /alive, /ready and /leader at this address", .more = kHealthReplies},
  {.name = "health", .kind = Kind::text, .value = "ADDRESS:PORT", .commands = "probe",
   .help = "keep running, and serve the HTTP health checks /alive and /ready at this address", .more = kHealthReplies},
  {.name = "health", .kind = Kind::text, .value = "ADDRESS:PORT", .commands = "exporter agent",
   .help = "serve the HTTP health checks /alive and /ready at this address", .more = kHealthReplies},
  {.name = "local", .commands = "probe", .field = "admin::ProbeOptions::local",
   .help = "fail unless NODE is a Redis server on this host or in this pod",
   .more = "This check guards against probing the wrong server: after a pod restarts, DNS may still return the pod's old "
           "address, which another server may now be using."},
  {.name = "single", .commands = "probe", .field = "admin::ProbeOptions::single",
   .help = "confirm that NODE is the only node in the deployment. Required if --nodes lists just one node and that "
           "node is new or empty",
   .more = "Probing a new node stores the deployment's node count on that node. If --nodes were incomplete, the stored count would "
           "be wrong and would prevent correctly configured clients from acquiring locks."},
  {.name = "dev", .commands = "agent",
   .help = "store locks in a temporary file, for development",
   .more = "No Redis server is needed. FLUSHALL and FLUSHDB free the locks, and the file is deleted on exit."},
  {.name = "sort", .kind = Kind::choice, .value = "BY", .choices = "age left waiting name", .commands = "list top",
   .default_value = "age",
   .help = "sort key: 'age', 'left' (remaining TTL), 'waiting' (number of waiters) or 'name'"},
  {.name = "older-than", .kind = Kind::duration, .value = "D", .commands = "list top",
   .help = "show only locks held for at least D",
   .more = "Locks of unknown age are omitted."},
  {.name = "waited-for", .commands = "list top", .help = "show only locks that have waiters"},
  {.name = "every", .kind = Kind::duration, .value = "D", .commands = "top", .default_value = "2s",
   .help = "refresh interval"},
  {.name = "lock-user", .kind = Kind::text, .value = "NAME", .commands = "doctor",
   .default_text = "the authenticated user", .field = "admin::DoctorOptions::lock_user",
   .help = "check the permissions of this Redis user"},
  {.name = "force", .commands = "init", .field = "admin::InitOptions::force",
   .help = "mark all nodes ready, skipping any quarantine. This is safe only if at least --max-ttl has passed since "
           "a client last acquired or extended a lock on these nodes",
   .more = "Stop all lock holders first, because they keep extending their leases even on quarantined nodes. In a script, use it "
           "only for nodes that the script has just created: after a crash, it lets two clients hold one lock. The command is refused while the nodes store a long lock of an older agent."},
  {.name = "force-node", .kind = Kind::text, .value = "NODE", .commands = "init", .repeatable = true,
   .field = "admin::InitOptions::force_nodes",
   .help = "like --force, but for one node; may be repeated. NODE is a URL or a node name shown by 'redlock status'"},
  {.name = "reconfigure", .commands = "init",
   .help = "change the node count, --max-ttl or --deployment stored on the nodes. This invalidates all locks, except long locks that older agents have stored",
   .more = "After the change, the nodes are quarantined for the old or new --max-ttl, whichever is longer. This ensures that clients with the old settings lose their locks before any new lock is granted. The node count cannot change while a long lock is stored."},
  {.name = "old-is-off", .commands = "init",
   .help = "with --reconfigure, confirm that the removed nodes, and any missing replicas of a master, are permanently shut down",
   .more = "This option is required if you remove a majority of the old nodes. It also makes each master expect only the replicas that it has now."},
  {.name = "heal", .kind = Kind::text, .value = "NODE", .commands = "init", .repeatable = true,
   .help = "repair a node whose stored settings differ from those of the majority. redlock waits until all leases granted by the node have expired, and then quarantines the node before letting it vote again"},
  {.name = "print-sql", .commands = "init",
   .help = "print the SQL that creates the lock tables, without running it. Use this option if the clients' database user "
           "cannot create tables"},
  {.name = "yes", .letter = "y", .commands = "init break",
   .help = "do not ask for confirmation; required when not running in a terminal"},
});
// clang-format on

inline constexpr auto kOptions = [] {
  std::array<Option, kSettings.size() + kCliOptions.size()> all;
  std::ranges::copy(kCliOptions, std::ranges::copy(kSettings, all.begin()).out);
  return all;
}();
using OptionName = NameIn<kOptions>;

}  // namespace redlock::cli
