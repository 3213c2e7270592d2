// Draws the random steps by which the simulator's model of Redis is compared with a real server.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <string>
#include <utility>

#include "lock/redis/codec.h"
#include "lock/redis/guard_wire.h"
#include "lock/redis/scripts.h"
#include "tests/lock/redis/scripts/model_step.h"
#include "tests/lock/redis/scripts/wire.h"
#include "tests/model/sim/nodes/redis_model.h"
#include "tests/model/sim/world/random.h"

namespace redlock::sim {

inline constexpr core::Waiter kSubscribed[] = {core::Waiter{1}, core::Waiter{0xfedcba9876543210}};
inline constexpr core::Waiter kUnsubscribed{3};

class StepDrawer {
 protected:
  using Micros = core::Micros;
  using Millis = core::Millis;

  explicit StepDrawer(std::uint64_t seed) : dice_(seed) {}

  Step draw() {
    Step step;
    step.key = crowded_ ? "k" : "k" + std::to_string(dice_.below(3));
    if (crowded_ && dice_.chance(950000)) {
      step.request = draw_crowded();
      step.replies = static_cast<std::size_t>(redis::replies_expected(step.request));
      return step;
    }
    const auto kind = dice_.below(100);
    if (step.key == "k2" && kind < 60) {
      step.request = draw_for_permits();
      return step;
    }
    if (kind < 75) {
      step.request = draw_request();
      step.replies = static_cast<std::size_t>(redis::replies_expected(step.request));
    } else if (kind < 85) {
      step.kind = Step::Kind::verify;
      step.replies = redis::kVerificationReplies;
    } else if (kind < 95) {
      step.kind = Step::Kind::repair;
      step.order = draw_order();
    } else if (kind < 98) {
      step.kind = Step::Kind::trim;
      step.settings = draw_mark().settings;
    } else {
      step.kind = Step::Kind::flush;
    }
    return step;
  }

  core::Request draw_request() {
    constexpr Millis ttls[] = {Millis{1}, Millis{2}, Millis{3}, Millis{7}, Millis{1000}};
    const Token token{1, 1 + dice_.below(3)};
    const Millis ttl = dice_.pick(ttls);
    const auto kind = dice_.below(16);
    if (kind == 15) return core::LookRequest{token};
    if (kind < 2) {
      core::AcquireRequest acquire{.token = token, .ttl = ttl, .want_time_left = dice_.coin()};
      if (dice_.chance(300000)) {
        acquire.proposal = draw_fencing();
        acquire.max_ttl = kMaxTtl;
      }
      return acquire;
    }
    if (kind < 4) {
      core::ExtendRequest extend{.token = token, .ttl = ttl, .heal = dice_.coin()};
      if (dice_.chance(300000)) {
        extend.fencing = draw_raise();
        extend.max_ttl = kMaxTtl;
      } else if (dice_.coin()) {
        extend.trims_ttl = true;
        extend.max_ttl = dice_.coin() ? Millis{2} : Millis{1000};
      }
      if (dice_.coin()) extend.share = dice_.pick(kShares);
      if (extend.share == core::Share::any) extend.heal = false;
      return extend;
    }
    if (kind < 5) return core::RaiseRequest{token, draw_raise(), kMaxTtl};
    if (kind < 6) return core::KeepRequest{token, ttl};
    if (kind < 9) return draw_entry(token, ttl);
    if (kind < 11)
      return core::JoinRequest{token, ttl, dice_.pick(kShared),
                               dice_.chance(300000) ? draw_fencing() : core::kNoFencing, kMaxTtl};
    constexpr core::HandOver hand_overs[] = {core::HandOver::ours_or_free, core::HandOver::ours,
                                             core::HandOver::nobody, core::HandOver::not_queued};
    return core::RemoveRequest{token, dice_.pick(hand_overs), draw_waiter(), draw_fencing(), kMaxTtl};
  }

  static constexpr core::Sharing kShared[] = {core::Sharing::readers, core::permits(1), core::permits(2)};
  static constexpr core::Share kShares[] = {core::Share::any, core::Share::reader, core::Share{1},
                                            core::Share{2}};

  // A server accepts a proposed fencing token if it is within a quarter of max_ttl of the server's clock.
  // With this max_ttl, that is more than an hour. So the tokens do not depend on the moment at which the
  // server executes a step. Some requests raise the counter to two days ahead, which the server must refuse.
  static constexpr Millis kMaxTtl = std::chrono::hours(5);
  core::Fencing draw_fencing() { return began_.count() + dice_.between(0, 1000000); }
  core::Fencing draw_raise() {
    return draw_fencing() + (dice_.chance(200000) ? Micros{std::chrono::hours(48)}.count() : 0);
  }
  core::Share draw_permit() { return dice_.coin() ? core::Share{1} : core::Share{2}; }
  core::Waiter draw_waiter() { return dice_.chance(200000) ? kUnsubscribed : dice_.pick(kSubscribed); }

  // A request to enter the wait queue. The time of arrival is the server's time, or one of four fixed times
  // in the past. A request for a share may also hand shares to other clients, and create their fencing
  // tokens. It always proposes a token, and theirs come from that proposal. Otherwise their tokens would
  // depend on the server's exact time, which the test does not know.
  core::EnterRequest draw_entry(Token token, Millis ttl) {
    const auto sharing = dice_.coin() ? core::Sharing::exclusive : dice_.pick(kShared);
    const bool fenced = sharing != core::Sharing::exclusive || dice_.coin();
    constexpr Millis stays[] = {Millis{2}, Millis{7}, Millis{20}, Millis{1000}};
    return {.token = token,
            .ttl = ttl,
            .waiter = draw_waiter(),
            .heartbeat = core::Round{static_cast<std::uint32_t>(dice_.between(1, 3))},
            .stay = std::max(ttl, dice_.pick(stays)),
            .arrival = dice_.coin() ? core::kNoArrival : dice_.between(1, 4),
            .proposal = fenced ? draw_fencing() : core::kNoFencing,
            .max_ttl = kMaxTtl,
            .with_check = dice_.chance(300000),
            .polls = dice_.chance(150000),
            .take_free = dice_.chance(750000),
            .sharing = sharing,
            .permit = sharing == core::permits(2) && dice_.coin() ? draw_permit() : core::Share::whole};
  }

  // Permits are reserved only if several clients have them, which other requests rarely allow.
  core::Request draw_for_permits() {
    const Token token{1, 1 + dice_.below(3)};
    const Millis ttl = dice_.coin() ? Millis{7} : Millis{1000};
    const auto kind = dice_.below(8);
    if (kind == 0) return core::KeepRequest{token, ttl};
    if (kind < 3) {
      const auto hand_over = dice_.coin() ? core::HandOver::ours : core::HandOver::not_queued;
      return core::RemoveRequest{token, hand_over, draw_waiter(), draw_fencing(), kMaxTtl};
    }
    if (kind < 5)
      return core::ExtendRequest{.token = token, .ttl = ttl, .heal = true, .share = draw_permit()};
    auto entry = draw_entry(token, ttl);
    entry.sharing = core::permits(2);
    entry.proposal = draw_fencing();
    entry.permit = draw_permit();
    return entry;
  }

  // In a crowded batch, more clients wait than the queue's own key has room for.
  core::Request draw_crowded() {
    const std::uint64_t client = dice_.between(10, 110);
    const Token token{2, client};
    if (dice_.chance(100000))
      return core::RemoveRequest{token, core::HandOver::ours, core::Waiter{client}, draw_fencing(), kMaxTtl};
    auto entry = draw_entry(token, Millis{1000});
    entry.waiter = core::Waiter{client};
    entry.stay = Millis{dice_.between(1000, 2000)};
    entry.polls = dice_.coin();
    entry.take_free = dice_.chance(100000);
    return entry;
  }

  // Clients 10 to 73 wait, as many as the queue's own key has room for. They came between those that a
  // crowded batch draws.
  void crowd(RedisModel& model, std::string& out) {
    const Millis end = std::chrono::floor<Millis>(began_) + Millis{10000000};
    std::string records(redis::kQueueRecord, '-');
    RedisModel::WaitQueue queue;
    for (std::uint64_t client = 10; client < 74; ++client) {
      const core::Arrival arrival = client % 5;
      queue.entries[core::Waiter{client}] = {.arrival = arrival,
                                             .token = {2, client},
                                             .heartbeat = core::Round{1},
                                             .ttl = Millis{1000},
                                             .expires = end,
                                             .polls = true};
    }
    for (const auto& [arrival, waiter] : record::in_order(queue)) {
      std::array<char, 2 * redis::kQueueRecord> text{};
      const auto client = static_cast<unsigned long long>(waiter);
      std::snprintf(
          text.data(), text.size(), "%016lld %016llx %016llx%016llx 0000000001 0000001000 %013lld 0 2\n",
          static_cast<long long>(arrival), client, 2ULL, client, static_cast<long long>(end.count()));
      records += text.data();
    }
    queue.expires = end;
    redis::append_command(out, {"PSETEX", std::string(redis::kQueuePrefix) + "k", "10000", records});
    model.data.queues["k"] = std::move(queue);
  }

  core::Mark draw_mark() {
    const core::DeploymentSettings settings{3, dice_.chance(900000) ? Millis{3} : Millis{5},
                                            core::Deployment("sim")};
    return {run_id_, {2, 1 + dice_.below(2)}, 0, settings};
  }
  core::GuardOrder draw_order() {
    core::GuardOrder order;
    order.settle = dice_.chance(700000);
    constexpr core::Why reasons[] = {core::Why::lost, core::Why::again, core::Why::reclaim};
    order.why = dice_.pick(reasons);
    order.grace = dice_.coin() ? Millis{0} : Millis{2};
    order.mark = draw_mark();
    order.expected = draw_mark();
    return order;
  }

  Dice dice_;
  Micros began_{0};  // the server's time at the beginning
  core::ServerId run_id_;
  bool crowded_ = false;
};

}  // namespace redlock::sim
