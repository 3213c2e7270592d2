// Checks the options of clients and calls. One error lists all errors, so that the user can correct them all
// at once.
#include "redlock/options.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "lock/config/check.h"
#include "lock/config/database_urls.h"
#include "lock/config/list_pieces.h"
#include "lock/config/node_mode.h"
#include "lock/config/node_parameters.h"
#include "lock/config/node_url_list.h"
#include "lock/config/password_file.h"
#include "lock/config/text/prefix.h"
#include "lock/config/text/url_parts.h"
#include "lock/core/base/failure.h"
#include "lock/core/base/ttl.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/messages/request.h"
#include "lock/core/vote/validity.h"
#include "lock/os/files.h"
#include "redlock/duration.h"
#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock {
namespace {

using options::kDatabaseUrls;
using options::SettingNames;
using std::chrono::milliseconds;
using Urls = std::vector<NodeUrl>;

// The upper limit of every duration, the same as in parse_duration(). It is so low that sums of durations
// cannot overflow.
constexpr milliseconds kMaxDuration = std::chrono::hours(10000);

std::optional<Error> as_error(const std::vector<std::string>& errors) {
  if (errors.empty()) return std::nullopt;
  std::string detail;
  for (const auto& error : errors) (detail += detail.empty() ? "" : "; ") += error;
  return core::error(ErrorCode::invalid, std::move(detail));
}

void check_length(std::string_view what, milliseconds value, milliseconds minimum,
                  std::vector<std::string>& errors) {
  if (value < minimum)
    errors.push_back(std::string(what) + " is " + format_duration(value) + "; the minimum is " +
                     format_duration(minimum));
  if (value > kMaxDuration) errors.push_back(std::string(what) + " is longer than 10000h");
}

// Returns the addresses that the URL contains, each in one standard spelling and without user and database.
// Two URLs with a common address mean the same server. A URL with Sentinels has one address for each
// Sentinel.
std::vector<std::string> endpoints(const NodeUrl& url) {
  if (url.is_database()) return {kDatabaseUrls.address(url)};
  if (url.transport == NodeUrl::Transport::unix_socket) {
    const std::u8string path = os::native_path(url.path).lexically_normal().generic_u8string();
    return {std::string(path.begin(), path.end())};
  }
  if (url.transport == NodeUrl::Transport::tcp) return {options::canonical_address({url.host, url.port})};
  std::vector<std::string> names;
  for (const auto& member : url.members)
    names.push_back("slot " + std::to_string(core::slot_of(url.tag)) + " of " +
                    options::canonical_address(member));
  for (const auto& sentinel : url.sentinels)
    names.push_back(url.master + "@" + options::canonical_address(sentinel));
  return names;
}

Urls check_nodes(const ClientOptions& options, const SettingNames& name, std::vector<std::string>& errors) {
  if (options.nodes.empty()) errors.emplace_back("no nodes are configured; a typical deployment has 3 or 5");
  if (options.nodes.size() > static_cast<std::size_t>(core::kMaxNodes)) {
    errors.push_back("there are " + std::to_string(options.nodes.size()) + " nodes; the maximum is " +
                     std::to_string(core::kMaxNodes));
    return {};  // there may be thousands, each with its own error
  }
  Urls urls;
  std::vector<std::vector<std::string>> seen;  // one entry per node; empty if its URL is invalid
  for (const auto& node : options.nodes) {
    const auto place = "node " + std::to_string(seen.size() + 1) + ": ";
    const auto url = parse_node_url(node);
    seen.emplace_back();
    if (!url) {
      errors.push_back(place + options::with_syntax_advice(url.error(), node));
      continue;
    }
    if (url->is_database())
      kDatabaseUrls.check_node(node, *url, place, errors);
    else if (const auto error = options::tls_mismatch(*url, options.tls, name))
      errors.push_back(place + *error);
    // A database may know its user by other means, such as the name of the system's user.
    if (!url->is_database() && !url->user.empty() && !url->has_password && !options.password &&
        !options.password_file && !options.credentials)
      errors.push_back(
          place + url->label() +
          " has a user but no password; if the text before the @ is the password, put a colon before it, as "
          "in :password@host. Otherwise write user:password@host, or user:@host if the user needs none");
    auto names = endpoints(*url);
    const auto shared = [&names](const std::vector<std::string>& other) {
      return std::find_first_of(other.begin(), other.end(), names.begin(), names.end()) != other.end();
    };
    const char* const kind = url->transport == NodeUrl::Transport::cluster ? "slot" : "server";
    if (const auto duplicate = std::find_if(seen.begin(), seen.end(), shared); duplicate != seen.end())
      errors.push_back(place + url->label() + " is the same " + kind + " as node " +
                       std::to_string(duplicate - seen.begin() + 1) +
                       "; each vote must come from a different " + kind);
    seen.back() = std::move(names);
    urls.push_back(*url);
  }
  const auto lacks_scheme = [](std::string_view node) {
    return options::is_host_and_port(node.substr(0, node.find('?')));
  };
  // The author of such a list may expect TLS for all nodes, so do not send the password in plain text.
  if (std::ranges::any_of(urls, &NodeUrl::tls) && std::ranges::any_of(options.nodes, lacks_scheme))
    errors.emplace_back("missing redis:// or rediss://; the scheme cannot be omitted if other nodes use TLS");
  const auto has_other_mode = [&](const NodeUrl& url) {
    return options::mode_of(url) != options::mode_of(urls.front());
  };
  if (const auto other = std::ranges::find_if(urls, has_other_mode); other != urls.end())
    errors.push_back(urls.front().label() + " and " + other->label() +
                     " differ in dev=true or guard=off; set the same parameter on all nodes");
  kDatabaseUrls.check_list(urls, options.nodes.size(), errors);
  return urls;
}

bool has_tls(const NodeUrl& url, const TlsOptions& tls) {
  return url.is_database() ? kDatabaseUrls.uses_tls(url, tls) : url.tls;
}

std::size_t nodes_with_tls(const Urls& urls, const TlsOptions& tls) {
  return static_cast<std::size_t>(
      std::ranges::count_if(urls, [&](const NodeUrl& url) { return has_tls(url, tls); }));
}

void check_login(const ClientOptions& options, const SettingNames& name, std::vector<std::string>& errors) {
  if (options.user && !options.password && !options.password_file && !options.credentials)
    errors.emplace_back("a user is set without a password");
  if (options.password && options.password_file)
    errors.emplace_back("'password' and 'password_file' are both set; use only one");
  if (options.credentials) {
    if (options.password || options.password_file)
      errors.emplace_back("a credentials provider and a password are both set; use only one");
    check_length(name("credentials.timeout"), options.credentials.options().timeout, milliseconds{1}, errors);
    check_length(name("credentials.refresh"), options.credentials.options().refresh, milliseconds{250},
                 errors);
  }
  if (!options.password_file) return;
  if (const auto password = options::read_password_file(*options.password_file); !password)
    errors.push_back(name("password_file") + ": " + password.error());
}

// Returns "tls.ca_file is set", or the like, for the first TLS option that is set.
std::optional<std::string> first_tls_option(const TlsOptions& tls, const SettingNames& name) {
  if (!tls.ca_file.empty()) return name("tls.ca_file") + " is set";
  if (!tls.certificate_file.empty()) return name("tls.certificate_file") + " is set";
  if (!tls.key_file.empty()) return name("tls.key_file") + " is set";
  if (!tls.server_name.empty()) return name("tls.server_name") + " is set";
  return tls.verify ? std::nullopt : std::optional(options::no_verify_text(name));
}

// Whoever sets a TLS option expects encrypted connections. A list may still have nodes without TLS, but the
// password for all nodes must not travel to them over a network.
void check_use_of_tls(const ClientOptions& options, const Urls& urls, const SettingNames& name,
                      std::vector<std::string>& errors) {
  const auto option = first_tls_option(options.tls, name);
  if (!option || urls.empty()) return;
  const std::string cure = "; use rediss:// for Redis, or ?sslmode=verify-full for a database, or ";
  if (nodes_with_tls(urls, options.tls) == 0)
    return errors.push_back(*option + ", but no node uses TLS" + cure + "remove the setting");
  const auto exposed = std::ranges::find_if(urls, [&](const NodeUrl& url) {
    const bool is_local = url.transport == NodeUrl::Transport::unix_socket ||
                          (url.is_database() && (url.host.empty() || url.host.starts_with('/')));
    return !is_local && !url.has_password && !has_tls(url, options.tls);
  });
  if (exposed != urls.end() && (options.password || options.password_file || options.credentials))
    errors.push_back(*option + ", but " + exposed->label() + " would get the password without TLS" + cure +
                     "put that node's password in its URL");
}

void check_tls(const ClientOptions& options, const SettingNames& name, std::vector<std::string>& errors) {
  const TlsOptions& tls = options.tls;
  if (tls.certificate_file.empty() != tls.key_file.empty())
    errors.push_back(tls.key_file.empty()
                         ? name("tls.certificate_file") + " is set but " + name("tls.key_file") + " is not"
                         : name("tls.key_file") + " is set but " + name("tls.certificate_file") + " is not");
  if (!tls.ca_file.empty() && !tls.verify)
    errors.emplace_back(name("tls.ca_file") + " is set and " + options::no_verify_text(name) +
                        "; use only one");
  const auto bad = [](char c) { return c <= ' ' || c > '~'; };
  if (tls.server_name.size() > 253 || std::any_of(tls.server_name.begin(), tls.server_name.end(), bad))
    errors.emplace_back(name("tls.server_name") + " is not a valid host name");
  const std::pair<std::string, const std::string&> files[] = {
      {name("tls.ca_file"), tls.ca_file},
      {name("tls.certificate_file"), tls.certificate_file},
      {name("tls.key_file"), tls.key_file}};
  for (const auto& [what, path] : files) {
    if (path.empty()) continue;
    if (auto error = options::file_error(path)) errors.push_back(what + ": " + *error);
  }
}

void check_guard(const ClientOptions& options, const SettingNames& name, std::vector<std::string>& errors) {
  if (!core::Deployment::fits(options.guard.deployment))
    errors.push_back(name("guard.deployment") + " is \"" + printable(options.guard.deployment) +
                     "\"; it must be 1 to " + std::to_string(core::Deployment::kMaxChars) +
                     " letters, digits, dots, dashes or underscores");
  check_length(name("guard.grace"), options.guard.grace, milliseconds{0}, errors);
  if (options.prefix.starts_with(core::kOwnKeys))
    errors.push_back(name("prefix") + " begins with " + std::string(core::kOwnKeys) +
                     ", which is reserved for internal keys; choose a different prefix");
}

void check_slots(const ClientOptions& options, const Urls& urls, const SettingNames& name,
                 std::vector<std::string>& errors) {
  if (std::ranges::count(urls, NodeUrl::Transport::cluster, &NodeUrl::transport) == 0) return;
  if (options::mode_of(urls.front()) != options::Mode::standard) return;
  if (!options.guard.enabled)
    errors.emplace_back(
        "the guard cannot be disabled for a cluster, because a lock lost in a failover or slot migration "
        "could then be granted twice; to accept that risk, add guard=off to the URL");
  if (options.guard.grace < core::kMinSlotGrace)
    errors.push_back(name("guard.grace") + " is " + format_duration(options.guard.grace) +
                     "; a cluster requires at least " + format_duration(core::kMinSlotGrace) +
                     ", because a former master can keep voting for that long");
}

// Texts for people. The nodes store one for each lock, so they must not be long.
void check_text(const char* name, const ShortText& text, std::vector<std::string>& errors) {
  if (text.is_cut())
    errors.push_back(std::string(name) + " is too long; at most " + std::to_string(ShortText::kLongest) +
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
  std::vector<std::string> errors;
  Urls urls = check_nodes(options, name, errors);
  const bool has_bad_nodes = !errors.empty();
  check_login(options, name, errors);
  check_tls(options, name, errors);
  check_use_of_tls(options, urls, name, errors);
  check_guard(options, name, errors);
  check_slots(options, urls, name, errors);
  check_length(name("max_ttl"), options.max_ttl, milliseconds{1}, errors);
  check_length(name("connect_timeout"), options.connect_timeout, milliseconds{1}, errors);
  check_length(name("min_node_timeout"), options.min_node_timeout, milliseconds{1}, errors);
  if (options.max_waiters_per_name == 0) errors.emplace_back("max_waiters_per_name is 0; the minimum is 1");
  if (options.max_pending_calls == 0) errors.emplace_back("max_pending_calls is 0; the minimum is 1");
  return {as_error(errors), has_bad_nodes, std::move(urls)};
}

std::optional<Error> validate(const ClientOptions& options) {
  return options::check(options::with_split_nodes(options)).error;
}

std::optional<Error> validate(const AcquireOptions& options, const ClientOptions& client) {
  std::vector<std::string> errors;
  // The shortest ttl, in whole milliseconds. With a shorter one, no validity is left after the drift and the
  // time that is reserved to signal a loss.
  constexpr milliseconds kMinTtl{5};
  static_assert(core::drift(kMinTtl) + core::kSignalMargin < kMinTtl);
  static_assert(core::drift(kMinTtl - milliseconds{1}) + core::kSignalMargin >= kMinTtl - milliseconds{1});
  check_length("ttl", core::ttl_of(options), kMinTtl, errors);
  const bool ttl_is_sane = errors.empty();
  if (core::ttl_of(options) > client.max_ttl)
    errors.push_back(
        "ttl is " + format_duration(core::ttl_of(options)) + "; " + options::setting_name("max_ttl") +
        " is " + format_duration(client.max_ttl) +
        (options.watchdog ? " (leases are extended automatically, so the ttl need not cover the work)" : ""));
  if (options.wait) check_length("wait", *options.wait, milliseconds{0}, errors);
  if (options.try_timeout) check_length("try_timeout", *options.try_timeout, milliseconds{1}, errors);
  if (options.min_validity < milliseconds{0})
    errors.emplace_back("min_validity is negative; use 0 to accept any lease that is still valid");
  if (ttl_is_sane && options.min_validity > milliseconds{0}) {
    // Compare in milliseconds, since a large min_validity would overflow in microseconds. min_validity is a
    // whole number of milliseconds, so rounding the limit up does not change the result.
    const auto longest = std::chrono::ceil<milliseconds>(core::Micros{core::ttl_of(options)} -
                                                         core::drift(core::ttl_of(options)));
    if (options.min_validity >= longest)
      errors.push_back("min_validity is " + format_duration(options.min_validity) +
                       ", but a lease with a ttl of " + format_duration(core::ttl_of(options)) +
                       " is valid for less than " + format_duration(longest));
  }
  if (options.max_hold) {
    check_length("max_hold", *options.max_hold, kMinTtl, errors);
    if (*options.max_hold >= kMinTtl && *options.max_hold <= options.min_validity)
      errors.push_back("max_hold is " + format_duration(*options.max_hold) +
                       "; it must be longer than min_validity (" + format_duration(options.min_validity) +
                       ")");
  }
  if (options.min_hold < milliseconds{0})
    errors.emplace_back("min_hold is negative; use 0 for no minimum hold time");
  // If a lock is released before min_hold is over, the nodes keep its key until then. A node that restarted
  // and forgot the key votes again after max_ttl. So min_hold must not be longer than max_ttl.
  if (options.min_hold > client.max_ttl)
    errors.push_back("min_hold is " + format_duration(options.min_hold) + "; it must not exceed " +
                     options::setting_name("max_ttl") + ", which is " + format_duration(client.max_ttl) +
                     ". To hold the lock for longer, delay the call to release()");
  if (options.max_hold && options.min_hold > std::max(*options.max_hold, milliseconds{0}))
    errors.push_back("min_hold is " + format_duration(options.min_hold) +
                     "; it must not exceed max_hold, which is " + format_duration(*options.max_hold));
  check_text("note", options.note, errors);
  check_text("value", options.value, errors);
  check_text("request_id", options.request_id, errors);
  return as_error(errors);
}

std::vector<std::string> warnings(const ClientOptions& options) {
  const auto nodes = options::with_split_nodes(options).nodes;
  std::vector<std::string> lines;
  if (auto line = options::prefix_warning(options.prefix)) lines.push_back(std::move(*line));
  const auto n = nodes.size();
  const Urls urls = options::valid_urls(nodes);
  for (std::string& line : options::pasted_text_warnings({}, urls)) lines.push_back(std::move(line));
  const bool is_development = !urls.empty() && options::mode_of(urls.front()) == options::Mode::development;
  if (is_development) lines.emplace_back(options::kDevelopmentWarning);
  if (auto line = options::password_file_warning(options.password_file.value_or("")))
    lines.push_back(std::move(*line));
  // A single database is usual: the work under the lock needs it anyway, and it keeps what it has confirmed.
  if (n == 1 && !is_development && std::ranges::none_of(urls, &NodeUrl::is_database))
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
