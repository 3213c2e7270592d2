#include "keeper/locks/locks.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/hex.h"
#include "keeper/locks/changing.h"
#include "keeper/locks/taking.h"
#include "keeper/state/contents.h"
#include "redlock/name.h"

namespace redlock::keeper {
namespace {

// How often the agent searches for overdue locks within max_ttl. A lock is overdue a quarter of max_ttl after its
// last renewal, so it is found within a third of max_ttl.
constexpr int kSearchesInMaxTtl = 15;
// If a node lists this many overdue locks, it may have cut the list short. The next search then follows after
// kSoon.
constexpr std::size_t kManyOverdue = 500;
constexpr Micros kSoon{100'000};
constexpr int kMostTriesToFence = 4;

}  // namespace

Locks::Locks(Keeping keeping)
    : keeping_(std::move(keeping)),
      nodes_(keeping_.nodes),
      polling_(nodes_),
      losses_(nodes_, [this](const std::string& name, Reading::Done done) { read(name, std::move(done)); }),
      alarm_(nodes_) {
  keeping_.idle = [this](const std::string& name) {
    if (const auto found = locks_.find(name); found != locks_.end()) locks_.erase(found);
  };
  nodes_.later([this] { find_overdue(); });
}

Lock& Locks::at(const std::string& name) {
  auto& lock = locks_[name];
  if (!lock) lock = std::make_shared<Lock>(keeping_, name);
  return *lock;
}

KeyState Locks::known(const std::string& name) {
  const auto found = locks_.find(name);
  if (found == locks_.end() || !found->second->known) return {};
  const Known& known = *found->second->known;
  if (!known.confirmed || known.value.kind != Value::Kind::stored || !found->second->leads(known.token))
    return {};
  const auto life = std::chrono::floor<Millis>(core::remaining(known.key_end, nodes_.now()));
  return {KeyState::Kind::held,
          known.token,
          known.value.text,
          known.value.left(life),
          known.value.id(),
          false,
          true};
}

void Locks::read(const std::string& name, Reading::Done done) {
  Lock& lock = at(name);
  lock.add(std::make_shared<Reading>(lock, std::move(done)));
}

void Locks::look(const std::string& name, Looked done) {
  read(name, [done = std::move(done)](expected<Seen, std::string> seen) {
    done(std::move(seen).map([](Seen&& one) { return std::move(one.state); }));
  });
}

void Locks::make(const Change& change, Made done) {
  losses_.before(change);
  const auto sent = losses_.is_wanted() ? std::optional(nodes_.now()) : std::nullopt;
  const auto ended = [this, change, sent, done = std::move(done)](expected<Outcome, std::string> outcome) {
    if (outcome && change.kind == Change::Kind::take)
      outcome->made ? polling_.forget(change.name) : polling_.on_refusal(change.name, outcome->contested);
    if (outcome && sent) losses_.after(change, *outcome, *sent);
    done(std::move(outcome));
  };
  Lock& lock = at(change.name);
  if (change.kind != Change::Kind::take)
    return lock.add(std::make_shared<Changing>(lock, change, false, ended));
  lock.add(std::make_shared<Taking>(lock, change, polling_.take(change.name), ended));
}

// The lock is read before and after the nodes count. Otherwise it could pass to another holder in between, whose
// fencing token would be the smaller one.
void Locks::fence(const std::string& name, const std::string& owner, Counting::Done done, int tries) {
  if (tries == kMostTriesToFence)
    return done(unexpected<std::string>("NOQUORUM too few nodes have stored a fencing token for '" +
                                        printable(name) + "'"));
  const auto if_held = [=, this](const std::function<void(Token)>& next) {
    look(name, [=](const expected<KeyState, std::string>& state) {
      if (!state) return done(unexpected<std::string>(state.error()));
      if (state->token == core::kOtherOwner)
        return done(
            unexpected<std::string>("ERR '" + printable(name) + "' is shared; add FENCE to REDLOCK.ACQUIRE"));
      const bool is_owner =
          state->kind == KeyState::Kind::held &&
          (state->value ? read_contents(*state->value).names(owner) : state->token.to_string() == owner);
      is_owner ? next(state->token) : done(core::kNoFencing);
    });
  };
  if_held([=, this](Token token) {
    Lock& lock = at(name);
    lock.add(std::make_shared<Counting>(
        lock, token, [=, this](const expected<core::Fencing, std::string>& fencing) {
          if (!fencing) return done(fencing);
          if (*fencing == core::kNoFencing) return fence(name, owner, done, tries + 1);
          if_held([=, this](Token still) {
            still == token ? done(fencing) : fence(name, owner, done, tries + 1);
          });
        }));
  });
}

void Locks::adopt(const std::string& name, const client::Granted& lease, std::string note) {
  Lock& lock = at(name);
  if (lock.is_busy())
    return;  // the running job relies on `known`; the lease's first extension will get an epoch instead
  lock.forget();
  Known& known = lock.known.emplace(Known{lease.token, kSeen});
  known.value = {.kind = Value::Kind::lease,
                 .since = std::chrono::floor<Millis>(nodes_.wall()),
                 .text = std::move(note)};
  known.key_end = known.valid_until = lease.valid_until;
  known.confirmed = true;
  known.stray = true;  // requests of client::Client that set the key may still be under way
  known.touched = nodes_.all();
  lock.plan();
}

void Locks::change_lease(const Change& change, Made done) {
  Lock& lock = at(change.name);
  lock.add(std::make_shared<Changing>(lock, change, true, std::move(done)));
}

void Locks::distrust() {
  std::vector<std::shared_ptr<Lock>> all;
  all.reserve(locks_.size());
  for (const auto& [name, lock] : locks_) all.push_back(lock);
  for (const auto& lock : all) {
    lock->forget("the clock of this machine stood still");
    lock->plan();
  }
  losses_.lose_all();
}

// ---- long locks of other agents

void Locks::find_overdue() {
  const Instant now = nodes_.now();
  alarm_.set(now + Micros{nodes_.config().max_ttl} / kSearchesInMaxTtl, [this] { find_overdue(); });
  const auto search =
      std::make_shared<Round>(Round{nodes_.config().prefix, {.step = core::ValueRequest::Step::overdue}});
  search->t0 = now;
  search->watch = [this](Round& round, Node node) {
    const std::string list =
        std::exchange(round.answers[static_cast<std::size_t>(core::index(node))].text, {});
    if (round.at(node).reply.kind != core::ReplyKind::granted) return;
    const std::string& prefix = nodes_.config().prefix;
    std::size_t found = 0;
    for (std::size_t begin = 0, end = 0; (end = list.find('\n', begin)) != std::string::npos;
         begin = end + 1) {
      const auto key = core::unhex(std::string_view(list).substr(begin, end - begin));
      if (key && key->starts_with(prefix) && take_over(key->substr(prefix.size()))) ++found;
    }
    if (found >= kManyOverdue) alarm_.set(nodes_.now() + kSoon, [this] { find_overdue(); });
  };
  nodes_.ask(search, nodes_.all());
}

// A node that has missed a renewal or a release also lists the lock as overdue. So read the lock first, and take it
// over only if it really is. Returns false if this agent already renews the lock or is taking it over.
bool Locks::take_over(const std::string& name) {
  const auto found = locks_.find(name);
  const bool is_renewed =
      found != locks_.end() && found->second->known && found->second->known->value.is_long();
  if (is_renewed || !overdue_.insert(name).second) return false;
  read(name, [this, name](const expected<Seen, std::string>& seen) {
    const Millis max_ttl = nodes_.config().max_ttl;
    if (!seen || !seen->is_long || seen->key_life > max_ttl - core::renewal_due(max_ttl)) {
      overdue_.erase(name);
      return;
    }
    Lock& lock = at(name);
    lock.add(std::make_shared<Changing>(lock, Changing::Aim::take_over, seen->state.token,
                                        [this, name](const auto&) { overdue_.erase(name); }));
  });
  return true;
}

}  // namespace redlock::keeper
