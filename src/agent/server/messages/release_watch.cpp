#include "agent/server/messages/release_watch.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>

#include "agent/server/base/long_keys.h"

namespace redlock::agent {
namespace {

constexpr Millis kReleasePollInterval{1000};
constexpr Millis kForeignReleasePollInterval{100};  // such a holder never publishes its release
// Without a subscriber at this agent, the client has probably tried only once, or a load balancer has sent
// its subscription to another agent. All such locks together are read at most this often per interval.
constexpr std::size_t kMaxPollsWithoutSubscriber = 500;
constexpr Millis kMaxReleaseWatch = std::chrono::hours(24);  // for a stored lock without expiry
constexpr std::size_t kMaxReleaseWatches = 20'000;
constexpr const char* kUnlockMessage = "0";

Millis release_poll_interval(const KeyState& state) {
  return state.value ? kReleasePollInterval : kForeignReleasePollInterval;
}

// The libraries add braces unless the key has a hash tag, which they recognize in different ways.
std::array<std::string, 2> unlock_channels(const std::string& name) {
  const std::string prefix = "redisson_lock__channel:";
  const std::string key = LockPlace::of(name).key;
  return {prefix + '{' + key + '}', prefix + key};
}

}  // namespace

void ReleaseWatch::start(const std::string& name, const KeyState& state) {
  if (name.size() > keeper::Message::kMaxBytes) return;  // its channel cannot exist
  if (watches_.size() >= kMaxReleaseWatches && !watches_.contains(name)) return;
  Watch& watch = watches_.try_emplace(name, keeper_.nodes).first->second;
  watch.until = keeper_.nodes.now() + std::min(state.left, kMaxReleaseWatch);
  watch.interval = release_poll_interval(state);
  poll_later(name, watch);
}

void ReleaseWatch::poll_later(const std::string& name, Watch& watch) {
  watch.alarm.set(keeper_.nodes.now() + watch.interval, [this, name] { poll(name); });
}

void ReleaseWatch::poll(const std::string& name) {
  if (core::passed(watches_.at(name).until, keeper_.nodes.now())) return void(watches_.erase(name));
  keeper_.locks.read(stored_name(name), std::bind_front(&ReleaseWatch::on_read, this, name));
}

void ReleaseWatch::on_read(const std::string& name, const expected<keeper::Seen, std::string>& seen) {
  const auto found = watches_.find(name);
  if (found == watches_.end()) return;
  if (seen && seen->state.kind != KeyState::Kind::held) {
    watches_.erase(found);
    for (const std::string& channel : unlock_channels(name)) publish_({channel, kUnlockMessage});
    return;
  }
  found->second.interval =
      kReleasePollInterval * static_cast<int>(1 + watches_.size() / kMaxPollsWithoutSubscriber);
  if (seen && std::ranges::any_of(unlock_channels(name), has_subscribers_)) {
    found->second.interval = release_poll_interval(seen->state);
    // The read stands for a try of the sleeping client, which would otherwise starve behind the wait queue.
    keeper_.locks.polling().on_refusal(stored_name(name), !seen->state.value || seen->waiting > 0);
  }
  poll_later(name, found->second);
}

}  // namespace redlock::agent
