// Checks for `redlock doctor`: clocks, round trips, permissions, and keys that have the prefix of locks but
// live too long for a lock.
#include "admin/doctor/doctor_checks.h"

#include "lock/net/socket/tls_context.h"
#include "lock/redis/codec.h"
#include "redlock/name.h"

namespace redlock::admin {
namespace {

using core::Micros;
using core::Millis;

std::string some(const std::vector<std::string>& keys) {
  const std::string first = printable(keys.front());
  return keys.size() == 1 ? first : first + " and " + std::to_string(keys.size() - 1) + " more";
}

}  // namespace

// ---- clocks and round trips ------------------------------------------------------------------------------

// Compares each node's clock with the median of all clocks. So one wrong clock does not make the right ones
// look wrong.
void check_clocks(const std::vector<NodeFacts>& nodes, Findings& out) {
  std::vector<Micros> offsets;
  for (const NodeFacts& node : nodes)
    if (node.clock) offsets.push_back(node.clock->offset);
  if (offsets.size() < 2) return;
  const auto middle = offsets.begin() + static_cast<std::ptrdiff_t>((offsets.size() - 1) / 2);
  std::nth_element(offsets.begin(), middle, offsets.end());
  for (const NodeFacts& node : nodes) {
    if (!node.clock) continue;
    const Micros apart = std::chrono::abs(node.clock->offset - *middle) - node.clock->uncertainty;
    const Micros limit = Micros{out.options.max_ttl} / 4;
    if (apart <= std::min(limit, Micros{1000000})) continue;
    const std::string what = "the node's clock is " +
                             core::duration_text(std::chrono::duration_cast<Millis>(apart)) + " " +
                             (node.clock->offset < *middle ? "behind" : "ahead of") + " the others";
    if (apart > limit)
      out.add(Severity::error, "clocks-apart", node,
              what + "; this exceeds a quarter of max_ttl, so fencing tokens may decrease after data loss",
              "run chrony (NTP) with 'maxslewrate 400' on the node's host to correct the clock gradually, "
              "because a "
              "sudden change puts the node in quarantine");
    else
      out.add(Severity::warning, "clocks-apart", node, what,
              "run chrony (NTP) with 'maxslewrate 400' on the node's host");
  }
}

// The other nodes refuse a token that is more than max_ttl/2 ahead of theirs. A node drops a ceiling that is
// an hour beyond that.
void check_fencing(const std::vector<NodeFacts>& nodes, Findings& out) {
  const Micros slack = Micros{out.options.max_ttl} / 2;
  const auto lead = [&](const NodeFacts& node) {
    const Micros ahead = Micros{node.fencing_ceiling} - node.probe.found.reading.node_time;
    return ahead > slack + std::chrono::hours(1) ? Micros{0} : std::max(ahead, Micros{0});
  };
  Micros least = Micros::max();
  for (const NodeFacts& node : nodes)
    if (node.probe.known()) least = std::min(least, lead(node));
  for (const NodeFacts& node : nodes)
    if (const Micros excess = lead(node) - least; node.probe.known() && excess > slack)
      out.add(Severity::warning, "fencing-ahead", node,
              "the node's clock was ahead, so it cannot issue fencing tokens that the other nodes accept for "
              "another " +
                  core::duration_text(std::chrono::ceil<std::chrono::seconds>(excess - slack)),
              "until then, keep a majority of the other nodes running");
}

void check_distance(const NodeFacts& node, Findings& out) {
  if (!node.clock) return;
  const Micros trip = node.clock->round_trip;
  const auto text = core::duration_text(std::chrono::duration_cast<Millis>(trip));
  if (4 * trip > Micros{out.options.max_ttl} / 4)
    out.add(Severity::error, "slow", node,
            "a round trip takes " + text +
                "; that leaves little margin, because a lease needs a majority to reply within a third of "
                "its TTL",
            "increase ttl and max_ttl, or use a node with lower latency");
  else if (trip > Micros{out.options.min_node_timeout} && !node.probe.database)  // a database gets more time
    out.add(Severity::warning, "slow", node,
            "a round trip takes " + text + ", longer than the node timeout of " +
                format_duration(out.options.min_node_timeout) +
                "; acquisitions that need this node's vote will be delayed",
            "find the cause (SLOWLOG, LATENCY), or raise the node timeout if the node is far away");
}

// Warns at 80 % of maxclients. A client that the node turns away gets no vote from it. After a network
// failure, many clients reconnect at once, so the limit needs headroom.
void check_connections(const NodeFacts& node, Findings& out) {
  if (node.max_connections == 0 || node.connections < node.max_connections * 8LL / 10) return;
  out.add(Severity::warning, "connections", node,
          "the node has " + std::to_string(node.connections) + " connections, and maxclients is " +
              std::to_string(node.max_connections) + "; new clients are rejected once that limit is reached",
          "raise maxclients and the server's open file limit, or share connections through 'redlock agent'");
}

namespace {

// Returns a text such as "expires within 3 days", if it is time to warn. Tools such as cert-manager, certbot
// and step-ca renew a certificate when a third of its lifetime is left, so the warning begins after that.
std::optional<std::string> imminent_expiry(const std::vector<net::CertificateDates>& chain) {
  using std::chrono::seconds;
  constexpr seconds kMaxWarningPeriod = std::chrono::days{14};
  const auto now = std::chrono::floor<seconds>(std::chrono::system_clock::now());
  seconds lifetime{0}, earliest = seconds::max();
  for (const net::CertificateDates& dates : chain) {
    // A CA is not renewed more often than the certificates that it signs.
    lifetime = std::max(lifetime, dates.not_after - dates.not_before);
    const seconds left = dates.not_after - now;
    if (left <= std::min(kMaxWarningPeriod, lifetime / 5)) earliest = std::min(earliest, left);
  }
  if (earliest == seconds::max()) return std::nullopt;
  const auto days = std::chrono::ceil<std::chrono::days>(earliest).count();
  return days <= 0   ? "has expired"
         : days == 1 ? "expires within a day"
                     : "expires within " + std::to_string(days) + " days";
}

}  // namespace

void check_certificate(const NodeFacts& node, Findings& out) {
  if (const auto when = imminent_expiry(node.probe.certificates))
    out.add(
        Severity::warning, "certificate-expiring", node,
        "the node's TLS certificate or its CA certificate " + *when,
        "renew the certificate and reload it on the node; clients reject an expired certificate when they "
        "connect");
}

void check_client_certificate(Findings& out) {
  if (out.options.tls.certificate_file.empty()) return;
  const auto dates = net::TlsContext(out.options.tls).client_certificate_dates();
  if (const auto when = dates ? imminent_expiry({*dates}) : std::nullopt)
    out.add(
        Severity::warning, "certificate-expiring", "this client's TLS certificate " + *when,
        "replace the file; clients read it for each new connection, and nodes reject an expired certificate");
}

// ---- permissions -----------------------------------------------------------------------------------------

void check_access(const NodeFacts& node, Findings& out) {
  if (node.open)
    out.add(Severity::warning, "open", node,
            "the node requires no password: anyone who can reach it can acquire, break and delete locks",
            "set a password for the default user (requirepass) or disable that user "
            "(user default off ~* +@all)");
  if (node.dangerous && !node.dangerous->empty()) {
    std::string commands;
    for (const auto& command : *node.dangerous) (commands += commands.empty() ? "" : ", ") += command;
    out.add(Severity::warning, "rights", node,
            "the user " + printable(node.user) + " has unnecessary permissions: " + commands,
            "remove these permissions from the ACL; if your clients connect as a different user, check that "
            "user with doctor --lock-user NAME");
  }
}

void check_unknown(const NodeFacts& node, Findings& out) {
  if (!node.probe.known() || node.probe.database) return;
  const auto remedy = [](const std::string& refusal, const char* grant) {
    return redis::is_unknown_command(refusal)
               ? "the server lacks this command, so check its configuration yourself"
               : grant;
  };
  if (!node.dangerous)
    out.add(
        Severity::note, "rights-unknown", node,
        "could not read the lock user's ACL (" + node.acl_refusal + ")",
        remedy(
            node.acl_refusal,
            "grant +acl|whoami and +acl|dryrun (Redis 6: +acl|getuser), or connect as an administrator and "
            "specify the user to check with --lock-user NAME"));
  if (!node.config_refusal.empty())
    out.add(Severity::note, "config-unknown", node,
            "could not read the persistence and backlog settings (" + node.config_refusal + ")",
            remedy(node.config_refusal, "grant +config|get to the user that doctor connects as"));
  if (!node.scan.permitted)
    out.add(Severity::note, "keys-unknown", node, "could not scan the node for lock keys",
            "grant +scan to the user that doctor connects as");
}

// ---- keys ------------------------------------------------------------------------------------------------

void check_keys(const NodeFacts& node, Findings& out) {
  std::vector<std::string> endless, lasting, forgotten;
  const Millis max_lifetime = core::max_key_lifetime(out.options.max_ttl);
  for (const auto& [key, left, owner, refreshed_for, of_agent] : node.keys) {
    if (refreshed_for > std::chrono::hours(1)) forgotten.push_back(key);
    if (!left)
      endless.push_back(key);
    else if (*left > max_lifetime && !of_agent)
      lasting.push_back(key);
  }
  if (!endless.empty())
    out.add(
        Severity::error, "endless-keys", node,
        "some keys with the lock prefix never expire, so this node cannot grant the corresponding locks: " +
            some(endless),
        "check each key with 'redlock inspect NAME'; delete the key if it is unused, or give redlock a "
        "dedicated prefix if another application needs the key");
  if (!forgotten.empty())
    out.add(Severity::warning, "old-locks", node,
            "some locks with no expiry have been held for more than an hour: " + some(forgotten),
            "if the holder has died, free the lock with 'redlock break NAME'");
  if (!lasting.empty())
    out.add(Severity::warning, "lasting-keys", node,
            "some keys with the lock prefix have a longer TTL than max_ttl allows (" +
                core::duration_text(max_lifetime) + "): " + some(lasting),
            "check whether a client uses a different max_ttl, or whether the node's clock was set back");
}

}  // namespace redlock::admin
