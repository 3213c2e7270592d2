#include "agent/keeper/locks/polling.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

namespace redlock::keeper {
namespace {

constexpr Micros kMinPollTimeout{100'000};
constexpr Micros kMaxPollTimeout{3'000'000};  // the longest wait for a client's next try
// How long a lock is kept for the next try. Each missed turn adds a part of the client's pause, so that
// clients with random pauses get it too.
constexpr Micros kKeepTime{200'000};
constexpr int kMissesPerPause = 8;
constexpr double kMaxBackoff = 3;
constexpr Millis kKeptTtl{4000};
constexpr std::size_t kMaxPollers = 20'000;

// How long to wait for the next try of a client that polls at this interval. It is about twice the interval,
// since lock libraries add random pauses.
Micros timeout_for(Micros interval) {
  return std::clamp(2 * interval + kMinPollTimeout / 2, kMinPollTimeout, kMaxPollTimeout);
}

}  // namespace

void Polling::Poller::on_pause(Micros pause) {
  backs_off = backs_off && pause > interval;
  const double growth =
      backs_off && interval > Micros{0} ? std::min(pause / (1.0 * interval), kMaxBackoff) : 1;
  interval = std::max(pause, interval / 2);
  next_pause = std::chrono::round<Micros>(interval * growth);
  if (std::exchange(had_turn, false)) ++missed_turns;
}

void Polling::on_refusal(const std::string& name, bool contested) {
  if (!contested) return forget(name);
  if (nodes_.config().waiter == core::kNobody || (pollers_.size() >= kMaxPollers && !pollers_.contains(name)))
    return;
  const auto [found, is_first] = pollers_.try_emplace(name, nodes_);
  Poller& poller = found->second;
  const Instant now = nodes_.now();
  if (!is_first) poller.on_pause(core::elapsed(poller.last_try, now));
  poller.last_try = now;
  // A client that has missed a turn is remembered however far it backs off.
  Micros timeout = is_first ? kMaxPollTimeout : timeout_for(poller.interval);
  if (poller.missed_turns > 0) timeout = kMaxPollTimeout + 2 * poller.next_pause;
  poller.alarm.set(now + timeout, [this, name] { forget(name); });
  if (!is_first && !poller.call) wait(name, poller);
}

void Polling::wait(const std::string& name, Poller& poller) {
  poller.turn.clear();
  poller.queued_at = nodes_.now();
  AcquireOptions options;
  options.ttl = std::min(kKeptTtl, nodes_.config().max_ttl);
  options.watchdog = false;
  const auto call = std::make_shared<client::CallId>();
  const auto find = [this, name, call]() -> Poller* {
    const auto found = pollers_.find(name);
    return found != pollers_.end() && found->second.call == *call ? &found->second : nullptr;
  };
  const auto ended = [find](const Error& /*why*/) {
    if (Poller* const ours = find()) {
      ours->call.reset();
      ours->kept = {};
    }
  };
  const auto granted = [this, name, call, find, ended](const expected<client::Granted, Error>& lease) {
    if (!lease) return ended(lease.error());
    Poller* const ours = find();
    if (ours == nullptr) return nodes_.client().release(lease->call, nullptr);
    ours->kept = lease->token;
    ours->call = *call = lease->call;
    on_turn(name, *ours);
  };
  const core::LockRequest request{
      .name = *LockName::make(name), .options = options, .token_prefix = core::kPollerMark};
  const auto begun = nodes_.client().acquire(request, granted, {{}, ended});
  if (!begun) return;
  poller.call = *call = *begun;
}

// Where turns are rare, the other clients are used to long waits, and a missed turn is costly.
void Polling::on_turn(const std::string& name, Poller& poller) {
  poller.had_turn = true;
  const Instant now = nodes_.now();
  const Micros waited = core::elapsed(poller.queued_at, now);
  const Micros keep_time = std::min(
      std::max(kKeepTime, waited) + poller.missed_turns * poller.interval / kMissesPerPause, kMaxPollTimeout);
  const Micros until_try = core::remaining(poller.last_try + poller.next_pause, now);
  if (until_try <= keep_time * 3 / 4)
    return poller.turn.set(now + keep_time, [this, &poller] { leave(poller); });

  leave(poller);
  poller.turn.set(now + (until_try - keep_time / 2 - waited), [this, name, &poller] { wait(name, poller); });
}

void Polling::leave(Poller& poller) {
  const bool has_lock = std::exchange(poller.kept, {}) != Token{};
  if (const auto call = std::exchange(poller.call, std::nullopt))
    has_lock ? nodes_.client().release(*call, nullptr) : nodes_.client().cancel(*call);
}

Token Polling::take(const std::string& name) {
  const auto found = pollers_.find(name);
  if (found == pollers_.end() || found->second.kept == Token{}) return {};
  const Token token = nodes_.client().abandon(*found->second.call) ? found->second.kept : Token{};
  pollers_.erase(found);
  return token;
}

void Polling::forget(const std::string& name) {
  const auto found = pollers_.find(name);
  if (found == pollers_.end()) return;
  leave(found->second);
  pollers_.erase(found);
}

void Polling::forget_all() {
  while (!pollers_.empty()) forget(std::string(pollers_.begin()->first));
}

}  // namespace redlock::keeper
