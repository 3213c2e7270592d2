// The keys that the simulated nodes of model.h store, and whether these leave room for a call to get its
// lock.
#include <algorithm>

#include "testing/testing.h"

namespace redlock::testing::detail {

Error error_of(ErrorCode code) {
  return Error{code, "simulated by the test", {}, {}};
}

Model::Key* Model::find_key(const Held& lease) {
  const auto keys = keys_.find(lease.name);
  if (keys == keys_.end()) return nullptr;
  for (Key& key : keys->second)
    if (key.owner == lease.token) return &key;
  return nullptr;
}

bool Model::fits(const Held& lease) const {
  const auto keys = keys_.find(lease.name);
  return keys == keys_.end() || std::all_of(keys->second.begin(), keys->second.end(), [&](const Key& key) {
           if (key.share == core::Share::whole || lease.share == core::Share::whole) return false;
           const bool reads = lease.share == core::Share::reader;
           return reads == (key.share == core::Share::reader) && (reads || key.share != lease.share);
         });
}

std::optional<core::Share> Model::free_share(const std::string& name, core::Sharing sharing) const {
  const auto keys = keys_.find(name);
  const std::size_t held = keys == keys_.end() ? 0 : keys->second.size();
  Held wanted;
  wanted.name = name;
  if (sharing == core::Sharing::exclusive)
    return held == 0 ? std::optional(core::Share::whole) : std::nullopt;
  if (sharing == core::Sharing::readers) {
    wanted.share = core::Share::reader;
    return fits(wanted) ? std::optional(wanted.share) : std::nullopt;
  }
  for (std::uint16_t number = 1; held < static_cast<std::size_t>(sharing) && number <= held + 1; ++number) {
    wanted.share = core::Share{number};
    if (fits(wanted)) return wanted.share;
  }
  return std::nullopt;
}

// Returns whether a new call must wait because of earlier waiting calls, even if its own share is free. A
// reader waits only for earlier writers. A client that wants a permit waits for all earlier clients.
bool Model::must_wait(const Held& lease) const {
  return std::any_of(waiters_.begin(), waiters_.end(), [&](const Waiter* waiter) {
    const bool reads = waiter->lease->sharing == core::Sharing::readers;
    // Ignore calls for several locks: while they lack one of their locks, others may use the rest.
    const bool waits_for_it = waiter->lease->name == lease.name && waiter->lease->others.empty();
    return waits_for_it && !(reads && lease.sharing == core::Sharing::readers);
  });
}

// Makes the error `contended`. With `with_time`, it has the time until the last holder's key expires or, for
// a permit, the first holder's.
Error Model::refusal(const Held& lease, bool with_time) const {
  Error error = error_of(ErrorCode::contended);
  const auto keys = keys_.find(lease.name);
  if (!with_time || keys == keys_.end()) return error;
  const auto [first, last] =
      std::minmax_element(keys->second.begin(), keys->second.end(),
                          [](const Key& a, const Key& b) { return a.expires < b.expires; });
  error.time_left =
      std::chrono::ceil<Millis>((core::has_permits(lease.sharing) ? first : last)->expires - now_);
  return error;
}

}  // namespace redlock::testing::detail
