#include "agent/keeper/locks/locks.h"

#include <chrono>
#include <optional>
#include <utility>
#include <vector>

namespace redlock::keeper {

Locks::Locks(LockContext context)
    : context_(std::move(context)),
      nodes_(context_.nodes),
      polling_(nodes_),
      losses_(nodes_, [this](const std::string& name, ReadJob::Done done) { read(name, std::move(done)); }) {
  context_.idle = [this](const std::string& name) {
    if (const auto found = locks_.find(name); found != locks_.end()) locks_.erase(found);
  };
}

Lock& Locks::at(const std::string& name) {
  auto& lock = locks_[name];
  if (!lock) lock = std::make_shared<Lock>(context_, name);
  return *lock;
}

KeyState Locks::known(const std::string& name) {
  const auto found = locks_.find(name);
  if (found == locks_.end() || !found->second->known) return {};
  const LastWrite& known = *found->second->known;
  if (!known.confirmed || known.value.kind != Value::Kind::stored || !found->second->leads(known.token))
    return {};
  const auto ttl = std::chrono::floor<Millis>(core::remaining(known.key_end, nodes_.now()));
  return {.kind = KeyState::Kind::held,
          .token = known.token,
          .value = known.value.text,
          .left = known.value.left(ttl),
          .change = known.value.id(),
          .remembered = true};
}

std::optional<Sighting> Locks::last_write(const std::string& name) {
  const auto found = locks_.find(name);
  if (found == locks_.end() || !found->second->known) return std::nullopt;
  const LastWrite& known = *found->second->known;
  return Sighting(known.token, known.value.id(), known.value.text);
}

void Locks::look(const std::string& name, Looked done) {
  read(name, [done = std::move(done)](expected<Seen, std::string> seen) {
    done(std::move(seen).map([](Seen&& one) { return std::move(one.state); }));
  });
}

void Locks::adopt(const std::string& name, const client::Granted& lease, Millis ttl, std::string note,
                  std::string holder) {
  Lock& lock = at(name);
  // A running job relies on `known`. The lease's first extension then gets an epoch instead.
  if (lock.is_busy()) return;
  lock.forget();
  LastWrite& known = lock.known.emplace(LastWrite{lease.token, kSeen});
  known.value = {.kind = Value::Kind::lease,
                 .since = std::chrono::floor<Millis>(nodes_.wall()),
                 .text = std::move(note),
                 .holder = std::move(holder)};
  known.key_end = known.valid_until = lease.valid_until;
  known.affirmed = lease.valid_until - ttl;  // no later than T0 of the grant
  known.confirmed = true;
  known.stray = true;  // requests of client::Client that set the key may still be under way
  known.touched = nodes_.all();
  lock.plan();
}

bool Locks::writes_at_once(const std::string& name, Token token) const {
  const auto found = locks_.find(name);
  return found != locks_.end() && !found->second->is_busy() && found->second->leads(token);
}

std::vector<std::shared_ptr<Lock>> Locks::snapshot() const {
  std::vector<std::shared_ptr<Lock>> all;
  all.reserve(locks_.size());
  for (const auto& [name, lock] : locks_) all.push_back(lock);
  return all;
}

void Locks::distrust() {
  for (const auto& lock : snapshot()) {
    lock->forget();
    lock->plan();
  }
  losses_.lose_all();
}

}  // namespace redlock::keeper
