#include "lock/net/configure.h"

#include <openssl/crypto.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/config/check.h"
#include "lock/config/node_mode.h"
#include "lock/config/node_parameters.h"
#include "lock/config/node_url_list.h"
#include "lock/core/base/failure.h"
#include "lock/core/messages/holder_note.h"
#include "lock/net/link/node_link.h"
#include "lock/net/socket/tls_context.h"
#include "lock/os/descriptors.h"
#include "lock/os/process.h"
#include "lock/redis/hiredis_reader.h"
#include "redlock/node_url.h"

namespace redlock::net {
namespace {

std::function<void(LogLevel, std::string_view)> guarded(
    const std::function<void(LogLevel, std::string_view)>& log, LogLevel least) {
  if (!log) return {};
  return [log, least](LogLevel level, std::string_view line) {
    if (level < least) return;
    try {
      log(level, line);
    } catch (...) {
      // Ignore the exception. It cannot pass through libuv, which is written in C. It would end the process,
      // and with it all leases.
    }
  };
}

// When a process exits, OpenSSL by default frees its memory before some static objects are destroyed. A lock
// manager in such an object still needs TLS. So this function tells OpenSSL not to free its
// memory. If the program has used OpenSSL before, the call has no effect.
void keep_openssl_to_the_end() {
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
}

// If the URL has no password, takes the login from the options. A password without a user name is for the
// server's default user. So if the URL has only a password, the user name of the options is not added.
void fill_in_login(NodeUrl& url, const ClientOptions& options) {
  if (url.has_password) return;
  if (url.user.empty() && options.user) url.user = *options.user;
  if (options.password) {
    url.password = *options.password;
    url.has_password = true;
  }
}

// Reads the certificate files before anything connects. An invalid file is then reported as an error of the
// options, not of the nodes.
std::optional<Error> tls_error(const ClientOptions& options, const std::vector<NodeUrl>& nodes) {
  const bool wanted = std::any_of(nodes.begin(), nodes.end(), [](const NodeUrl& url) { return url.tls; });
  if (!wanted) return std::nullopt;
  if (const auto context = TlsContext(options.tls).current(); !context)
    return core::error(ErrorCode::invalid, context.error());
  return std::nullopt;
}

// Returns the host, program and process id that holder notes show. They are those of this process, unless the
// options name another one on whose behalf the client works.
std::string identity_of(const HolderIdentity& holder, const std::string& host) {
  return core::holder_identity(holder.host.empty() ? host : holder.host,
                               holder.program.empty() ? os::program_name() : holder.program,
                               holder.process_id == 0 ? os::process_id() : holder.process_id);
}

void add_advice(const ClientOptions& options, Configuration& made) {
  const std::vector<NodeUrl> nodes = options::with_login_hints(made.host.nodes, options);
  made.host.unmark_commands = options::unmark_commands(nodes);
  made.client.conversion_advice = options::conversion_advice(nodes);
  made.client.first_contact_advice = options::first_contact_advice(nodes);
}

}  // namespace

// OpenSSL 4 frees nothing at exit, and Windows ends the other threads before it unloads a DLL.
bool call_before_openssl_ends([[maybe_unused]] void (*stop)()) {
#if OPENSSL_VERSION_MAJOR < 4 && !defined(OPENSSL_SYS_WINDOWS)
  return OPENSSL_atexit(stop) == 1;
#else
  return false;
#endif
}

expected<Configuration, Error> configure(const ClientOptions& options, bool administers) {
  keep_openssl_to_the_end();
  ClientOptions checked = options;
  checked.guard.enabled = options.guard.enabled || administers;
  auto result = options::check(checked);
  if (result.error) return unexpected<Error>(std::move(*result.error));
  Configuration made;
  for (NodeUrl& url : result.urls) {
    if (auto problem = url.is_database() ? missing_component(url) : redis::hiredis_mismatch())
      return core::failure(ErrorCode::invalid, std::move(*problem));
    fill_in_login(url, options);
    made.client.session_locks = url.session_locks;  // such a database is always the only node
    made.client.without_replica_proof.set(core::node_at(static_cast<int>(made.host.nodes.size())),
                                          !options::wants_replica_proof(url));
    made.client.node_labels.push_back(url.label());
    made.host.nodes.push_back(std::move(url));
  }
  if (auto error = tls_error(options, made.host.nodes)) return unexpected<Error>(std::move(*error));
  made.host.tls_options = options.tls;
  made.host.password_file = options.password_file.value_or("");
  made.host.credentials = options.credentials;
  made.host.connect_timeout = options.connect_timeout;
  for (const NodeUrl& url : made.host.nodes)
    made.host.connect_timeout = std::max(made.host.connect_timeout, options::connect_timeout_of(url));
  made.host.min_node_timeout = options.min_node_timeout;
  made.host.log = guarded(options.log, options.log_level);
  made.client.machine = os::machine_name();
  if (options.nodes.size() == 1) made.client.guessed_server = options::guessed_server(options.nodes.front());
  made.client.prefix = options.prefix;
  made.client.max_ttl = options.max_ttl;
  // The guard detects nodes that may have forgotten locks. Session locks need none: they end with their
  // connection, so the client knows when they are lost.
  const options::Mode mode = options::mode_of(made.host.nodes.front());
  const bool guarded = options.guard.enabled && mode == options::Mode::standard && !made.client.session_locks;
  made.client.development = mode == options::Mode::development && !made.client.session_locks;
  made.host.guarded = guarded || made.client.development;
  made.host.administers = administers;
  add_advice(options, made);
  if (mode == options::Mode::standard) made.host.deployment = options.guard.deployment;
  made.client.guard.on = guarded;
  made.client.guard.settings.deployment = core::Deployment(options.guard.deployment);
  made.client.guard.grace = options.guard.grace;
  made.client.max_waiters_per_name = options.max_waiters_per_name;
  made.client.waiting_line = options.waiting_line;
  made.client.cohorts = !options.strict_order;
  made.client.max_pending_calls = options.max_pending_calls;
  made.client.log = made.host.log;
  made.client.report_outage = [](std::string_view line) {
    os::print_in_background("redlock: " + std::string(line) + '\n');
  };
  // Errors are the level that the CLI and the agent show by default.
  if (made.host.log) {
    made.host.report_danger = std::bind_front(made.host.log, LogLevel::error);
  } else if (!administers) {
    made.host.report_danger = made.client.report_outage;
  }
  made.host.looks_for_marks = mode == options::Mode::unguarded && made.host.report_danger;
  if (!made.host.log && !administers)
    for (const std::string& line : options::pasted_text_warnings(options.prefix, made.host.nodes))
      made.host.report_danger(line);
  made.client.log_level = options.log_level;
  made.client.observer = options.observer;
  if (!made.client.session_locks) made.client.holder = identity_of(options.holder, made.client.machine);
  // A client that works for another program, as in `redlock run`, has few locks, and people may ask at once
  // who holds them. So it stores the holder's note with the grant, and not only with the first extension.
  if (!options.holder.program.empty()) made.client.early_notes = 16;
  made.drain_limit =
      std::min({2 * options.min_node_timeout, core::Millis{options.max_ttl / 4}, core::Millis{1000}});
  return made;
}

}  // namespace redlock::net
