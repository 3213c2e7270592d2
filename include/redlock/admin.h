// Calls for operators: show who holds a lock, break a lock, and extend or release a lock whose token you
// know. The program `redlock` uses these calls and shows the same results.
//
// Each call connects, asks all nodes in parallel, and returns. That takes at most about twice the connect
// timeout, or longer for hundreds of locks. break_lock() also waits until the holder can no longer rely on
// the lock. In the comments below, q is the quorum: a majority of all configured nodes.
//
// Errors: any of these calls can also return `overloaded`, if the process has no file descriptor left.
//
// Threads: any thread may call these functions. They share no state, and each call runs its own event loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/guard_admin.h"
#include "redlock/lease.h"
#include "redlock/name.h"
#include "redlock/options.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock::admin {

// What one node stores under a lock's key.
enum class KeyState : std::uint8_t {
  free,         // the key does not exist
  held,         // a string that expires: a lock
  no_expiry,    // a string without an expiry (PTTL is -1): a fault, since redlock always sets one
  wrong_type,   // not a string: a fault
  unreachable,  // the node did not answer
  refused       // the node answered with an error, or lacks the key but cannot vote, and so may have lost it
};

// How the holder of a lock describes itself: HolderIdentity, AcquireOptions::note, and when it got the lock.
struct HolderInfo {
  std::string host;
  std::string program;
  std::int64_t process_id = 0;
  std::string note;                              // often empty
  std::chrono::system_clock::time_point since;   // by the holder's clock
  std::optional<std::string> value{};            // AcquireOptions::value, if the holder has set one
  std::optional<std::uint64_t> fencing_token{};  // if it has one; not from the agent
};

// One of the clients that hold a lock together; see shared_mutex.h and semaphore.h.
struct Holder {
  std::string token;
  int permit = 0;  // the number of its permit; 0: it is a reader
  std::chrono::milliseconds time_left{0};
  std::optional<HolderInfo> info{};  // as in Inspection::info
};

// What one node answered about a lock's key.
struct NodeKey {
  std::string node;  // NodeUrl::label(), never a password
  KeyState state = KeyState::unreachable;
  // The value of the key, which may be any bytes. For a shared lock: the tokens of all holders, separated by
  // spaces.
  std::string owner;
  std::string type;                                    // only for wrong_type: the answer to TYPE
  std::optional<std::chrono::milliseconds> time_left;  // only for held
  Cause cause = Cause::none;                           // only for unreachable and refused
  std::string text;                                    // only for unreachable and refused: the error message
  std::chrono::microseconds elapsed{0};
  std::vector<Holder> holders;  // only for a shared lock
};

// What the answers of all nodes together say about the lock.
enum class Verdict : std::uint8_t {
  free,  // q nodes that may vote do not have the key
  held,  // q nodes store the key of the same owner
  // Some nodes store keys, but no owner has q of them. The nodes that did not answer cannot change that. So
  // nobody holds the lock.
  split,
  uncertain  // too few nodes answered to decide, or too few of them may vote
};

// The state of one lock on all nodes.
struct Inspection {
  std::string name;
  Verdict verdict = Verdict::uncertain;
  std::string owner;  // only for held; for a shared lock: the holder with the most time left
  // Only for held: how long the owner still has its key on at least q nodes.
  std::optional<std::chrono::milliseconds> time_left;
  std::vector<NodeKey> nodes;
  std::vector<std::string> faults;  // one line each, for instance: no expiry, wrong type, split votes
  std::vector<Holder> holders;      // only for a shared lock: all that hold it on at least q nodes
  // Who holds the lock. Only for held, and not for a shared lock. A holder stores this when it extends the
  // lock for the first time, which is after a third of the ttl. So a lock that is held only briefly has none.
  std::optional<HolderInfo> info{};
  // How many clients wait for the lock in the queues of at least q nodes. Each client counts once, however
  // many of its threads wait. Empty if fewer than q nodes answered.
  std::optional<std::size_t> waiting{};
};

[[nodiscard]] REDLOCK_API std::string_view to_string(KeyState state);
[[nodiscard]] REDLOCK_API std::string_view to_string(Verdict verdict);

// Shows who holds each of the locks in `names`. Unreachable nodes are not an error: each inspection lists
// them. Error: invalid.
REDLOCK_API expected<std::vector<Inspection>, Error> inspect(const ClientOptions& options,
                                                             const std::vector<LockName>& names);

// Like inspect(), for more locks than you want to keep in memory. Calls `take` on the caller's thread with a
// few hundred inspections at a time, in the order of `names`. The call ends early if `take` returns false.
//
// The nodes serve other clients between two steps. If a node is silent, later steps go on without it until it
// answers again. Error: invalid.
REDLOCK_API expected<void, Error> inspect_in_steps(const ClientOptions& options,
                                                   std::span<const LockName> names,
                                                   const std::function<bool(std::vector<Inspection>)>& take);

// Which locks find_locks() looks for.
struct FindOptions {
  // The whole name, as in a shell: `*` stands for any characters, `?` for one, `[abc]` for one of these. A
  // backslash before such a character makes it an ordinary one.
  std::string pattern = "*";
  // Called a few times a second, on the caller's thread. `keys` is about how many keys a node has, and `read`
  // how many of them it has read. Locks may be a small part of them. If `keys` is 0, it is not known yet.
  std::function<void(std::size_t read, std::size_t keys)> progress{};
  std::stop_token stop{};  // ends the search; the result has what was found until then
};

// The result of find_locks().
struct FoundLocks {
  std::vector<LockName> names;  // sorted
  // False if too few nodes answered and may vote to find every lock, or if `stop` was requested. `nodes`
  // says why, for instance which permission is missing.
  bool complete = false;
  std::vector<NodeReport> nodes;  // only the nodes that were asked
};

// Finds the locks that clients hold, by their names. Pass the names to inspect() to learn who holds them.
//
// A held lock has a key on q nodes. So the call asks only as many nodes as have at least one of them. It
// reads their keys in small steps (SCAN), and serves other clients between two steps. With a million keys, it
// takes a few seconds. Error: invalid.
REDLOCK_API expected<FoundLocks, Error> find_locks(const ClientOptions& options,
                                                   const FindOptions& call = {});

// The result of extend().
struct Extension {
  std::chrono::milliseconds validity{0};  // how long the holder may now rely on the lock
  std::vector<NodeReport> nodes;
};

// Extends a lock if `token` holds it on q nodes. The call never shortens a key's TTL. Once q nodes have
// confirmed the lock, the call restores the key on any node that has lost it.
//
// Errors: invalid, lost (the token does not hold the lock), denied, too_slow, no_quorum.
REDLOCK_API expected<Extension, Error> extend(const ClientOptions& options, const LockName& name,
                                              const Token& token, std::chrono::milliseconds ttl);

// The result of release().
struct Release {
  Released result = Released::unknown;
  std::vector<NodeReport> nodes;
};

// Deletes the lock on every node where `token` holds it. Errors: invalid, denied, no_quorum (fewer than q
// nodes answered).
REDLOCK_API expected<Release, Error> release(const ClientOptions& options, const LockName& name,
                                             const Token& token);

struct BreakOptions {
  // Delete the keys at once, without waiting until the holder's lease is over. Use this only if the holder is
  // known to be dead. A holder that still runs does not notice the deletion, and continues to work beside the
  // next holder. If nobody else got the lock, its next extension sets the keys again.
  bool now = false;
  // Break the lock only if its owner, as shown by inspect(), is in this list. Without a list, any owner loses
  // the lock.
  std::optional<std::vector<std::string>> owners{};
  // Called a few times a second while break_lock() waits, on the caller's thread. `left` is how long the
  // holder may still rely on the lock.
  std::function<void(std::chrono::milliseconds left)> progress{};
  std::stop_token stop{};  // ends the wait; the keys of this call then expire by themselves
};

// The result of breaking a lock.
enum class BreakResult : std::uint8_t {
  broken,   // nobody holds the lock any more, and its keys are deleted
  nothing,  // q nodes answered, and none of them had the key
  // BreakOptions::stop ended the call early. The former owner has lost the lock, and other clients can get it
  // after Break::expires_in.
  interrupted
};

// What break_lock() did on one node.
struct BrokenKey {
  NodeKey found;        // what the node stored before the call
  bool broken = false;  // the former owner has no key on this node, and perhaps never had one
};

// The result of break_lock().
struct Break {
  BreakResult result = BreakResult::nothing;
  std::vector<BrokenKey> nodes;
  std::chrono::milliseconds waited{0};
  // 0 if this call left no keys on the nodes. Otherwise the time until the last of them expires.
  std::chrono::milliseconds expires_in{0};
};

[[nodiscard]] REDLOCK_API std::string_view to_string(BreakResult result);

// Ends a lock, whichever client holds it. Also works for keys of any type, and for keys without an expiry.
//
// Deleting the keys is not enough, because a running holder would set them again. So the call first replaces
// the owner of each key by a new, secret token. The holder's next extension then reports that the lock is
// lost. But until then, the holder relies on the lock, and nobody else may get it. So the call keeps the keys
// for their longest remaining TTL on any node, plus the drift. Then it deletes them and returns.
//
// Errors:
// - contended: another client got the lock during the call, or the lock's owner is not in `owners`; inspect
//   the lock again
// - no_quorum: the call could replace the owner on fewer than q nodes only, so a running holder may keep the
//   lock. Or fewer than q nodes confirmed the deletion, so the lock may be blocked until its keys expire.
// - cancelled: `stop` was requested before the call changed anything
// - invalid, denied
REDLOCK_API expected<Break, Error> break_lock(const ClientOptions& options, const LockName& name,
                                              const BreakOptions& call);

}  // namespace redlock::admin
