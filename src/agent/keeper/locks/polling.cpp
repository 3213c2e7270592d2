#include "agent/keeper/locks/polling.h"

#include <algorithm>
#include <memory>

namespace redlock::keeper {
namespace {

constexpr Micros kMinPollTimeout{100'000};
constexpr Micros kMaxPollTimeout{3'000'000};  // the longest wait for a client's next try
constexpr Millis kKeptTtl{4000};
constexpr std::size_t kMaxWishes = 20'000;

// How long to wait for the next try of a client that polls at this interval. It is about twice the interval, since
// lock libraries add random pauses.
Micros timeout_for(Micros interval) {
  return std::clamp(2 * interval + kMinPollTimeout / 2, kMinPollTimeout, kMaxPollTimeout);
}

}  // namespace

void Polling::on_refusal(const std::string& name, bool contested) {
  if (!contested) return forget(name);
  if (nodes_.config().waiter == core::kNobody || (wishes_.size() >= kMaxWishes && !wishes_.contains(name)))
    return;
  const auto [found, is_first] = wishes_.try_emplace(name, nodes_);
  Wish& wish = found->second;
  const Instant now = nodes_.now();
  if (!is_first) wish.interval = std::max(core::elapsed(wish.last_try, now), wish.interval / 2);
  wish.last_try = now;
  wish.alarm.set(now + (is_first ? kMaxPollTimeout : timeout_for(wish.interval)),
                 [this, name] { forget(name); });
  if (!is_first && !wish.call) wait(name, wish);
}

void Polling::wait(const std::string& name, Wish& wish) {
  AcquireOptions options;
  options.ttl = std::min(kKeptTtl, nodes_.config().max_ttl);
  options.watchdog = false;
  const auto call = std::make_shared<client::CallId>();
  const auto find = [this, name, call]() -> Wish* {
    const auto found = wishes_.find(name);
    return found != wishes_.end() && found->second.call == *call ? &found->second : nullptr;
  };
  const auto ended = [find](const Error& /*why*/) {
    if (Wish* const ours = find()) {
      ours->call.reset();
      ours->kept = {};
    }
  };
  const auto granted = [this, find, ended](const expected<client::Granted, Error>& lease) {
    if (!lease) return ended(lease.error());
    Wish* const ours = find();
    if (ours == nullptr) return nodes_.client().release(lease->call, nullptr);
    ours->kept = lease->token;
  };
  const auto begun = nodes_.client().acquire(*LockName::make(name), options, granted, {{}, ended});
  if (!begun) return;
  nodes_.client().set_token_prefix(*begun, core::kPollerMark);
  wish.call = *call = *begun;
}

Token Polling::take(const std::string& name) {
  const auto found = wishes_.find(name);
  if (found == wishes_.end() || found->second.kept == Token{}) return {};
  const Token token = nodes_.client().abandon(*found->second.call) ? found->second.kept : Token{};
  wishes_.erase(found);
  return token;
}

void Polling::forget(const std::string& name) {
  const auto found = wishes_.find(name);
  if (found == wishes_.end()) return;
  if (const auto call = found->second.call)
    found->second.kept != Token{} ? nodes_.client().release(*call, nullptr) : nodes_.client().cancel(*call);
  wishes_.erase(found);
}

}  // namespace redlock::keeper
