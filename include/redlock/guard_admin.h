// Calls for operators about the guard, which finds nodes that may have forgotten locks (see GuardOptions).
// They prepare a new deployment, show the state of its nodes, and find problems early. The commands `redlock
// init`, `status` and `doctor` show the same results.
//
// Each call connects, asks all nodes in parallel, and returns. Errors: any of these calls can also return
// `overloaded`, if the process has no file descriptor left.
//
// The guard's mark is a key on each Redis server, and a row in each database. It identifies the server that
// was ready to vote, and has the settings of the deployment. If the server has lost its data since, the mark
// no longer fits. A node *settles* while its votes do not count because it may have forgotten locks. Of these
// calls, only init(), heal() and reconfigure() make a node settle.
//
// Threads: any thread may call these functions. They share no state, and each call runs its own event loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::admin {

// Whether the votes of a node count, and if not, why.
enum class GuardState : std::uint8_t {
  ready,     // its votes count
  settling,  // it may have forgotten locks; its votes count once all of those have expired
  // The node is new or was emptied, so it has no mark. init() or the next client makes it settle.
  unmarked,
  changed,  // restarted, promoted or has evicted keys since it got its mark; the next client makes it settle
  // The node's mark and the ClientOptions differ in the number of nodes, max_ttl or the deployment name. The
  // node's votes do not count for clients with these options.
  mismatched,
  evicting,     // its maxmemory-policy may delete locks undetected; its votes do not count
  replica,      // not a master; its votes do not count
  same_server,  // a second address of another node; it has no vote. With the guard off, no vote counts
  off,          // GuardOptions::enabled is false; its votes count even if it has forgotten locks
  refused,      // the node answered with an error, or does not accept the writes that a lock needs
  unreachable,  // the node did not answer
  // The nodes keep a list of those that vote, and this one is not on it, perhaps because it was replaced. Its
  // votes do not count.
  not_listed
};
[[nodiscard]] REDLOCK_API std::string_view to_string(GuardState state);

// ---- init ------------------------------------------------------------------------------------------------

struct InitOptions {
  // Mark nodes as ready at once, without settling. Use this only if no client acquired or extended a lock on
  // these nodes within the last max_ttl, as on servers that a test has just created. Otherwise two clients
  // can hold the same lock.
  bool force = false;                      // all nodes
  std::vector<std::string> force_nodes{};  // only these, by URL or label; other nodes stay unchanged
  // Called about once a second while init() waits, with the time until all nodes have settled.
  std::function<void(std::chrono::milliseconds)> progress{};
  std::stop_token stop{};  // ends the wait within about a second; the nodes go on settling
};

// What init() did with one node.
enum class InitOutcome : std::uint8_t {
  marked,     // ready now; after reconfigure(): settling
  untouched,  // it was ready already, `force_nodes` does not list it, or another node was refused
  refused,    // because of this node, nothing was written to any node
  failed      // a write failed or has an unknown result, or the node did not become ready
};
[[nodiscard]] REDLOCK_API std::string_view to_string(InitOutcome outcome);

// The result of init() for one node.
struct NodeInit {
  std::string node;  // NodeUrl::label(), never a password
  GuardState found = GuardState::unreachable;
  InitOutcome outcome = InitOutcome::untouched;
  std::string text;  // for refused and failed: the reason and what to do, in one line
  Cause cause = Cause::none;
  std::chrono::milliseconds settling{0};  // after reconfigure(): how long the node settles from now on
};

// The result of init().
struct Init {
  bool done = false;     // no node was refused or has failed
  bool written = false;  // at least one node was written
  std::vector<NodeInit> nodes;
  std::vector<std::string> notes;  // hints for the caller, one line each
};

// Makes new and restarted nodes settle, as a client would, and blocks until all nodes vote. A new node looks
// like one that has lost its locks, so that takes about max_ttl. If all nodes are ready, it returns at once.
// Before it writes anything, it checks the nodes. Each must answer, be a master, not be `evicting` or
// `mismatched`, and be a separate server.
//
// `force` and `force_nodes` skip the settling. They are refused while the nodes store a long lock (see
// LongLocks), or if that cannot be checked.
//
// It is safe to run two such calls at the same time. Errors: invalid, cancelled.
REDLOCK_API expected<Init, Error> init(const ClientOptions& options, const InitOptions& call = {});

// The options of reconfigure().
struct ReconfigureOptions {
  // The nodes that the new settings leave out are shut down for good. Without this, the call is refused if
  // they are a majority of the old nodes, since they would keep granting locks to clients with the old
  // settings. It also confirms that a master's missing replicas are off for good, so that the master votes
  // without them.
  bool old_is_off = false;
};

// Writes a new number of nodes, max_ttl and deployment name to all nodes, and makes them settle. While they
// settle, no client gets a lock. So clients with the new settings begin only after all old locks have
// expired. It checks the nodes as init() does, but accepts any mark.
//
// Long locks (see LongLocks) stay held. If the call adds or removes a node, it is refused while one of them
// outlasts the settling, or if that cannot be checked. Error: invalid.
REDLOCK_API expected<Init, Error> reconfigure(const ClientOptions& options,
                                              const ReconfigureOptions& call = {});

// The options of heal().
struct HealOptions {
  // Called before heal() blocks, with the expected duration.
  std::function<void(std::chrono::milliseconds)> on_wait{};
};

// Gives these nodes, by URL or label, the settings of `options`, and makes them settle. Use it for a corrupt
// mark, or if a client with other settings has marked an emptied node and no other client repaired that in
// time. That client may hold a lease there, so the call first closes the node and blocks for that client's
// max_ttl. The other nodes stay as they are.
//
// Nothing is written unless each of these nodes is `mismatched` and belongs to the deployment, and a majority
// of all nodes has the settings of `options`. The call is also refused while the nodes store a long lock (see
// LongLocks), or if that cannot be checked. Error: invalid.
REDLOCK_API expected<Init, Error> heal(const ClientOptions& options, const std::vector<std::string>& nodes,
                                       const HealOptions& call = {});

// The tables in which a database keeps locks.
struct NodeTables {
  std::string node;  // NodeUrl::label(), never a password
  std::string sql;   // the statements that make the tables, each with a semicolon, and a comment
};

// Returns the statements for each database among the nodes, without connecting to it. Clients make missing
// tables themselves. An administrator needs these statements only if the user of the clients may not do that.
// Error: invalid, also if none of the nodes is a database.
REDLOCK_API expected<std::vector<NodeTables>, Error> table_statements(const ClientOptions& options);

// ---- status ----------------------------------------------------------------------------------------------

struct NodeStatus {
  std::string node;  // NodeUrl::label(), never a password
  GuardState state = GuardState::unreachable;
  std::optional<std::chrono::milliseconds> settling_left;  // only for settling
  std::string version;  // the product's own version: 8.1.1 for Valkey 8.1.1
  std::string role;     // "master" or "replica"
  // Identifies the running server process; changes with each restart. Empty for a database.
  std::string run_id;
  // The node's wall clock minus this machine's, accurate to ± clock_uncertainty.
  std::optional<std::chrono::microseconds> clock_offset;
  std::chrono::microseconds clock_uncertainty{0};
  std::optional<std::chrono::microseconds> round_trip;  // the shortest of several
  std::optional<std::chrono::seconds> uptime;           // not set for a database
  std::optional<std::size_t> locks;                     // number of keys with ClientOptions::prefix
  bool more_locks = false;                              // counting stopped early, so there may be more locks
  Cause cause = Cause::none;  // for refused and unreachable; not_listed for a mismatched outsider
  std::string text;           // the server's message, or for mismatched: which settings differ
  std::string product;        // "redis", "valkey", "dragonfly", "postgresql", "mariadb", "sqlite", ...
};

// A lock whose key outlasts the time for which a node settles. Only agents up to version 0.8 grant such
// locks.
struct LongLock {
  std::string key;   // with its prefix
  std::string name;  // empty if the key does not begin with ClientOptions::prefix
  std::optional<std::chrono::milliseconds> time_left;  // not set if the lock never expires
};

// The long locks of all prefixes, on any node that answers. Settling does not protect them: if nodes lose
// their data, a second client can get such a lock. So let them expire, release them or break them before you
// restart or replace a node.
struct LongLocks {
  std::size_t count = 0;
  std::vector<LongLock> longest{};  // up to ten of them, in the order of falling time left
  bool complete = false;            // otherwise there may be more: too few nodes answered, or `error` is set
  std::string error{};              // why a node that answers could not be checked, in one line
};

// The state of all nodes, and whether clients can get locks.
struct Status {
  std::vector<NodeStatus> nodes;
  int quorum = 0;
  int voting = 0;      // number of nodes whose votes count
  bool ready = false;  // voting is at least quorum
  // If not ready: time until enough nodes have settled. Without a value, the deployment does not become ready
  // by itself, and an operator must act.
  std::optional<std::chrono::milliseconds> ready_in;
  // The node that is being replaced, and the one that takes its place; see redlock/replace.h. Empty if there
  // is none.
  std::string leaving;
  std::string joining;
  LongLocks long_locks{};  // only with StatusOptions::count_locks
};

// The options of status().
struct StatusOptions {
  // Count the locks on each node, and find the long locks. That reads up to 20 000 keys and all long
  // locks, so leave it out if you call status() often.
  bool count_locks = true;
};

// Returns the state of all nodes. Unreachable nodes are not an error: the result lists them. Error: invalid.
REDLOCK_API expected<Status, Error> status(const ClientOptions& options, const StatusOptions& call = {});

// ---- doctor ----------------------------------------------------------------------------------------------

enum class Severity : std::uint8_t {
  note,     // useful to know, or a check that was not possible
  warning,  // locks may be refused or lost, or may become unsafe if something else fails, too
  error     // clients cannot get locks now, or two clients can hold the same lock
};
[[nodiscard]] REDLOCK_API std::string_view to_string(Severity severity);

// One problem that doctor() found.
struct Finding {
  // A fixed name such as "evicting" or "same-host", which programs can rely on. docs/reference/errors.md
  // lists them.
  std::string id;
  Severity severity = Severity::note;
  std::vector<std::string> nodes;  // labels; empty if it concerns the whole deployment
  std::string what;                // one line
  std::string remedy;              // one line; may be empty
};

// The options of doctor().
struct DoctorOptions {
  // The user whose permissions are checked. If empty, the user that ClientOptions logs in as.
  std::string lock_user{};
};

// Lists current and expected problems of the nodes, the worst first. It changes nothing on the nodes. If the
// client's user may not run a command that a check needs, the result has a note about that. Error: invalid.
REDLOCK_API expected<std::vector<Finding>, Error> doctor(const ClientOptions& options,
                                                         const DoctorOptions& call = {});

}  // namespace redlock::admin
