// The errors of the library, which include the answer of each node. Most calls return an Error. Only the
// mutexes and the Semaphore throw it, as a std::system_error. For programs that use the standard library's
// error handling, an ErrorCode converts to std::error_code.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <exception>
#include <optional>
#include <ostream>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <utility>
#include <vector>

#include "redlock/export.h"
#include "redlock/result.h"

namespace redlock {

// Why a call failed. If several codes fit, the call reports the first one in this order (see
// docs/reference/errors.md).
enum class ErrorCode : std::uint8_t {
  // The arguments cannot work. For instance, the ttl is not longer than its drift, a name is too long, or a
  // node is listed twice. Also used if the nodes belong to another deployment, or if two of the listed
  // addresses lead to the same server.
  invalid,
  cancelled,    // the caller's stop token fired, or the caller cancelled the wait
  contended,    // another client has the lock on nodes whose votes were needed
  settling,     // too many nodes may have forgotten locks and do not vote yet
  denied,       // login or permission failed on too many nodes for a majority
  too_slow,     // a majority voted too late: too little of the ttl would have been left
  no_quorum,    // a majority of the nodes did not answer, or refused for other reasons
  lost,         // the lease is over: it expired, another client took it, or it reached max_hold
  overloaded,   // a limit is reached, for instance of waiting calls; `detail` names it
  closed,       // the client is shutting down
  wrong_thread  // a blocking call on the client's own loop thread, which would wait for itself
};

// How the client counted a node's answer to one request. `pending`: there is no answer yet. `unknown`: the
// node neither granted nor refused the vote, for instance because the connection broke.
enum class Vote : std::uint8_t { pending, granted, refused, unknown };

// Why a node did not grant its vote, or why its vote does not count.
enum class Cause : std::uint8_t {
  none,
  held,            // another token holds the lock
  missing,         // the node has no key for the lock
  timed_out,       // no answer within the node timeout
  connecting,      // the client is reconnecting, or its last attempt to connect timed out
  not_connected,   // no connection; the client sent nothing
  tls,             // TLS failed, and the client sent nothing: a bad certificate, or a port without TLS
  disconnected,    // the connection broke before the reply arrived
  backlog,         // too many requests to this node await an answer; the client sent nothing
  authentication,  // NOAUTH, WRONGPASS, or a password is required
  permission,      // NOPERM: the user lacks a permission
  read_only,       // READONLY: the node is a replica
  loading,         // LOADING: the node is still loading its data
  out_of_memory,   // OOM: the node has reached its maxmemory
  misconfigured,   // MISCONF: the node cannot save its data to disk
  wrong_type,      // WRONGTYPE: the key holds something that is not a lock
  master_down,     // MASTERDOWN: the node is a replica without its master
  max_clients,     // the node has reached its maxclients
  protocol,        // the answer was not valid RESP, or not of the type that the command returns
  other,           // any other error reply
  // With the causes below, the node answered, but its vote does not count. Most of them come from the guard,
  // which finds nodes that may have forgotten locks (see GuardOptions).
  settling,     // the node may have forgotten locks; its votes count once all of those have expired
  unverified,   // the guard could not check the node within the last seconds
  evicting,     // the node's maxmemory-policy may delete locks
  own_clock,    // this machine's clock stood still; no votes count until all old locks have expired
  mismatch,     // the node's mark has another number of nodes, max_ttl or deployment name
  same_server,  // the node is the same server as another one of the list
  no_fencing,   // the node could not increase the counter of fencing tokens
  not_listed,   // the node is none of those that vote; the other nodes list them
  no_owner      // the node is a slot of a cluster, and is moving, or has no owner on which the masters agree
};

[[nodiscard]] REDLOCK_API std::string_view to_string(ErrorCode code);
[[nodiscard]] REDLOCK_API std::string_view to_string(Vote vote);
[[nodiscard]] REDLOCK_API std::string_view to_string(Cause cause);

// The answer of one node, for error messages and `--json`.
struct NodeReport {
  std::string node;  // NodeUrl::label(), which never contains a password
  Vote vote = Vote::pending;
  Cause cause = Cause::none;
  std::string text;                      // the server's message, made printable; often empty
  std::chrono::microseconds elapsed{0};  // from the request to the reply; 0 while pending
  // For `held`: time until the other client's key expires, if it was asked for (see
  // AcquireOptions::want_time_left). For `settling` and `own_clock`: time until the node's votes count.
  std::optional<std::chrono::milliseconds> time_left;
};

struct REDLOCK_API Error {
  ErrorCode code = ErrorCode::invalid;
  std::string detail;             // one line: what is wrong and how to correct it
  std::vector<NodeReport> nodes;  // empty if the client asked no node
  // For `contended`: time until the holder's lock expires, unless the holder extends it. For `settling`: time
  // until enough nodes vote.
  std::optional<std::chrono::milliseconds> time_left;
  // The lock that could not be acquired, or was lost. Of several locks, it is the one that caused the error,
  // or else the first. Empty for other errors, and if the name is invalid or the client was already closed.
  std::string lock{};

  // One line for people: the lock, the meaning of the code, the detail, and the answer of each relevant node.
  [[nodiscard]] std::string message() const;

  // Prints message().
  friend std::ostream& operator<<(std::ostream& out, const Error& error) { return out << error.message(); }
};

// Returns the std::error_category of this library, whose name is "redlock". Its values are those of ErrorCode
// plus one, because the value 0 of a std::error_code means success. The following codes compare equal to a
// std::errc:
// - invalid: invalid_argument
// - cancelled: operation_canceled
// - contended: device_or_resource_busy
// - denied: permission_denied
// - too_slow: timed_out
// - overloaded: resource_unavailable_try_again
// - wrong_thread: resource_deadlock_would_occur
[[nodiscard]] REDLOCK_API const std::error_category& error_category() noexcept;
[[nodiscard]] REDLOCK_API std::error_code make_error_code(ErrorCode code) noexcept;

}  // namespace redlock

template <>
struct std::is_error_code_enum<redlock::ErrorCode> : std::true_type {};

// If value() is called on a failed result, its exception has the error's message. This specialization is
// partial, so that an application can still have its own, of the class or of what().
#ifndef DOXYGEN
template <std::same_as<redlock::Error> E>
class tl::bad_expected_access<E> : public std::exception {
 public:
  explicit bad_expected_access(E error) : m_val(std::move(error)), message_(m_val.message()) {}

  [[nodiscard]] const char* what() const noexcept override { return message_.c_str(); }

  const E& error() const& { return m_val; }
  E& error() & { return m_val; }
  const E&& error() const&& { return std::move(m_val); }
  E&& error() && { return std::move(m_val); }

 private:
  E m_val;  // NOLINT(readability-identifier-naming): an application's what() knows it by this name
  std::string message_;
};
#endif
