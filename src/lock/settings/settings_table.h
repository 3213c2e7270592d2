// The options that the library shares with the CLI, whose table (cli/settings/options_table.h) begins with
// them.
#pragma once

#include <array>

#include "lock/settings/option.h"

namespace redlock::settings {

// clang-format off
inline constexpr auto kSettings = std::to_array<Option>({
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
});
// clang-format on
using SettingName = NameIn<kSettings>;

}  // namespace redlock::settings
