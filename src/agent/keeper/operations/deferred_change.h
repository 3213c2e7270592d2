// A release or an extension that a client has asked for, and that has failed because too few nodes vote. This
// class knows the next step that makes it take effect; backlog.h decides when to take that step.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "agent/keeper/commands/transaction.h"
#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

struct DeferredChange : std::enable_shared_from_this<DeferredChange> {
  enum class Result : std::uint8_t {
    open,
    released,
    dropped,  // a stored long lock stays held, because the release may not be meant for its present state
    closed    // the lock lasts as long as requested, has ended, or was changed by a later command
  };
  using Done = std::function<void(Result)>;

  DeferredChange(Change asked, Instant at) : change(std::move(asked)), received(at) {}

  // Whether a lock with this token and KeyState::change still lacks the change.
  [[nodiscard]] bool concerns(Token token, std::uint64_t id) const {
    return token == change.token && (id == change.change || bases.contains(id));
  }
  // Returns what Redis would have at this time instead of such a state.
  [[nodiscard]] KeyState applied_to(KeyState state, Instant at) const;
  // Takes the next step for a lock that looks like this. Calls `done` once, perhaps before it returns.
  void advance(Nodes& nodes, Store& store, const Peek& peek, const Done& done) const;

  const Change change;
  const Instant received;  // the TTL counts from here
  // The values of KeyState::change to which it applies. All existed before the client got its error, so the
  // change never affects a lock that was acquired or extended afterwards. With none, the lock is only
  // lengthened.
  std::set<std::uint64_t> bases{};
  // The script also sets a key by which it detects that it is repeated. A peek may miss that key, so an
  // earlier try may have left one level of a reentrant lock already, unless the lock still has its first
  // value.
  bool has_latch = false;
  // If false and the lock lasts longer, the cause is a later extension through another agent.
  bool may_shorten = true;
  std::vector<Message> messages{};

 private:
  [[nodiscard]] Millis left(Instant at) const;
  void release(Nodes& nodes, Store& store, const Peek& peek, const Done& done) const;
  void record(Nodes& nodes, Store& store, const Peek& peek, const Done& done) const;
};

}  // namespace redlock::keeper
