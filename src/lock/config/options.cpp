// Checks the options of clients and calls. One error lists all faults, so that the user can correct them all
// at once.
#include "redlock/options.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <system_error>
#include <utility>

#include "lock/config/check.h"
#include "lock/config/database_parameters.h"
#include "lock/config/database_url.h"
#include "lock/config/password_file.h"
#include "lock/config/redis_parameters.h"
#include "lock/config/text/prefix.h"
#include "lock/config/text/url_parts.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/messages/request.h"
#include "lock/core/vote/validity.h"
#include "redlock/duration.h"
#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock {
namespace {

using options::SettingNames;
using std::chrono::milliseconds;
using Urls = std::vector<NodeUrl>;

// The upper limit of every duration, the same as in parse_duration(). It is so low that sums of durations
// cannot overflow.
constexpr milliseconds kMax = std::chrono::hours(10000);

std::optional<Error> as_error(const std::vector<std::string>& faults) {
  if (faults.empty()) return std::nullopt;
  std::string detail;
  for (const auto& fault : faults) (detail += detail.empty() ? "" : "; ") += fault;
  return Error{ErrorCode::invalid, std::move(detail), {}, {}};
}

void check_length(std::string_view what, milliseconds value, milliseconds least,
                  std::vector<std::string>& faults) {
  if (value < least)
    faults.push_back(std::string(what) + " is " + format_duration(value) + "; the minimum is " +
                     format_duration(least));
  if (value > kMax) faults.push_back(std::string(what) + " is longer than 10000h");
}

std::string endpoint(const NodeUrl::Endpoint& endpoint) {
  auto host = options::lower(endpoint.host);
  in6_addr address{};
  if (inet_pton(AF_INET6, host.c_str(), &address) == 1) {
    std::array<char, INET6_ADDRSTRLEN> text{};
    host = inet_ntop(AF_INET6, &address, text.data(), text.size());
  }
  return host + ":" + std::to_string(endpoint.port);
}

// Returns the addresses that the URL contains, each in one standard spelling and without user and database.
// Two URLs with a common address mean the same server. A URL with Sentinels has one address for each
// Sentinel. Databases of one server are the same node, since they fail together.
std::vector<std::string> endpoints(const NodeUrl& url) {
  if (url.transport == NodeUrl::Transport::sqlite) {
    std::error_code ignored;
    const auto file = std::filesystem::weakly_canonical(url.path, ignored);
    return {(file.empty() ? std::filesystem::path(url.path).lexically_normal() : file).string()};
  }
  if (url.is_database()) {
    if (!url.host.starts_with('/')) return {endpoint({url.host.empty() ? "localhost" : url.host, url.port})};
    return {std::filesystem::path(url.host).lexically_normal().string() + ":" + std::to_string(url.port)};
  }
  if (url.transport == NodeUrl::Transport::unix_socket)
    return {std::filesystem::path(url.path).lexically_normal().string()};
  if (url.transport == NodeUrl::Transport::tcp) return {endpoint({url.host, url.port})};
  std::vector<std::string> names;
  for (const auto& member : url.members)
    names.push_back("slot " + std::to_string(core::slot_of(url.tag)) + " of " + endpoint(member));
  for (const auto& sentinel : url.sentinels) names.push_back(url.master + "@" + endpoint(sentinel));
  return names;
}

// Each machine has an SQLite file of its own. If two machines counted their own files together with common nodes, both
// could have a majority.
void check_files(std::size_t files, std::size_t nodes, std::vector<std::string>& faults) {
  if (files > 0 && files < nodes)
    faults.emplace_back(
        "SQLite cannot be combined with other nodes, because each machine would use its own file; use SQLite "
        "alone or remove it from the node list");
}

// A server forgets the locks of its sessions when it restarts. With several nodes, a majority of them could each have
// forgotten a lock that its holder still counts on.
void check_session_locks(bool has_some, std::size_t nodes, std::vector<std::string>& faults) {
  if (has_some && nodes > 1)
    faults.emplace_back("lock=session supports only a single node; use lock=table for multiple nodes");
}

// Also checks that the certificate files exist, since libpq would silently ignore a missing one.
void check_parameters(const NodeUrl& url, const std::string& place, std::vector<std::string>& faults) {
  const auto parameters = options::read_parameters(url);
  if (!parameters) return faults.push_back(place + parameters.error());
  for (const auto& [name, value] : parameters->for_driver) {
    const bool is_file =
        name == "sslcert" || name == "sslcrl" || (name == "sslrootcert" && value != "system");
    if (!parameters->needs_tls || !is_file || value.empty()) continue;
    if (const auto fault = options::file_fault(value))
      faults.push_back(std::string(place).append(name) + ": " + *fault);
  }
}

Urls check_nodes(const ClientOptions& options, const SettingNames& name, std::vector<std::string>& faults) {
  if (options.nodes.empty()) faults.emplace_back("no nodes are configured; a typical deployment has 3 or 5");
  if (options.nodes.size() > static_cast<std::size_t>(core::kMaxNodes))
    faults.push_back("there are " + std::to_string(options.nodes.size()) + " nodes; the maximum is " +
                     std::to_string(core::kMaxNodes));
  Urls urls;
  std::size_t files = 0;
  bool session_locks = false;
  std::vector<std::vector<std::string>> seen;  // one entry per node; empty if its URL is invalid
  for (const auto& node : options.nodes) {
    const auto place = "node " + std::to_string(seen.size() + 1) + ": ";
    const auto url = parse_node_url(node);
    seen.emplace_back();
    if (!url) {
      faults.push_back(place + url.error());
      continue;
    }
    if (url->is_database())
      check_parameters(*url, place, faults);
    else if (const auto fault = options::tls_mismatch(*url, options.tls, name))
      faults.push_back(place + *fault);
    if (const auto fault = options::ambiguous_file(node, *url)) faults.push_back(place + *fault);
    if (url->transport == NodeUrl::Transport::sqlite) ++files;
    session_locks = session_locks || url->session_locks;
    // A database may know its user by other means, such as the name of the system's user.
    if (!url->is_database() && !url->user.empty() && !url->has_password && !options.password &&
        !options.password_file && !options.credentials)
      faults.push_back(
          place + url->label() +
          " has a user but no password; to log in without a password, put a colon after the user name, as "
          "in user:@host");
    auto names = endpoints(*url);
    const auto shared = [&names](const std::vector<std::string>& other) {
      return std::find_first_of(other.begin(), other.end(), names.begin(), names.end()) != other.end();
    };
    const char* const kind = url->transport == NodeUrl::Transport::cluster ? "slot" : "server";
    if (const auto duplicate = std::find_if(seen.begin(), seen.end(), shared); duplicate != seen.end())
      faults.push_back(place + url->label() + " is the same " + kind + " as node " +
                       std::to_string(duplicate - seen.begin() + 1) +
                       "; each vote must come from a different " + kind);
    seen.back() = std::move(names);
    urls.push_back(*url);
  }
  // The author of such a list may expect TLS for all nodes, so do not send the password in plain text.
  if (std::ranges::any_of(urls, &NodeUrl::tls) &&
      std::ranges::any_of(options.nodes, options::is_host_and_port))
    faults.emplace_back("missing redis:// or rediss://; the scheme cannot be omitted if other nodes use TLS");
  check_files(files, options.nodes.size(), faults);
  check_session_locks(session_locks, options.nodes.size(), faults);
  return urls;
}

// By default, libpq uses TLS only if the server offers it. With tls.ca_file, TLS is required, unless the
// URL sets a mode.
bool uses_tls(const NodeUrl& url, const TlsOptions& tls) {
  if (url.tls || url.transport != NodeUrl::Transport::postgresql) return url.tls;
  const auto parameters = options::read_parameters(url);
  return !tls.ca_file.empty() && parameters && !parameters->chooses_tls;
}

std::size_t nodes_with_tls(const Urls& urls, const TlsOptions& tls) {
  return static_cast<std::size_t>(
      std::ranges::count_if(urls, [&](const NodeUrl& url) { return uses_tls(url, tls); }));
}

void check_login(const ClientOptions& options, const SettingNames& name, std::vector<std::string>& faults) {
  if (options.user && !options.password && !options.password_file && !options.credentials)
    faults.emplace_back("a user is set without a password");
  if (options.password && options.password_file)
    faults.emplace_back("'password' and 'password_file' are both set; use only one");
  if (options.credentials) {
    if (options.password || options.password_file)
      faults.emplace_back("a credentials provider and a password are both set; use only one");
    check_length(name("credentials.timeout"), options.credentials.options().timeout, milliseconds{1}, faults);
    check_length(name("credentials.refresh"), options.credentials.options().refresh, milliseconds{250},
                 faults);
  }
  if (!options.password_file) return;
  if (const auto password = options::read_password_file(*options.password_file); !password)
    faults.push_back(name("password_file") + ": " + password.error());
}

void check_tls(const ClientOptions& options, const Urls& urls, const SettingNames& name,
               std::vector<std::string>& faults) {
  const TlsOptions& tls = options.tls;
  const bool is_set = !tls.ca_file.empty() || !tls.certificate_file.empty() || !tls.key_file.empty() ||
                      !tls.server_name.empty() || !tls.verify;
  // Whoever sets TLS options expects encrypted connections, so it is an error if no node uses TLS.
  if (is_set && nodes_with_tls(urls, options.tls) == 0 && !options.nodes.empty())
    faults.emplace_back(
        "TLS is configured but no node uses it; use rediss:// for Redis, or ?sslmode=verify-full for a "
        "database");
  if (tls.certificate_file.empty() != tls.key_file.empty())
    faults.push_back(tls.key_file.empty()
                         ? name("tls.certificate_file") + " is set but " + name("tls.key_file") + " is not"
                         : name("tls.key_file") + " is set but " + name("tls.certificate_file") + " is not");
  if (!tls.ca_file.empty() && !tls.verify)
    faults.emplace_back(name("tls.ca_file") + " is set and " + options::no_verify_text(name) +
                        "; use only one");
  const auto bad = [](char c) { return c <= ' ' || c > '~'; };
  if (tls.server_name.size() > 253 || std::any_of(tls.server_name.begin(), tls.server_name.end(), bad))
    faults.emplace_back(name("tls.server_name") + " is not a valid host name");
  const std::pair<std::string, const std::string&> files[] = {
      {name("tls.ca_file"), tls.ca_file},
      {name("tls.certificate_file"), tls.certificate_file},
      {name("tls.key_file"), tls.key_file}};
  for (const auto& [what, path] : files) {
    if (path.empty()) continue;
    if (auto fault = options::file_fault(path)) faults.push_back(what + ": " + *fault);
  }
}

void check_guard(const ClientOptions& options, const SettingNames& name, std::vector<std::string>& faults) {
  if (!core::Deployment::fits(options.guard.deployment))
    faults.push_back(name("guard.deployment") + " is \"" + printable(options.guard.deployment) +
                     "\"; it must be 1 to " + std::to_string(core::Deployment::kMaxChars) +
                     " letters, digits, dots, dashes or underscores");
  check_length(name("guard.grace"), options.guard.grace, milliseconds{0}, faults);
  if (options.prefix.starts_with(core::kOwnKeys))
    faults.push_back(name("prefix") + " begins with " + std::string(core::kOwnKeys) +
                     ", which is reserved for internal keys; choose a different prefix");
}

void check_slots(const ClientOptions& options, const Urls& urls, const SettingNames& name,
                 std::vector<std::string>& faults) {
  if (std::ranges::count(urls, NodeUrl::Transport::cluster, &NodeUrl::transport) == 0) return;
  if (!options.guard.enabled)
    faults.emplace_back(
        "the guard cannot be disabled for a cluster, because a lock lost in a failover or slot migration "
        "could then be granted twice");
  if (options.guard.grace < core::kMinSlotGrace)
    faults.push_back(name("guard.grace") + " is " + format_duration(options.guard.grace) +
                     "; a cluster requires at least " + format_duration(core::kMinSlotGrace) +
                     ", because a former master can keep voting for that long");
}

// Texts for people. The nodes store one for each lock, so they must not be long.
void check_text(const char* name, const ShortText& text, std::vector<std::string>& faults) {
  if (text.is_cut())
    faults.push_back(std::string(name) + " is too long; at most " + std::to_string(ShortText::kLongest) +
                     " bytes are allowed");
}

}  // namespace

Urls options::valid_urls(const std::vector<std::string>& nodes) {
  Urls urls;
  for (const std::string& node : nodes)
    if (auto url = parse_node_url(node)) urls.push_back(std::move(*url));
  return urls;
}

options::Checked options::check(const ClientOptions& options, const SettingNames& name) {
  std::vector<std::string> faults;
  Urls urls = check_nodes(options, name, faults);
  const bool has_bad_nodes = !faults.empty();
  check_login(options, name, faults);
  check_tls(options, urls, name, faults);
  check_guard(options, name, faults);
  check_slots(options, urls, name, faults);
  check_length(name("max_ttl"), options.max_ttl, milliseconds{1}, faults);
  check_length(name("connect_timeout"), options.connect_timeout, milliseconds{1}, faults);
  check_length(name("min_node_timeout"), options.min_node_timeout, milliseconds{1}, faults);
  if (options.max_waiters_per_name == 0) faults.emplace_back("max_waiters_per_name is 0; the minimum is 1");
  if (options.max_pending_calls == 0) faults.emplace_back("max_pending_calls is 0; the minimum is 1");
  return {as_error(faults), has_bad_nodes, std::move(urls)};
}

std::optional<Error> validate(const ClientOptions& options) {
  return options::check(options).error;
}

std::optional<Error> validate(const AcquireOptions& options, const ClientOptions& client) {
  std::vector<std::string> faults;
  // The shortest ttl, in whole milliseconds. With a shorter one, no validity is left after the drift and the
  // time that is reserved to signal a loss.
  constexpr milliseconds kMinTtl{5};
  static_assert(core::drift(kMinTtl) + core::kSignalMargin < kMinTtl);
  static_assert(core::drift(kMinTtl - milliseconds{1}) + core::kSignalMargin >= kMinTtl - milliseconds{1});
  check_length("ttl", options.ttl, kMinTtl, faults);
  const bool ttl_is_sane = faults.empty();
  if (options.ttl > client.max_ttl)
    faults.push_back("ttl is " + format_duration(options.ttl) + "; " + options::setting_name("max_ttl") +
                     " is " + format_duration(client.max_ttl));
  if (options.wait) check_length("wait", *options.wait, milliseconds{0}, faults);
  if (options.min_validity < milliseconds{0})
    faults.emplace_back("min_validity is negative; use 0 to accept any lease that is still valid");
  if (ttl_is_sane && options.min_validity > milliseconds{0}) {
    // Compare in milliseconds, since a large min_validity would overflow in microseconds. min_validity is a
    // whole number of milliseconds, so rounding the limit up does not change the result.
    const auto longest =
        std::chrono::ceil<milliseconds>(core::Micros{options.ttl} - core::drift(options.ttl));
    if (options.min_validity >= longest)
      faults.push_back("min_validity is " + format_duration(options.min_validity) +
                       ", but a lease with a ttl of " + format_duration(options.ttl) +
                       " is valid for less than " + format_duration(longest));
  }
  if (options.max_hold) {
    check_length("max_hold", *options.max_hold, kMinTtl, faults);
    if (*options.max_hold >= kMinTtl && *options.max_hold <= options.min_validity)
      faults.push_back("max_hold is " + format_duration(*options.max_hold) +
                       "; it must be longer than min_validity (" + format_duration(options.min_validity) +
                       ")");
  }
  if (options.min_hold < milliseconds{0})
    faults.emplace_back("min_hold is negative; use 0 for no minimum hold time");
  // If a lock is released before min_hold is over, the nodes keep its key until then. A node that restarted
  // and forgot the key votes again after max_ttl. So min_hold must not be longer than max_ttl.
  if (options.min_hold > client.max_ttl)
    faults.push_back("min_hold is " + format_duration(options.min_hold) + "; it must not exceed " +
                     options::setting_name("max_ttl") + ", which is " + format_duration(client.max_ttl) +
                     ". To hold the lock for longer, delay the call to release()");
  if (options.max_hold && options.min_hold > std::max(*options.max_hold, milliseconds{0}))
    faults.push_back("min_hold is " + format_duration(options.min_hold) +
                     "; it must not exceed max_hold, which is " + format_duration(*options.max_hold));
  check_text("note", options.note, faults);
  check_text("value", options.value, faults);
  check_text("request_id", options.request_id, faults);
  return as_error(faults);
}

std::vector<std::string> warnings(const ClientOptions& options) {
  std::vector<std::string> lines;
  if (auto line = options::prefix_warning(options.prefix)) lines.push_back(std::move(*line));
  const auto n = options.nodes.size();
  const Urls urls = options::valid_urls(options.nodes);
  // A single database is usual: the work under the lock needs it anyway, and it keeps what it has confirmed.
  if (n == 1 && std::ranges::none_of(urls, &NodeUrl::is_database))
    lines.emplace_back(
        "a single node has no redundancy: locks are unavailable while the node is down, and may disappear if "
        "the node loses data");
  if (n == 2)
    lines.emplace_back(
        "2 nodes are less available than a single node, because both must be up to grant a lock; use 3 "
        "nodes");
  if (n > 2 && n % 2 == 0)
    lines.push_back(std::to_string(n) + " nodes tolerate no more failures than " + std::to_string(n - 1) +
                    " nodes; use an odd number");
  const auto with_tls = nodes_with_tls(urls, options.tls);
  if (with_tls > 0 && with_tls < n)
    lines.push_back(std::to_string(n - with_tls) + " of " + std::to_string(n) +
                    " nodes will be accessed without TLS; an eavesdropper could read every lock token");
  if (with_tls > 0 && !options.tls.verify)
    lines.emplace_back(options::no_verify_text(options::setting_name, " is off") +
                       ": an attacker on the network could impersonate a node and read the password");
  return lines;
}

}  // namespace redlock
