// What administration asks of one node, in typed form. Redis servers answer it with commands (redis_admin.h), and
// databases with statements (database_admin.h).
//
// Each call returns at once. `done` is called exactly once, perhaps from inside the call. If the node does not answer
// within the connect timeout, `done` gets that as the cause. Requests to one node are executed in their order.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "admin/access/node_probe.h"
#include "core/base/time.h"
#include "core/guard/guard_facts.h"
#include "core/guard/voters.h"
#include "redlock/admin.h"
#include "redlock/token.h"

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
  Token token;                      // the new owner
  core::Millis ttl{0};              // how long the lock lives now, unless it has more left already
  std::vector<std::string> owners;  // only locks of these owners may be taken
};
struct TakenOver {
  bool done = false;  // false if the lock has an owner that is not in `owners`, or if the node did not answer
  NodeKey before;     // what the node stored before; `cause` and `text` say why it did not answer
};

// Some of the keys that match a pattern.
struct KeyPage {
  Cause cause = Cause::none;  // if set, there are no keys, and `text` says why
  std::string text{};
  std::vector<std::string> keys{};
  std::string next{};  // where to go on; empty at the end
};

struct ClockAnswer {
  std::optional<core::Micros> time;  // the node's clock, since 1970; not set if the node did not tell
  core::Micros elapsed{0};
};

// Writes the guard's mark.
struct MarkOrder {
  core::Mark mark;
  std::string expected;  // the mark that the node has now, as NodeProbe::mark; empty if it has none
  // Replace a mark with any deployment settings, and let the node settle. Otherwise it is ready at once.
  bool reconfigure = false;
  core::Millis grace{0};     // with reconfigure: the guard's grace, or 0 if the node needs none
  core::Millis settling{0};  // with reconfigure: how long the node settles, the grace included
  // With reconfigure: the node settles for ever, since it was replaced once. Let it begin anew.
  bool settles_anew = false;
  std::string voters{};  // with reconfigure: the list of nodes to store; empty: none
};
struct MarkAnswer {
  // `unneeded` if the node has another mark than expected. Then nothing was written. Not set if the node
  // answered with an error, or not at all.
  std::optional<core::MendResult> result;
  bool answered = false;  // otherwise the mark may have been written
  Cause cause = Cause::none;
  std::string text;
};

struct Written {
  bool done = false;      // false if the node did not answer, refused, or had something else than expected
  std::string refusal{};  // the error of a node that does not write now, such as one with a full disk
};

class NodeAdmin {
 public:
  template <class Answer>
  using Done = std::function<void(Answer)>;

  NodeAdmin() = default;
  NodeAdmin(const NodeAdmin&) = delete;
  NodeAdmin& operator=(const NodeAdmin&) = delete;
  virtual ~NodeAdmin() = default;

  // ---- locks. `key` is the prefix and the lock's name.
  // Returns everything in NodeKey but `node`.
  virtual void read_key(const std::string& key, Done<NodeKey> done) = 0;
  // Returns one answer for each question, or none at all if the node did not answer.
  virtual void describe(std::vector<HolderQuestion> questions, Done<std::vector<HolderAnswer>> done) = 0;
  virtual void take_over(const std::string& key, const TakeOver& request, Done<TakenOver> done) = 0;
  // Frees the lock if `token` has it, and hands it to the first client that waits. `done` gets true if the token
  // certainly has the lock no more.
  virtual void remove(const std::string& key, Token token, Done<bool> done) = 0;

  // ---- search. Patterns are for the whole key (pattern.h).
  // Returns about how many keys the node has, in `keys`; 0 if that is not known.
  struct Size {
    Cause cause = Cause::none;
    std::string text{};
    std::size_t keys = 0;
    core::Micros elapsed{0};
  };
  virtual void count_keys(Done<Size> done) = 0;
  // Reads about kKeysPerPage keys, and returns those that match, without the library's own. A search begins with
  // an empty `from`, and goes on with KeyPage::next. A key may be returned twice.
  virtual void find_keys(const std::string& pattern, const std::string& from, Done<KeyPage> done) = 0;

  // ---- the node itself
  // Returns everything in NodeProbe but `node`, and `state` only if the node cannot be used.
  virtual void probe(bool guarded, Done<NodeProbe> done) = 0;
  virtual void read_clock(Done<ClockAnswer> done) = 0;
  virtual void write_mark(const MarkOrder& order, Done<MarkAnswer> done) = 0;
  // The next two are only for nodes whose probe has a list of the nodes that vote.
  virtual void write_voters(const core::Voters::Write& /*write*/, Done<Written> done) { done({}); }
  // Makes the node settle for ever. `now` is its clock.
  virtual void settle_for_ever(core::Micros /*now*/, Done<Written> done) { done({}); }
};

// About how many keys find_keys() reads at once. That takes a Redis server about 0.4 ms, in which it serves nobody
// else. A reply with so many keys is never too large for the decoder of replies.
inline constexpr std::size_t kKeysPerPage = 500;

}  // namespace redlock::admin
