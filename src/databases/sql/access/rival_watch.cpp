#include "databases/sql/access/rival_watch.h"

#include <algorithm>
#include <utility>

#include "lock/core/base/assert.h"
#include "lock/os/clocks.h"

namespace redlock::sql {
namespace {

constexpr core::Micros kRound{1000000};
// The longest time without a round. It leaves most of the default grace period for a slow answer.
constexpr core::Micros kMaxUnwatched{5000000};
// How many connect timeouts a host may take if no request waits for it, or if it may be a known rival.
constexpr int kLongTimeouts = 4;

}  // namespace

std::optional<std::string> writable_instance(const Outcome& outcome) {
  if (outcome.rows.empty() || outcome.rows.front().at(0) != "1") return std::nullopt;
  return outcome.rows.front().at(1);
}

RivalWatch::RivalWatch(Connections& connections, const Dialect& dialect, Events events)
    : connections_(connections), dialect_(dialect), events_(std::move(events)) {}

void RivalWatch::start(std::string instance, std::size_t just_failed) {
  const auto& all = connections_.hosts();
  REDLOCK_ASSERT(hosts_.empty() && just_failed < all.size());
  const core::Micros now = os::transport_clock();
  instance_ = std::move(instance);
  has_cleared_ = false;
  begin_round(now);
  for (std::size_t i = 1; i < all.size(); ++i) {
    const bool awaited = suspects_ || i < all.size() - just_failed;
    hosts_.push_back({all[i], awaited, State::resting, awaited ? now : next_round_});
  }
  expire(now);
}

void RivalWatch::stop() {
  for (Host& host : hosts_) disconnect(host);
  hosts_.clear();
}

bool RivalWatch::is_current() const {
  return hosts_.empty() || (!is_awaiting() && !was_paused());
}

bool RivalWatch::is_awaiting() const {
  return std::ranges::any_of(hosts_, &Host::awaited);
}

bool RivalWatch::was_paused() const {
  return core::elapsed(round_began_, os::read_clocks()) > kMaxUnwatched;
}

std::optional<core::Micros> RivalWatch::deadline() const {
  if (hosts_.empty()) return std::nullopt;
  core::Micros first = next_round_;
  for (const Host& host : hosts_) first = std::min(first, host.due.value_or(first));
  return first;
}

void RivalWatch::expire(core::Micros now) {
  if (hosts_.empty()) return;
  if (was_paused()) {
    // An answer that is on its way may be from before the pause.
    for (Host& host : hosts_) {
      disconnect(host);
      rest(host, now);
      host.awaited = true;
    }
    next_round_ = now;
  }
  if (now >= next_round_) begin_round(now);
  for (Host& host : hosts_)
    if (host.due && now >= *host.due) host.state == State::resting ? begin(host) : fail(host);
  report_if_cleared();
}

void RivalWatch::begin_round(core::Micros now) {
  round_began_ = os::read_clocks();
  next_round_ = now + kRound;
}

void RivalWatch::begin(Host& host) {
  host.state = State::busy;
  limit(host);
  if (host.connection) return ask(host);
  Connection::Events events;
  events.ready = [this, &host] { ask(host); };
  events.ended = [this, &host](Cause, const std::string&) {
    fail(host);
    report_if_cleared();
  };
  // A credentials provider has a timeout of its own.
  const auto waits = [this, &host](bool for_provider) { for_provider ? host.due.reset() : limit(host); };
  auto opened = connections_.open_at(host.endpoint, std::move(events), waits);
  if (!opened) return fail(host);
  host.connection = std::move(*opened);
  waits(connections_.has_provider());
}

void RivalWatch::limit(Host& host) const {
  host.due =
      os::transport_clock() + connections_.timeout() * (host.awaited && !suspects_ ? 1 : kLongTimeouts);
}

void RivalWatch::ask(Host& host) {
  host.connection->execute(dialect_.instance, {}, [this, &host](const Outcome& outcome) {
    if (const auto instance = writable_instance(outcome); instance && *instance != instance_) {
      suspects_ = true;
      return events_.found(host.endpoint.label());
    }
    outcome.end == Outcome::End::done ? rest(host, next_round_) : fail(host);
    report_if_cleared();
  });
}

void RivalWatch::fail(Host& host) {
  disconnect(host);
  rest(host, next_round_ + kRound);
}

void RivalWatch::rest(Host& host, core::Micros until) {
  host.state = State::resting;
  host.due = until;
  host.awaited = false;
}

void RivalWatch::disconnect(Host& host) {
  if (host.connection) connections_.close(std::move(host.connection));
}

void RivalWatch::report_if_cleared() {
  if (is_awaiting() || std::exchange(has_cleared_, true)) return;
  suspects_ = false;
  events_.cleared();
}

}  // namespace redlock::sql
