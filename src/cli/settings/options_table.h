// Every option of the CLI, with its properties and texts. The parser, `--help`, the shell completions, the
// configuration file and the environment read this table. To add an option, change these files:
// 1. This one.
// 2. The one that reads its value. For an option of one command, that is commands/NAME.cpp. Options that
//    `run` shares with `acquire` are read in acquire/arguments.cpp, those of `list` and `top` in
//    list/list_locks.cpp, and fields of ClientOptions in parse/client_options.cpp.
// Then run `redlock_pages docs`, which updates docs/man/redlock.1, docs/redlock.conf,
// docs/reference/commands.md and docs/reference/settings.md.
//
// An option that means something different for each command has several entries. Only the first one says
// whether the configuration file and the environment can set it.
#pragma once

#include <array>
#include <string_view>

#include "cli/settings/option.h"

namespace redlock::cli {

inline constexpr std::string_view kHealthReplies =
    "Each check returns status 200 or 503 with one line of text, which can reveal lock and node names to "
    "anyone who can reach the port.";

// Formatted by hand, so that an entry stays a few lines.
// clang-format off
inline constexpr auto kOptions = std::to_array<Option>({
  {.name = "nodes", .kind = Kind::nodes, .value = "URL,URL,...",
   .in_file = true, .variable = "REDLOCK_NODES",
   .example = "redis://10.0.0.1:6379,redis://10.0.0.2:6379,redis://10.0.0.3:6379",
   .field = "ClientOptions::nodes",
   .help = "the servers that store the locks: independent Redis masters or a database. The list must be the same on "
           "all clients"
           "\n  redis://[user[:password]@]host[:port][/db]"
           "\n  rediss://...                            with TLS"
           "\n  unix:///path[?db=n]"
           "\n  redis+sentinel://host,host,.../master   Sentinel"
           "\n  redis+cluster://host,host,.../tag       Redis Cluster"
           "\n  postgresql://[user@]host/database       or mariadb://"
           "\n  sqlite:/path/to/file                    single host",
   .more = "You can omit redis:// if every node is a plain host and port. A redis+sentinel:// URL counts as one "
           "node. It accepts credentials, ports and /db like other URLs. If the Sentinels require a password, "
           "append ?sentinel_password=PASSWORD. With rediss+sentinel://, connections to both the master and the "
           "Sentinels use TLS. A redis+cluster:// URL also counts as one node; the tag in the URL determines which hash slot stores the locks. If a node is a SQL database, the locks are stored in a table."},
  {.name = "password-file", .kind = Kind::path, .value = "FILE",
   .in_file = true, .variable = "REDLOCK_PASSWORD_FILE",
   .example = "/etc/redlock/password", .field = "ClientOptions::password_file",
   .help = "read the node password from the first line of FILE. Alternatively, set REDLOCK_PASSWORD",
   .more = "A password in a URL takes precedence. If FILE is a regular file, it is reread for each connection, so "
           "you can rotate the password without a restart."},
  {.name = "password-command", .kind = Kind::text, .value = "COMMAND",
   .in_file = true, .variable = "REDLOCK_PASSWORD_COMMAND",
   .example = "/usr/local/bin/redis-token", .field = "ClientOptions::credentials",
   .help = "shell command that prints a short-lived password. The output may also be JSON with the keys 'user', 'password' and 'expires'",
   .more = "The command is run for each node whose URL has no password, and again before each password expires."},
  {.name = "password-timeout", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_PASSWORD_TIMEOUT",
   .default_value = "8s", .field = "ClientOptions::credentials.timeout",
   .help = "timeout for the password command"},
  {.name = "password-refresh", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_PASSWORD_REFRESH",
   .default_value = "1m", .field = "ClientOptions::credentials.refresh",
   .help = "how often to rerun the password command if the password's expiry time is unknown"},
  {.name = "user", .kind = Kind::text, .value = "NAME", .default_text = "from the URL",
   .help = "authenticate as this user, ignoring credentials in the URLs",
   .more = "This option lets an administrator connect as a different user without editing the node list. Supply the password with "
           "--password-file, --password-command or REDLOCK_PASSWORD."},
  {.name = "tls-ca", .kind = Kind::path, .value = "FILE",
   .in_file = true, .variable = "REDLOCK_TLS_CA",
   .default_text = "system CAs", .example = "/etc/redlock/ca.pem", .field = "ClientOptions::tls.ca_file",
   .help = "CA certificate for verifying nodes, in PEM format",
   .more = "Changes to the --tls-ca, --tls-cert and --tls-key files take effect on the next connection."},
  {.name = "tls-cert", .kind = Kind::path, .value = "FILE",
   .in_file = true, .variable = "REDLOCK_TLS_CERT",
   .example = "/etc/redlock/client.pem", .field = "ClientOptions::tls.certificate_file",
   .help = "client certificate chain for mutual TLS, in PEM format"},
  {.name = "tls-key", .kind = Kind::path, .value = "FILE",
   .in_file = true, .variable = "REDLOCK_TLS_KEY",
   .example = "/etc/redlock/client.key", .field = "ClientOptions::tls.key_file",
   .help = "unencrypted private key of the client certificate, in PEM format"},
  {.name = "tls-server-name", .kind = Kind::text, .value = "NAME",
   .in_file = true, .variable = "REDLOCK_TLS_SERVER_NAME",
   .default_text = "the URL's host", .example = "redis.internal", .field = "ClientOptions::tls.server_name",
   .help = "host name to expect in node certificates"},
  {.name = "tls-no-verify",
   .in_file = true, .default_value = "false", .field = "ClientOptions::tls.verify = false",
   .help = "skip certificate verification (unsafe). An attacker on the network could read the password and grant or "
           "steal any lock",
   .more = "redlock prints a warning whenever this option is used."},
  {.name = "prefix", .kind = Kind::text, .value = "P", .may_be_empty = true,
   .in_file = true, .default_value = "lock:", .field = "ClientOptions::prefix",
   .help = "text prepended to each lock name to form its key",
   .more = "Clients with different prefixes do not see each other's locks."},
  {.name = "ttl", .kind = Kind::duration, .value = "D", .commands = "run",
   .in_file = true, .variable = "REDLOCK_TTL",
   .default_value = "10s", .default_text = "10s, or --max-ttl if that is shorter", .field = "AcquireOptions::ttl",
   .help = "time until the lock expires unless it is extended. 'redlock run' extends it automatically",
   .more = "If the holder crashes, the lock becomes free after this time. The minimum is 100ms. With a single Sentinel "
           "node, the default is 30s, so that the lease survives a planned failover."},
  {.name = "ttl", .kind = Kind::duration, .value = "D", .commands = "acquire",
   .help = "time until the lock expires, which must cover the work. Required, unless the environment or the "
           "configuration file sets it"},
  {.name = "ttl", .kind = Kind::duration, .value = "D", .commands = "extend",
   .default_text = "--max-ttl",
   .help = "time from now until the lock expires"},
  {.name = "ttl", .kind = Kind::duration, .value = "D", .commands = "doctor",
   .default_text = "the default of 'redlock run'",
   .help = "the TTL that your clients use, for the forecast of whether their leases survive a restart or failover"},
  {.name = "max-ttl", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_MAX_TTL", .default_value = "30s", .field = "ClientOptions::max_ttl",
   .help = "longest TTL that a client may request; must be the same on all clients",
   .more = "redlock rejects a --ttl that exceeds this limit. The agent rejects such a TTL too, and any lock without a "
           "TTL. A node that may have lost data is quarantined for this long."},
  {.name = "deployment", .kind = Kind::text, .value = "NAME",
   .in_file = true, .variable = "REDLOCK_DEPLOYMENT", .default_value = "default",
   .field = "ClientOptions::guard.deployment",
   .help = "name of the group of clients and nodes that share the same locks; must be the same on all clients"},
  {.name = "guard-grace", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_GUARD_GRACE", .default_value = "12s", .field = "ClientOptions::guard.grace",
   .help = "extra quarantine time after a restart or failover, for nodes that have or once had replicas. Keep the "
           "default, or use at least 8s",
   .more = "This extra time covers the period during which a former master may still accept writes after a failover."},
  {.name = "no-guard",
   .in_file = true, .default_value = "false", .field = "ClientOptions::guard.enabled = false",
   .help = "let nodes grant locks even if they may have lost data (unsafe). Two clients could then hold the same lock"},
  {.name = "no-line",
   .in_file = true, .variable = "REDLOCK_NO_LINE",
   .default_value = "false", .field = "ClientOptions::waiting_line = false",
   .help = "poll for the lock instead of joining the wait queue",
   .more = "By default, waiting clients join a queue, and a released lock passes directly to the first waiter."},
  {.name = "connect-timeout", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_CONNECT_TIMEOUT",
   .default_value = "1s", .field = "ClientOptions::connect_timeout",
   .help = "timeout for connecting to a node, including the handshake",
   .more = "After a timeout, later attempts get more time, and acquiring or extending a lock waits for them."},
  {.name = "node-timeout", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_NODE_TIMEOUT",
   .default_value = "50ms", .field = "ClientOptions::min_node_timeout",
   .help = "lower bound of the adaptive timeout for a node's reply",
   .more = "A node that times out is skipped only if a majority has replied. Otherwise, the client keeps waiting: for "
           "up to three quarters of the TTL (at most 22.5s) to acquire a lock, and until the lease expires to extend it."},
  {.name = "color", .kind = Kind::choice, .value = "WHEN", .choices = "auto always never",
   .in_file = true, .variable = "REDLOCK_COLOR", .default_value = "auto",
   .help = "when to use color: always, never or auto. With auto, color is used on a terminal unless NO_COLOR is set"},
  {.name = "log-format", .kind = Kind::choice, .value = "FORMAT", .choices = "text json",
   .in_file = true, .variable = "REDLOCK_LOG_FORMAT", .default_value = "text",
   .help = "log format: text or json (one object per line)",
   .more = "With -vv, redlock logs a line each time a lock is acquired, refused, released or lost."},
  {.name = "config", .kind = Kind::path, .value = "FILE", .variable = "REDLOCK_CONFIG",
   .default_text = "~/.config/redlock/redlock.conf, otherwise /etc/redlock/redlock.conf",
   .help = "configuration file to read"},
  {.name = "json", .help = "print results and errors as one line of JSON",
   .more = "The JSON goes to standard output, and the message of an error also to standard error. Once 'redlock run' has "
           "started its command, errors go only to standard error. The JSON schema redlock.schema.json describes all fields."},
  {.name = "verbose", .letter = "v", .repeatable = true, .field = "ClientOptions::log",
   .help = "log to standard error; -vv logs every attempt"},
  {.name = "quiet", .letter = "q", .help = "print only errors and requested output"},
  {.name = "version", .help = "print the version"},
  {.name = "help", .letter = "h", .help = "show help"},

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

// Returns nullptr if there is no option of that name.
constexpr const Option* find_option(std::string_view name) {
  for (const Option& option : kOptions)
    if (option.name == name) return &option;
  return nullptr;
}

void there_is_no_such_option();  // never defined, so that a call at compile time is an error

// Names an option in the source code. A name that is not in the table does not compile.
class OptionName {
 public:
  consteval OptionName(const char* name) : option_(find_option(name)) {
    if (option_ == nullptr) there_is_no_such_option();
  }
  constexpr OptionName(const Option& option) : option_(&option) {}
  constexpr const Option& operator*() const { return *option_; }
  constexpr const Option* operator->() const { return option_; }

 private:
  const Option* option_;
};

}  // namespace redlock::cli
