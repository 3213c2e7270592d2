// The keys that the simulated nodes store, and whether these leave room for a call to get its lock.
#include <algorithm>

#include "testing/testing.h"

namespace redlock::testing::detail {

Error error_of(ErrorCode code) {
  return Error{code, "simulated by the test", {}, {}};
}

void Model::forget(const std::string& name) {
  Lock lock = enter();
  keys_.erase(name);
  serve();
  await_callbacks(lock);
}

std::optional<Token> Model::owner(const std::string& name) const {
  const Lock lock = enter();
  const auto key = keys_.find(name);
  return key == keys_.end() ? std::nullopt : std::optional(key->second.front().owner);
}

// ---- the keys of a lease; `index` selects one of its locks

Model::Key* Model::find_key(const Held& lease, std::size_t index) {
  if (!has_key(lease, index)) return nullptr;
  return &*std::ranges::find(keys_.at(lease.name(index)), lease.tokens[index], &Key::owner);
}

bool Model::has_key(const Held& lease, std::size_t index) const {
  const auto keys = keys_.find(lease.name(index));
  return keys != keys_.end() && std::ranges::count(keys->second, lease.tokens[index], &Key::owner) > 0;
}

bool Model::has_all_keys(const Held& lease) const {
  for (std::size_t i = 0; i < lease.tokens.size(); ++i)
    if (!has_key(lease, i)) return false;
  return true;
}

// A released lock stays taken for its minimum hold, a lost one does not.
void Model::remove_keys(const Held& lease) {
  if (is_unreachable()) return;
  if (lease.valid_until <= now_ || lease.keep_until <= now_) return erase_keys(lease);
  for (std::size_t i = 0; i < lease.tokens.size(); ++i)
    if (Key* key = find_key(lease, i)) key->expires = lease.keep_until;
}

void Model::erase_keys(const Held& lease) {
  for (std::size_t i = 0; i < lease.tokens.size(); ++i) {
    const auto keys = keys_.find(lease.name(i));
    if (keys == keys_.end()) continue;
    std::erase_if(keys->second, [&](const Key& key) { return key.owner == lease.tokens[i]; });
    if (keys->second.empty()) keys_.erase(keys);
  }
}

// Whether a client can have this share alongside those that others hold.
bool Model::fits(const std::string& name, core::Share share) const {
  const auto keys = keys_.find(name);
  return keys == keys_.end() || std::all_of(keys->second.begin(), keys->second.end(), [&](const Key& key) {
           if (key.share == core::Share::whole || share == core::Share::whole) return false;
           const bool reads = share == core::Share::reader;
           return reads == (key.share == core::Share::reader) && (reads || key.share != share);
         });
}

// Finds a lock whose key the nodes forgot, and which another client has taken.
std::optional<std::size_t> Model::taken_lock(const Held& lease) const {
  for (std::size_t i = 0; i < lease.tokens.size(); ++i)
    if (!has_key(lease, i) && !fits(lease.name(i), lease.share)) return i;
  return std::nullopt;
}

// ---- room for a call

std::optional<core::Share> Model::free_share(const std::string& name, core::Sharing sharing) const {
  const auto keys = keys_.find(name);
  const std::size_t held = keys == keys_.end() ? 0 : keys->second.size();
  if (sharing == core::Sharing::exclusive)
    return held == 0 ? std::optional(core::Share::whole) : std::nullopt;
  if (sharing == core::Sharing::readers)
    return fits(name, core::Share::reader) ? std::optional(core::Share::reader) : std::nullopt;
  for (std::uint16_t number = 1; held < static_cast<std::size_t>(sharing) && number <= held + 1; ++number)
    if (fits(name, core::Share{number})) return core::Share{number};
  return std::nullopt;
}

std::optional<std::size_t> Model::busy_lock(const Held& call) const {
  for (std::size_t i = 0; i < call.request.names().size(); ++i)
    if (!free_share(call.name(i), call.request.sharing)) return i;
  return std::nullopt;
}

// Returns whether a new call must wait because of earlier waiting calls, even if its own share is free. A
// reader waits only for earlier writers. A client that wants a permit waits for all earlier clients.
bool Model::must_wait(const Held& call) const {
  return std::any_of(waiters_.begin(), waiters_.end(), [&](const HeldPtr& waiter) {
    const bool reads = waiter->request.sharing == core::Sharing::readers;
    // Ignore calls for several locks: while they lack one of their locks, others may use the rest.
    const bool waits_for_it = waiter->name() == call.name() && waiter->request.names().size() == 1;
    return waits_for_it && !(reads && call.request.sharing == core::Sharing::readers);
  });
}

// Makes the error `contended`. With `with_time`, it has the time until the last holder's key expires or, for
// a permit, the first holder's.
Error Model::refusal(const Held& call, bool with_time) const {
  const std::size_t busy = busy_lock(call).value_or(0);
  Error error = call.blame(busy, core::error(ErrorCode::contended));
  const auto keys = keys_.find(call.name(busy));
  if (!with_time || keys == keys_.end()) return error;
  const auto [first, last] =
      std::minmax_element(keys->second.begin(), keys->second.end(),
                          [](const Key& a, const Key& b) { return a.expires < b.expires; });
  error.time_left =
      std::chrono::ceil<Millis>((core::has_permits(call.request.sharing) ? first : last)->expires - now_);
  return error;
}

}  // namespace redlock::testing::detail
