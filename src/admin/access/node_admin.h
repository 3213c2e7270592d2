// The interface through which administration calls talk to one node. It is implemented with commands for
// Redis servers (redis_admin.h), and with SQL statements for databases (src/databases/admin).
//
// Each call returns at once. `done` is called exactly once, perhaps from inside the call. If the node does
// not answer within the connect timeout, the answer passed to `done` has a Cause that says so. Requests to
// one node are executed in the order of the calls.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/access/node_probe.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/guard/voters.h"
#include "redlock/admin.h"
#include "redlock/token.h"
#include "storage/core/long_index.h"

namespace redlock::admin {

// Asks who holds one lock, and who waits for it.
struct HolderQuestion {
  std::string key;                  // the prefix and the lock's name
  std::vector<std::string> tokens;  // of the holders
};
struct HolderAnswer {
  // The ids of the clients in the node's wait queue. Not set if the node did not tell.
  std::optional<std::vector<std::string>> waiting;
  std::vector<std::optional<HolderInfo>> holders;  // in the order of the tokens
};

// Takes a lock from its owner, for `redlock break`.
struct TakeOver {
  Token token;  // the new owner
  // The key's new TTL. A key that has more time left keeps that time, unless it is an agent's.
  core::Millis ttl{0};
  std::vector<std::string> owners;  // only locks of these owners may be taken
};
struct TakenOver {
  bool done = false;  // false if the lock has an owner that is not in `owners`, or if the node did not answer
  NodeKey before;     // what the node stored before; `cause` and `text` say why it did not answer
  bool of_agent = false;  // the owner has an agent's record
};

// Some of the keys that match a pattern.
struct KeyPage {
  Cause cause = Cause::none;  // if set, there are no keys, and `text` says why
  std::string text{};
  std::vector<std::string> keys{};
  std::string next{};  // pass this as `from` to get the next page; empty after the last page
};

// Some buckets of the index of long locks, including their stale entries.
struct IndexPage {
  std::vector<core::IndexEntry> entries{};
  Cause cause = Cause::none;  // if set, entries or their TTLs are missing, and `text` says why
  std::string text{};
};
// A page can keep a busy server occupied for longer than a vote.
inline constexpr core::Millis kIndexTimeout{2000};

struct ClockAnswer {
  std::optional<core::Micros> time;  // the node's clock, since 1970; not set if the node did not tell
  core::Micros elapsed{0};
};

// The arguments of NodeAdmin::write_mark().
struct MarkOrder {
  // If set, a Redis server gets only this order, exactly as from a client. A database ignores it.
  std::optional<core::GuardOrder> as_client;
  core::Mark mark;
  std::string expected;  // the mark that the node has now, as NodeProbe::mark; empty if it has none
  // If true, overwrite the mark whatever deployment settings it has, and make the node settle. If false, the
  // node is ready at once.
  bool reconfigure = false;
  core::Millis grace{0};     // with reconfigure: the guard's grace, or 0 if the node needs none
  core::Millis settling{0};  // with reconfigure: how long the node settles, the grace included
  // With reconfigure: the node was once replaced, and therefore settles for ever. Give it a normal settling
  // time instead.
  bool settles_anew = false;
  std::string voters{};  // with reconfigure: the list of nodes to store; empty: none
  std::optional<core::Receipt> receipt{};
  std::optional<core::RecordChange> record{};
};
// The order that gives this node the settings of `options`.
MarkOrder mark_order(const NodeProbe& probe, const ClientOptions& options);
struct MarkAnswer {
  // `unneeded` if the node has another mark than expected. Then nothing was written. Not set if the node
  // answered with an error, or not at all.
  std::optional<core::OrderResult> result;
  bool answered = false;  // if false, it is unknown whether the mark was written
  Cause cause = Cause::none;
  std::string text;
};

struct Written {
  bool done = false;      // false if the node did not answer, refused, or stored an unexpected value
  std::string refusal{};  // the node's error if it refused the write, for example because its disk is full
};

class NodeAdmin {
 public:
  template <class Result>
  using Done = std::function<void(Result)>;

  NodeAdmin() = default;
  NodeAdmin(const NodeAdmin&) = delete;
  NodeAdmin& operator=(const NodeAdmin&) = delete;
  virtual ~NodeAdmin() = default;

  // ---- locks. `key` is the prefix and the lock's name.
  // Fills in all of NodeKey except `node`, which the caller sets.
  virtual void read_key(const std::string& key, Done<NodeKey> done) = 0;
  // Returns one answer for each question, or none at all if the node did not answer.
  virtual void describe(std::vector<HolderQuestion> questions, Done<std::vector<HolderAnswer>> done) = 0;
  virtual void take_over(const std::string& key, const TakeOver& request, Done<TakenOver> done) = 0;
  // Frees the lock if `token` has it, and hands it to the first client that waits. `done` gets true if the
  // token certainly no longer holds the lock.
  virtual void remove(const std::string& key, Token token, Done<bool> done) = 0;

  // ---- search. Patterns are for the whole key (pattern.h).
  // The answer of count_keys(). `keys` is the approximate number of keys on the node, or 0 if that is
  // unknown.
  struct Size {
    Cause cause = Cause::none;
    std::string text{};
    std::size_t keys = 0;
    core::Micros elapsed{0};
  };
  virtual void count_keys(Done<Size> done) = 0;
  // Reads about kKeysPerPage keys, and returns those that match, except redlock's internal keys. A search
  // begins with an empty `from`, and goes on with KeyPage::next. A key may be returned twice.
  virtual void find_keys(const std::string& pattern, const std::string& from, Done<KeyPage> done) = 0;
  // Reads a page of the index of long locks, with the locks of all prefixes, and the TTL of each key on it.
  virtual void read_index(core::IndexRange range, Done<IndexPage> done) = 0;

  // ---- the node itself
  // Reads the node's state. Leaves NodeProbe::node to the caller, and sets `state` only if the node cannot be
  // read. `guarded` says whether the guard is on. If so, a server whose INFO lacks fields that the guard
  // needs counts as refused.
  virtual void probe(bool guarded, Done<NodeProbe> done) = 0;
  // Like probe(true), but reads only what the guard needs, and so does not wait for a locked table.
  virtual void verify(Done<NodeProbe> done) { probe(true, std::move(done)); }
  // Infers whether the node would store a lock, for callers that must not change any data. Others ask for a
  // vote (trial_votes.h). A user who may only read passes, since it says nothing about the clients' user. If
  // writes are paused, later requests on the node's connection are blocked as well, so run this check last.
  virtual void check_writes(Done<WriteError> done) = 0;
  // Returns the GRANT statements that the user of a database still needs, or an empty text.
  virtual void missing_grants(const NodeProbe& /*probe*/, Done<std::string> done) { done({}); }
  // Returns why the database's missing tables would not be created, or why its tables are ambiguous, or an
  // empty text.
  virtual void table_conflict(Done<std::string> done) { done({}); }
  virtual void read_clock(Done<ClockAnswer> done) = 0;
  virtual void write_mark(const MarkOrder& order, Done<MarkAnswer> done) = 0;
  // write_voters() and settle_for_ever() work only on Redis servers. A database keeps no list of the nodes
  // that vote.
  virtual void write_voters(const core::Voters::Write& /*write*/, Done<Written> done) { done({}); }
  // Makes the node settle for ever. `now` is the time on the node's clock.
  virtual void settle_for_ever(core::Micros /*now*/, Done<Written> done) { done({}); }
};

// About how many keys find_keys() reads at once. That takes a Redis server about 0.4 ms, in which it serves
// nobody else. A reply with so many keys is never too large for the decoder of replies.
inline constexpr std::size_t kKeysPerPage = 500;

}  // namespace redlock::admin
