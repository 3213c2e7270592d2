#include "agent/server/moving_locks.h"

#include <utility>

#include "agent/keeper/state/contents.h"

namespace redlock::agent {

using keeper::Made;
using keeper::Outcome;

OldServer::Done MovingLocks::then(const Made& failed, std::function<void(bool)> next) {
  return [this, failed, next = std::move(next)](const expected<bool, std::string>& is_ours) {
    keeper_.nodes.later([=] { is_ours ? next(*is_ours) : failed(unexpected<std::string>(is_ours.error())); });
  };
}

void MovingLocks::look(const std::string& name, keeper::Looked done) {
  locks_.look(name, [this, name, done = std::move(done)](expected<KeyState, std::string> found) {
    if (!found || found->kind != KeyState::Kind::missing) return done(std::move(found));
    old_->look(name, [this, done](const expected<KeyState, std::string>& old) {
      keeper_.nodes.later([=] { done(old); });
    });
  });
}

void MovingLocks::make(const Change& change, Made done) {
  if (keeper::read_contents(change.value).type != keeper::Contents::Type::string)
    return keeper_.nodes.later([done] {
      done(unexpected<std::string>(
          "ERR --also supports only locks stored as strings; if your locks use another data type, omit "
          "--also and switch all clients to the agent at the same time"));
    });
  if (change.kind == Change::Kind::take) return take(change, done);
  if (change.token == Token{}) return take_over(change, done);
  locks_.make(change, [this, change, done = std::move(done)](expected<Outcome, std::string> outcome) {
    if (outcome && outcome->made) return follow(change, *outcome, done);
    if (outcome || change.kind != Change::Kind::release) return done(std::move(outcome));
    // The nodes may have deleted the keys nevertheless, so that a repetition would find nothing to release.
    const auto failed = [done, outcome](const auto& /*result*/) { done(outcome); };
    old_->release(change.name, change.before, then(failed, failed));
  });
}

// Lengthens the TTL, so that the key on the old server outlasts the keys on the nodes. While the nodes have a
// lock, it is then never free on the old server.
Change MovingLocks::for_old(Change change) const {
  if (change.ttl != keeper::kEndless) change.ttl += change.ttl / 50 + 2 * keeper_.nodes.margin();
  return change;
}

// Extends or releases a lock that exists only on the old server, because it was taken there without the
// agent. An extension also takes the lock on the nodes, so that it survives the end of the migration.
void MovingLocks::take_over(const Change& change, const Made& done) {
  const auto only_on_old = then(done, [done](bool is_ours) { done(Outcome{is_ours}); });
  if (change.kind == Change::Kind::release) return old_->release(change.name, change.before, only_on_old);
  // A command such as SET KEEPTTL can keep a TTL that the nodes must not grant.
  if (change.ttl > keeper_.nodes.config().max_ttl) return old_->extend(change, false, only_on_old);
  const Change take{Change::Kind::take, change.name, change.value, change.ttl};
  old_->extend(for_old(change), false,
               then(done, [=, this](bool is_ours) { is_ours ? locks_.make(take, done) : done(Outcome{}); }));
}

void MovingLocks::take(const Change& change, const Made& done) {
  const auto on_nodes = [this, change, done](const expected<Outcome, std::string>& outcome) {
    if (outcome && outcome->made) return done(outcome);
    const auto given_back = [done, outcome](const auto& /*result*/) { done(outcome); };
    old_->release(change.name, change.value, then(given_back, given_back));
  };
  // If the old server gives no answer, do not delete the key, although it may have been set. The key could
  // belong to another holder with the same value.
  old_->take(for_old(change), then(done, [=, this](bool is_ours) {
               is_ours ? locks_.make(change, on_nodes) : done(Outcome{});
             }));
}

// Does on the old server what was done on the nodes.
void MovingLocks::follow(const Change& change, const Outcome& outcome, const Made& done) {
  // The release succeeds even if the key is already gone from the old server.
  if (change.kind == Change::Kind::release)
    return old_->release(change.name, change.before, then(done, [done, outcome](bool) { done(outcome); }));
  if (change.is_tentative)
    return old_->lengthen(change.name, change.before, for_old(change).ttl,
                          then(done, [done, outcome](bool) { done(outcome); }));
  old_->extend(for_old(change), true, then(done, [=, this](bool is_ours) {
                 if (is_ours) return done(outcome);
                 // Somebody else has the lock on the old server. So the nodes must not keep it either.
                 locks_.make({.kind = Change::Kind::release, .name = change.name, .token = change.token},
                             [done](const auto&) { done(Outcome{}); });
               }));
}

}  // namespace redlock::agent
