// Converts errors to text. to_string() returns a stable name for programs, which `--json` prints. message()
// returns one line for people.
#include "redlock/error.h"

#include <algorithm>
#include <array>
#include <utility>

#include "lock/core/api/lock_request.h"
#include "lock/core/base/duration_text.h"
#include "redlock/name.h"

namespace redlock {

std::string_view to_string(ErrorCode code) {
  switch (code) {
    case ErrorCode::invalid:
      return "invalid";
    case ErrorCode::cancelled:
      return "cancelled";
    case ErrorCode::contended:
      return "contended";
    case ErrorCode::settling:
      return "settling";
    case ErrorCode::denied:
      return "denied";
    case ErrorCode::too_slow:
      return "too_slow";
    case ErrorCode::no_quorum:
      return "no_quorum";
    case ErrorCode::lost:
      return "lost";
    case ErrorCode::overloaded:
      return "overloaded";
    case ErrorCode::closed:
      return "closed";
    case ErrorCode::wrong_thread:
      return "wrong_thread";
  }
  return "?";
}

std::string_view to_string(Vote vote) {
  switch (vote) {
    case Vote::pending:
      return "pending";
    case Vote::granted:
      return "granted";
    case Vote::refused:
      return "refused";
    case Vote::unknown:
      return "unknown";
  }
  return "?";
}

std::string_view to_string(Cause cause) {
  switch (cause) {
    case Cause::none:
      return "none";
    case Cause::held:
      return "held";
    case Cause::missing:
      return "missing";
    case Cause::timed_out:
      return "timed_out";
    case Cause::connecting:
      return "connecting";
    case Cause::not_connected:
      return "not_connected";
    case Cause::tls:
      return "tls";
    case Cause::disconnected:
      return "disconnected";
    case Cause::backlog:
      return "backlog";
    case Cause::authentication:
      return "authentication";
    case Cause::permission:
      return "permission";
    case Cause::read_only:
      return "read_only";
    case Cause::loading:
      return "loading";
    case Cause::out_of_memory:
      return "out_of_memory";
    case Cause::misconfigured:
      return "misconfigured";
    case Cause::wrong_type:
      return "wrong_type";
    case Cause::master_down:
      return "master_down";
    case Cause::max_clients:
      return "max_clients";
    case Cause::protocol:
      return "protocol";
    case Cause::other:
      return "other";
    case Cause::settling:
      return "settling";
    case Cause::unverified:
      return "unverified";
    case Cause::evicting:
      return "evicting";
    case Cause::own_clock:
      return "own_clock";
    case Cause::mismatch:
      return "mismatch";
    case Cause::same_server:
      return "same_server";
    case Cause::no_fencing:
      return "no_fencing";
    case Cause::not_listed:
      return "not_listed";
    case Cause::no_owner:
      return "no_owner";
  }
  return "?";
}

namespace {

std::string_view meaning(ErrorCode code) {
  switch (code) {
    case ErrorCode::invalid:
      return "invalid arguments";
    case ErrorCode::cancelled:
      return "cancelled";
    case ErrorCode::contended:
      return "held by another client";
    case ErrorCode::settling:
      return "nodes that are new or may have lost data cannot vote";
    case ErrorCode::denied:
      return "access denied";
    case ErrorCode::too_slow:
      return "the nodes responded too slowly";
    case ErrorCode::no_quorum:
      return "could not reach a majority of the nodes";
    case ErrorCode::lost:
      return "the lease is no longer held";
    case ErrorCode::overloaded:
      return "a client limit was reached";
    case ErrorCode::closed:
      return "the client is closed";
    case ErrorCode::wrong_thread:
      return "blocking call on the client's event loop thread";
  }
  return "error";
}

std::string_view meaning(Cause cause) {
  switch (cause) {
    case Cause::none:
      return "";
    case Cause::held:
      return "held by another token";
    case Cause::missing:
      return "key not found";
    case Cause::timed_out:
      return "timed out";
    case Cause::connecting:
      return "not connected yet";
    case Cause::not_connected:
      return "not connected";
    case Cause::tls:
      return "TLS connection failed";
    case Cause::disconnected:
      return "connection lost";
    case Cause::backlog:
      return "too many pending requests";
    case Cause::authentication:
      return "authentication failed";
    case Cause::permission:
      return "permission denied";
    case Cause::read_only:
      return "read-only replica";
    case Cause::loading:
      return "still loading its data";
    case Cause::out_of_memory:
      return "out of memory";
    case Cause::misconfigured:
      return "cannot persist or replicate writes";
    case Cause::wrong_type:
      return "the key holds something other than a lock";
    case Cause::master_down:
      return "replica disconnected from its master";
    case Cause::max_clients:
      return "connection limit reached";
    case Cause::protocol:
      return "protocol error";
    case Cause::other:
      return "";
    case Cause::settling:
      return "settling (new, or may have lost data)";
    case Cause::unverified:
      return "not verified";
    case Cause::evicting:
      return "may evict locks (set maxmemory-policy noeviction)";
    case Cause::own_clock:
      return "this machine's clock stopped or ran at the wrong rate and cannot be trusted";
    case Cause::mismatch:
      return "the deployment settings differ";
    case Cause::no_owner:
      return "the slot has no confirmed owner";
    case Cause::same_server:
      return "points to the same server as another node";
    case Cause::no_fencing:
      return "could not increment the fencing counter";
    case Cause::not_listed:
      return "not a voting node";
  }
  return "";
}

std::string_view meaning(Vote vote) {
  switch (vote) {
    case Vote::pending:
      return "no reply yet";
    case Vote::granted:
      return "responded";  // also to requests that grant nothing, such as a search or a release
    case Vote::refused:
      return "refused";
    case Vote::unknown:
      return "no vote";
  }
  return "";
}

// Whether the node was reached, but could not carry out the request.
bool has_rejected(const NodeReport& node) {
  constexpr std::array kCauses{Cause::read_only,     Cause::loading,    Cause::out_of_memory,
                               Cause::misconfigured, Cause::wrong_type, Cause::master_down,
                               Cause::evicting,      Cause::no_fencing, Cause::other};
  const bool cannot_be_guarded = node.cause == Cause::unverified && !node.text.empty();
  return cannot_be_guarded || std::ranges::count(kCauses, node.cause) > 0;
}

// Some codes cover several situations, which the nodes' answers tell apart.
std::string_view headline(const Error& error) {
  const auto count = [&](auto&& fits) { return std::ranges::count_if(error.nodes, fits); };
  if (error.code == ErrorCode::settling &&
      count([](const NodeReport& node) { return node.cause == Cause::own_clock; }) > 0)
    return "this client cannot acquire locks";
  if (error.code == ErrorCode::invalid && error.detail.empty() && !error.nodes.empty())
    return "the configuration is invalid for these nodes";
  const auto rejected = count(has_rejected);
  const auto usable = count([](const NodeReport& node) {
    return node.cause == Cause::none || node.cause == Cause::held || node.cause == Cause::missing ||
           node.cause == Cause::settling;
  });
  if (error.code == ErrorCode::no_quorum && rejected > 0 && rejected + usable > std::ssize(error.nodes) / 2)
    return "no majority of the nodes accepted the request";
  return meaning(error.code);
}

// Votes store a time in 32 bits of milliseconds, so any longer one arrives as 24.8 days.
constexpr std::chrono::days kMaxExactTime{24};

std::string for_another(std::chrono::milliseconds time) {
  return time > kMaxExactTime ? " for more than " + core::duration_text(kMaxExactTime)
                              : " for another " + core::duration_text(time);
}

bool same_answer(const NodeReport& a, const NodeReport& b) {
  return a.vote == b.vote && a.cause == b.cause && a.text == b.text;
}

// Describes the answer that a group of nodes gave, for example "refused, out of memory (OOM command not
// allowed ...)". `time_left` is how long the cause of this answer will last, such as another client's key. If
// the nodes of the group reported different times, it is the longest.
std::string answer(const NodeReport& report, std::optional<std::chrono::milliseconds> time_left) {
  std::string line(meaning(report.vote));
  const auto cause = meaning(report.cause);
  if (!cause.empty()) (line += line.empty() ? "" : ", ") += cause;
  if (time_left && report.vote != Vote::granted) line += for_another(*time_left);
  if (report.text.empty()) return line;
  if (cause.empty()) return line + ", " + report.text;
  return line + " (" + report.text + ")";
}

// Groups the nodes by their answer, and orders the groups by their first node. So five nodes that are down
// make one clause, not five. Once the failed nodes rule out a majority, the client stops waiting for the
// others. Their silence says nothing about them, so they are left out.
std::string all_answers(const std::vector<NodeReport>& nodes) {
  std::string line;
  const auto possible = std::ranges::count_if(
      nodes, [](const NodeReport& node) { return node.vote == Vote::pending || node.vote == Vote::granted; });
  const bool is_decided = possible <= std::ssize(nodes) / 2;
  std::vector<bool> told;
  for (const NodeReport& node : nodes)
    told.push_back(is_decided && node.vote == Vote::pending && node.text.empty());
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (told[i]) continue;
    std::string names;
    std::optional<std::chrono::milliseconds> time_left;
    for (std::size_t j = i; j < nodes.size(); ++j) {
      if (told[j] || !same_answer(nodes[i], nodes[j])) continue;
      told[j] = true;
      (names += names.empty() ? "" : ", ") += nodes[j].node;
      if (nodes[j].time_left)
        time_left = std::max(time_left.value_or(*nodes[j].time_left), *nodes[j].time_left);
    }
    line += "; " + names + ": " + answer(nodes[i], time_left);
  }
  return line;
}

}  // namespace

std::string Error::message() const {
  const bool adds_lock = !lock.empty() && !detail.starts_with(core::detail_for_lock(lock));
  std::string line = (adds_lock ? core::detail_for_lock(lock) + ": " : "") + std::string(headline(*this));
  if (time_left) {
    line += for_another(*time_left);
    if (code == ErrorCode::contended && *time_left <= kMaxExactTime) line += " at most, unless extended";
  }
  if (!detail.empty()) line += ": " + detail;
  line += all_answers(nodes);
  if (const auto silent = std::ranges::count(nodes, Vote::pending, &NodeReport::vote);
      silent > 0 && code == ErrorCode::settling)
    line +=
        "; the call did not wait for the other " + (silent == 1 ? "node" : std::to_string(silent) + " nodes");
  return printable(line);
}

}  // namespace redlock
