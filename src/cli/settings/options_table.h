// Every option of the program, with its properties and texts. To add an option, add an entry here and the
// code that uses its value; nothing else lists options. The parser, `--help`, the shell completions, the
// settings file and the environment read this table. `redlock_pages` writes it into docs/man/redlock.1,
// docs/redlock.conf and docs/reference/settings.md, and the test cli_pages fails when one of them is out of date.
#pragma once

#include <array>
#include <string_view>

#include "cli/settings/option.h"

namespace redlock::cli {

// Formatted by hand, so that an entry stays a few lines.
// clang-format off
inline constexpr auto kOptions = std::to_array<Option>({
  {.name = "nodes", .kind = Kind::nodes, .value = "URL,URL,...",
   .in_file = true, .variable = "REDLOCK_NODES",
   .example = "redis://10.0.0.1:6379,redis://10.0.0.2:6379,redis://10.0.0.3:6379",
   .field = "ClientOptions::nodes",
   .help = "the independent masters, or a database; every client must name the same ones"
           "\n  redis://[user[:password]@]host[:port][/db]"
           "\n  rediss://...                             with TLS"
           "\n  unix:///path[?db=n]"
           "\n  redis+sentinel://host,host,.../master    by Sentinels"
           "\n  postgresql://[user@]host/database        or mariadb://"
           "\n  sqlite:/path/to/file                     one machine",
   .more = "If every node is given by its host and port alone, redis:// can be left out. "
           "A redis+sentinel:// URL is one node. It takes user, password, ports and /db like the others, and "
           "?sentinel_password=p for the Sentinels; rediss+sentinel:// uses TLS for them as well. "
           "A database keeps the locks in a table."},
  {.name = "password-file", .kind = Kind::path, .value = "FILE",
   .in_file = true, .variable = "REDLOCK_PASSWORD_FILE", .bad_variable_warns = true,
   .example = "/etc/redlock/password", .field = "ClientOptions::password_file",
   .help = "the first line is the password for URLs without one; REDLOCK_PASSWORD holds the password itself",
   .more = "A regular file is read again for each connection, so the password can change while redlock "
           "runs."},
  {.name = "password-command", .kind = Kind::text, .value = "COMMAND",
   .in_file = true, .variable = "REDLOCK_PASSWORD_COMMAND",
   .example = "/usr/local/bin/redis-token", .field = "ClientOptions::credentials",
   .help = "a shell command that prints a password that expires, or JSON with user, password and expires",
   .more = "It runs for each node whose URL has no password, and again before the password expires."},
  {.name = "password-timeout", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_PASSWORD_TIMEOUT",
   .default_value = "8s", .field = "ClientOptions::credentials.timeout",
   .help = "how long the password command may take"},
  {.name = "password-refresh", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_PASSWORD_REFRESH",
   .default_value = "1m", .field = "ClientOptions::credentials.refresh",
   .help = "how often the password command runs if it is unknown when the password expires"},
  {.name = "user", .kind = Kind::text, .value = "NAME", .default_text = "that of each URL",
   .help = "log in to all nodes as this user, whatever user and password their URLs have",
   .more = "Give its password by --password-file, --password-command or REDLOCK_PASSWORD. So a user who may search for "
           "locks needs no list of nodes of its own."},
  {.name = "tls-ca", .kind = Kind::path, .value = "FILE",
   .in_file = true, .variable = "REDLOCK_TLS_CA",
   .default_text = "the system's", .example = "/etc/redlock/ca.pem", .field = "ClientOptions::tls.ca_file",
   .help = "the authority that signed the certificates of rediss:// nodes, in PEM",
   .more = "redlock reads the files of --tls-ca, --tls-cert and --tls-key again when they have changed and "
           "it connects to a node anew."},
  {.name = "tls-cert", .kind = Kind::path, .value = "FILE",
   .in_file = true, .variable = "REDLOCK_TLS_CERT",
   .example = "/etc/redlock/client.pem", .field = "ClientOptions::tls.certificate_file",
   .help = "the client's certificate with its chain, in PEM, for nodes that ask for one"},
  {.name = "tls-key", .kind = Kind::path, .value = "FILE",
   .in_file = true, .variable = "REDLOCK_TLS_KEY",
   .example = "/etc/redlock/client.key", .field = "ClientOptions::tls.key_file",
   .help = "the key of that certificate, in PEM, without a passphrase"},
  {.name = "tls-server-name", .kind = Kind::text, .value = "NAME",
   .in_file = true, .variable = "REDLOCK_TLS_SERVER_NAME",
   .default_text = "the URL's host", .example = "redis.internal", .field = "ClientOptions::tls.server_name",
   .help = "the name that the nodes' certificates must have"},
  {.name = "tls-no-verify",
   .in_file = true, .default_value = "false", .field = "ClientOptions::tls.verify = false",
   .help = "trust any certificate. Anybody between the client and a node can read the password, and give or "
           "take any lock",
   .more = "redlock prints a warning each time."},
  {.name = "prefix", .kind = Kind::text, .value = "P",
   .in_file = true, .default_value = "lock:", .field = "ClientOptions::prefix",
   .help = "put before every lock's name to make its key in Redis",
   .more = "Clients with different prefixes do not see each other's locks."},
  {.name = "ttl", .kind = Kind::duration, .value = "D", .commands = "run acquire extend",
   .in_file = true, .variable = "REDLOCK_TTL", .bad_variable_warns = true,
   .default_value = "10s", .default_text = "10s, or --max-ttl if that is shorter", .field = "AcquireOptions::ttl",
   .help = "how long the lock lives unless it is extended; run extends it while CMD runs",
   .more = "After a crash of its holder the lock is free when this time is over. For run, 100ms is the "
           "least."},
  {.name = "max-ttl", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_MAX_TTL", .default_value = "30s", .field = "ClientOptions::max_ttl",
   .help = "the longest ttl that any client may use; the same for all clients of the nodes",
   .more = "redlock refuses a longer --ttl."},
  {.name = "deployment", .kind = Kind::text, .value = "NAME",
   .in_file = true, .variable = "REDLOCK_DEPLOYMENT", .default_value = "default",
   .field = "ClientOptions::guard.deployment",
   .help = "the name of this set of nodes; the same for all clients of the nodes"},
  {.name = "guard-grace", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_GUARD_GRACE", .default_value = "12s", .field = "ClientOptions::guard.grace",
   .help = "how much longer a node settles that has or had replicas: at least its min-replicas-max-lag and "
           "2s",
   .more = "For so long a former master may go on beside the promoted one."},
  {.name = "no-guard",
   .in_file = true, .default_value = "false", .field = "ClientOptions::guard.enabled = false",
   .help = "count the votes of nodes that may have forgotten a lock. Two clients can then hold one lock"},
  {.name = "no-line",
   .in_file = true, .variable = "REDLOCK_NO_LINE", .bad_variable_warns = true,
   .default_value = "false", .field = "ClientOptions::waiting_line = false",
   .help = "poll for the lock instead of waiting in the nodes' wait queues",
   .more = "With the queues, a release hands the lock to the first client that waits."},
  {.name = "connect-timeout", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_CONNECT_TIMEOUT", .bad_variable_warns = true,
   .default_value = "1s", .field = "ClientOptions::connect_timeout",
   .help = "the longest that a connection to a node may take, with its handshake"},
  {.name = "node-timeout", .kind = Kind::duration, .value = "D",
   .in_file = true, .variable = "REDLOCK_NODE_TIMEOUT", .bad_variable_warns = true,
   .default_value = "50ms", .field = "ClientOptions::min_node_timeout",
   .help = "the least time that a node has to answer",
   .more = "A node that is known to be slow gets more, and never more than a quarter of the ttl."},
  {.name = "color", .other_name = "colour", .kind = Kind::choice, .value = "WHEN", .choices = "auto always never",
   .in_file = true, .variable = "REDLOCK_COLOR", .bad_variable_warns = true, .default_value = "auto",
   .help = "use colors: always, never, or auto, which is on a terminal unless NO_COLOR is set"},
  {.name = "log-format", .kind = Kind::choice, .value = "FORMAT", .choices = "text json",
   .in_file = true, .variable = "REDLOCK_LOG_FORMAT", .bad_variable_warns = true, .default_value = "text",
   .help = "how log lines are written: text, or json with one object on each line",
   .more = "With -vv, the log has a line for each lock that is acquired, refused, released or lost."},
  {.name = "config", .kind = Kind::path, .value = "FILE", .variable = "REDLOCK_CONFIG",
   .default_text = "~/.config/redlock/redlock.conf or else /etc/redlock/redlock.conf",
   .help = "read settings from this file and from no other"},
  {.name = "json", .help = "print results and errors as one line of JSON"},
  {.name = "verbose", .letter = "v", .repeatable = true, .field = "ClientOptions::log",
   .help = "log to standard error; -vv logs every attempt"},
  {.name = "quiet", .letter = "q", .help = "print only errors and what was asked for"},
  {.name = "version", .help = "print the version"},
  {.name = "help", .letter = "h", .help = "print help, also about a command"},

  {.name = "wait", .kind = Kind::duration, .value = "D", .commands = "run acquire probe",
   .default_text = "until interrupted; probe does not wait", .field = "AcquireOptions::wait",
   .help = "the longest time to wait for the lock, or for the node's vote"},
  {.name = "try", .commands = "run acquire", .field = "AcquireOptions::wait = 0",
   .help = "don't wait while somebody else holds the lock",
   .more = "If several clients try a free lock at the same moment, one of them gets it."},
  {.name = "wait-settling", .commands = "run acquire",
   .help = "like --try, but first wait for nodes that are settling after a restart or failover",
   .more = "Use it for scheduled jobs, since a node starts settling only when a client connects. It waits for at most "
           "twice the sum of --max-ttl and --guard-grace."},
  {.name = "shared", .commands = "run acquire",
   .help = "acquire the lock as a reader: others with --shared may hold it, too, but nobody without",
   .more = "Readers and others wait in one queue, in order of arrival."},
  {.name = "permits", .kind = Kind::permits, .value = "N", .commands = "run acquire", .default_text = "nobody else may hold it",
   .help = "let up to N clients hold the lock at the same time, on all hosts together",
   .more = "N is a number from 1 to 999, and should be the same for all of them. While it is not, a client "
           "gets the lock only if fewer than its own N hold it."},
  {.name = "fence", .commands = "run acquire", .field = "AcquireOptions::fencing",
   .help = "get a fencing token too: a number larger than that of any earlier holder. run puts it into "
           "REDLOCK_FENCE, acquire prints it behind the token",
   .more = "The protected resource compares the numbers and refuses the smaller one. With --json, acquire "
           "prints it as fencing_token."},
  {.name = "note", .kind = Kind::text, .value = "TEXT", .commands = "run acquire",
   .default_text = "none", .field = "AcquireOptions::note",
   .help = "what the lock is held for; 'redlock inspect' and 'redlock list' show it to others",
   .more = "They also show the host, the process and the name of CMD, without its arguments. All this is stored "
           "on the nodes, so a note must not contain a secret."},
  {.name = "max-hold", .kind = Kind::duration, .value = "D", .commands = "run",
   .default_text = "no limit", .field = "AcquireOptions::max_hold",
   .help = "end CMD in time, so that it holds the lock for at most D"},
  {.name = "at-least", .kind = Kind::duration, .value = "D", .commands = "run",
   .default_value = "0s", .field = "AcquireOptions::min_hold",
   .help = "keep the lock for at least D, however early CMD ends, so that a host whose clock is behind "
           "finds it taken",
   .more = "Up to --max-ttl the nodes keep the lock by themselves; for a longer time redlock stays and "
           "holds it. If CMD cannot be started, redlock frees the lock at once, for another host."},
  {.name = "grace", .kind = Kind::duration, .value = "D", .commands = "run", .default_text = "a tenth of the ttl",
   .help = "the time between SIGTERM and SIGKILL for CMD when the lock is lost"},
  {.name = "conflict-exit-code", .kind = Kind::exit_code, .value = "N", .commands = "run", .default_value = "75",
   .help = "the exit code while somebody else holds the lock; with 0, redlock prints no message either",
   .more = "N is a number from 0 to 255. With --json the result is printed also for 0."},
  {.name = "no-release", .commands = "run",
   .help = "leave the lock to expire when CMD has ended, one ttl later"},
  {.name = "background", .commands = "run",
   .help = "keep the lock until all processes that CMD started have ended, also those in the background",
   .more = "Without it redlock releases the lock when CMD itself ends, and prints a note if other "
           "processes go on."},
  {.name = "metrics-file", .kind = Kind::path, .value = "FILE", .commands = "run",
   .help = "write the result, the times and the number of refused runs to FILE, for the textfile collector of "
           "node_exporter",
   .more = "FILE must end in .prom. It is replaced as a whole. Several jobs may share it, but a file for each job "
           "is simpler: to forget a job, delete its file."},
  {.name = "held", .commands = "inspect",
   .help = "answer by the exit code alone: 0 if every NAME is held, 1 if one is not, 69 if too few nodes answer to tell",
   .more = "The answer may be out of date at once. To do something only if a lock is free, use run --try."},
  {.name = "now", .commands = "break",
   .help = "don't wait until the holder must know. Only for a holder that is known to be dead: one that is "
           "alive goes on as if it had the lock, and sets its keys again"},
  {.name = "old-is-off", .commands = "replace",
   .help = "OLD does not answer, and is switched off for good. If it went on to vote, two clients could hold one lock"},
  {.name = "watch", .kind = Kind::duration, .value = "D", .commands = "status", .value_is_optional = true,
   .default_text = "2s",
   .help = "show it again every D, until interrupted",
   .more = "On a terminal each picture replaces the last one, and the last line says how many lines have "
           "no room. Elsewhere each is a block of its own, or a line with --json."},
  {.name = "listen", .kind = Kind::text, .value = "ADDRESS:PORT", .commands = "exporter agent", .repeatable = true,
   .default_text = "127.0.0.1:19637, and 127.0.0.1:6380 for the agent",
   .help = "serve the metrics, or the clients of the agent, at this IP address and port",
   .more = "For all addresses of the machine, write 0.0.0.0. An IPv6 address needs brackets. The agent also takes "
           "unix:PATH, and several addresses. With ?errors=unavailable behind one, errors there begin with UNAVAILABLE, "
           "as phpredis needs it. For metrics, anybody who reaches the port can read the names of nodes and kinds "
           "of locks."},
  {.name = "client-password-file", .kind = Kind::path, .value = "FILE", .commands = "agent",
   .help = "the first line is the password that clients of the agent must give",
   .more = "It is needed for addresses that other machines reach."},
  {.name = "keys", .kind = Kind::text, .value = "PATTERN", .commands = "agent", .repeatable = true, .default_text = "all keys",
   .help = "refuse keys that do not match this glob pattern, such as 'lock:*'; may be repeated",
   .more = "An application that sends its cache or counters to the agent then gets errors instead of wrong results."},
  {.name = "for", .kind = Kind::duration, .value = "D", .commands = "bench", .default_value = "2s",
   .help = "how long to measure with each number of callers"},
  {.name = "in-use", .commands = "bench",
   .help = "measure although locks are held; their clients have to wait longer for the nodes meanwhile"},
  {.name = "also", .kind = Kind::nodes, .value = "URL", .commands = "agent", .variable = "REDLOCK_ALSO",
   .help = "take each lock on this Redis server, too, as long as some clients still use it instead of the agent",
   .more = "It is the server that all clients used before. If it does not answer, the agent gives no locks. "
           "A Redis Cluster is not supported."},
  {.name = "strict-ttl", .commands = "agent",
   .help = "refuse locks that are to last longer than --max-ttl, or have no end",
   .more = "Without it such locks are stored with their full lifetime. Agents must repair them on a node that has lost "
           "its data, before the next one does."},
  {.name = "long-locks", .commands = "agent",
   .help = "changes nothing: long locks are granted unless --strict-ttl is given"},
  {.name = "metrics", .kind = Kind::text, .value = "ADDRESS:PORT", .commands = "agent",
   .help = "serve the agent's metrics to Prometheus at this IP address and port"},
  {.name = "health", .kind = Kind::text, .value = "ADDRESS:PORT", .commands = "run probe exporter agent",
   .help = "answer health checks over HTTP at this IP address and port: /alive, /ready, and for run /leader",
   .more = "The status is 200 or 503, with one line of text. Anybody who reaches the port can read it, and so the "
           "names of the lock and of nodes. With this option, probe runs until a signal ends it."},
  {.name = "local", .commands = "probe", .field = "admin::ProbeOptions::local",
   .help = "NODE is a Redis server on this machine or in this pod; trust no other server that its name leads to",
   .more = "After a pod has restarted, DNS may still give its old address, where another server may run by now."},
  {.name = "single", .commands = "probe", .field = "admin::ProbeOptions::single",
   .help = "the deployment really has only one node, so mark it if it is new",
   .more = "A node that is marked as a deployment of one stops all clients that name more nodes."},
  {.name = "dev", .commands = "agent",
   .help = "keep the locks in a new file instead of the nodes, to try the agent or develop a program",
   .more = "It needs no Redis. The file is deleted at the end, and the locks with it."},
  {.name = "sort", .kind = Kind::choice, .value = "BY", .choices = "age left waiting name", .commands = "list top",
   .default_value = "age",
   .help = "which locks come first: the oldest (age), the next to expire (left), those for which most clients "
           "wait (waiting), or by name"},
  {.name = "older-than", .kind = Kind::duration, .value = "D", .commands = "list top",
   .help = "show only locks that have been held for at least D",
   .more = "Locks whose age is not known are left out."},
  {.name = "waited-for", .commands = "list top", .help = "show only locks for which somebody waits"},
  {.name = "every", .kind = Kind::duration, .value = "D", .commands = "top", .default_value = "2s",
   .help = "the time between two pictures"},
  {.name = "lock-user", .kind = Kind::text, .value = "NAME", .commands = "doctor",
   .default_text = "the user that doctor logs in as", .field = "admin::DoctorOptions::lock_user",
   .help = "check the rights of this Redis user"},
  {.name = "force", .commands = "init", .field = "admin::InitOptions::force",
   .help = "mark all nodes ready, whatever state they are in. You assert that no client acquired or extended a lock "
           "on any of them within the last --max-ttl",
   .more = "Holders keep extending their leases while nodes settle, so stop them first."},
  {.name = "force-node", .kind = Kind::text, .value = "NODE", .commands = "init", .repeatable = true,
   .field = "admin::InitOptions::force_nodes",
   .help = "the same for one node, by its URL or by its name in tables; may be repeated. The others stay "
           "as they are"},
  {.name = "reconfigure", .commands = "init", .field = "admin::InitOptions::reconfigure",
   .help = "write a new number of nodes, --max-ttl or --deployment to all nodes. Ends every lock",
   .more = "The nodes settle then, by the longer one of the old and the new --max-ttl. So they refuse "
           "clients with the old settings before they serve those with the new ones."},
  {.name = "old-is-off", .commands = "init",
   .help = "with --reconfigure: confirm that the nodes which the new settings leave out are shut down for good",
   .more = "This is required if they are a majority of the old nodes."},
  {.name = "heal", .kind = Kind::text, .value = "NODE", .commands = "init", .repeatable = true,
   .help = "give one node the settings that most nodes have, if a client has marked it for others. The command "
           "first waits for that client's leases to expire. The node then settles, and the others stay as they are"},
  {.name = "print-sql", .commands = "init",
   .help = "print the statements that make the tables of databases, and do nothing else. Run them yourself if "
           "the user of the clients may not make tables"},
  {.name = "yes", .letter = "y", .commands = "init break",
   .help = "don't ask; needed where there is no terminal",
   .more = "Without it, redlock asks before it breaks a lock, and before --force, --force-node, --heal and "
           "--reconfigure."},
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
