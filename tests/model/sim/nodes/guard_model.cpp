// The guard's commands and scripts in the model of a node. After each group of requests for votes, a client
// sends a check. The check reads whether the node may have forgotten votes. Every second, the client sends a
// verification: a check that also reads the server's run id, and whether the server may evict keys.
//
// If the node may have forgotten votes, the client runs a script that makes it settle. After other changes,
// such as a new replica, the script only replaces the guard's mark.
//
// The model shares no code with the core, so that a mistake in the core cannot hide itself.
#include <algorithm>
#include <chrono>

#include "tests/model/sim/nodes/redis_model.h"

namespace redlock::sim {

using core::Millis;

bool RedisModel::settling(core::Micros truth) const {
  return data.settles_until && now(truth) <= *data.settles_until;
}

void RedisModel::read(core::Micros truth, Command from, Command to, core::Verification& found) const {
  auto& reading = found.reading;
  const auto has = [&](Command command) { return from <= command && command < to; };
  if (has(mget)) {
    if (data.mark_is_corrupt) reading.mark_state = core::MarkState::garbled;
    if (data.mark) {
      reading.mark_state = core::MarkState::present;
      reading.mark = *data.mark;
    }
    // This command does not read the node's clock. So `settling_left` first gets the time when settling ends.
    // The next command, TIME, subtracts the present time from it.
    reading.settling = settling(truth);
    if (reading.settling) reading.settles_at = reading.settling_left = *data.settles_until;
    reading.replication.record = data.record;
  }
  if (has(time)) {
    reading.node_time = clock.read(truth);
    if (reading.settling) reading.settling_left = std::max(reading.settling_left - now(truth), Millis{0});
  }
  if (has(info_replication)) {
    reading.master = identity.master;
    reading.history = identity.history;
    reading.was_replica = identity.second_replid;
    reading.from_snapshot = identity.from_snapshot;
    reading.replicas = identity.replicas;
    reading.replication.links = identity.replication.links;
    reading.replication.offset = identity.replication.offset;
    reading.replication.has_minimum = identity.replication.has_minimum;
    reading.replication.good = identity.replication.good;
    reading.replication.inherited = identity.inherited;
  }
  if (has(info_rest)) {
    reading.lost = identity.lost;
    reading.replication.syncs = identity.replication.syncs;
    if (is_in_cluster) {
      reading.migrations = identity.migrations;
      reading.migrations.connected = truth < identity.connected_until;
    }
    found.server = identity.run_id;
    found.evicts = identity.evicts;
    found.voters = data.voters;
    if (is_volatile) {
      found.eviction = core::Eviction::watched;
      found.receipt.evicted = identity.lost;
      if (identity.has_receipt) found.receipted_spaces = {0};
      reading.settling = reading.settling || settling(truth);
    }
  }
}

core::Verification RedisModel::verify(core::Micros truth) const {
  core::Verification found;
  read(truth, mget, all_commands, found);
  return found;
}

core::OrderResult RedisModel::carry_out(core::Micros truth, const core::GuardOrder& order, int percent) {
  using core::OrderResult;
  if (!identity.master) return OrderResult::failed;
  if (order.receipt && order.receipt->evicted != identity.lost) return OrderResult::failed;
  const auto& change = order.record;
  if (change && change->reason != core::RecordChange::Reason::by_operator && change->expected != data.record)
    return OrderResult::unneeded;
  const auto& mark = data.mark;
  if (!order.settle) {
    if (!mark || *mark != order.expected) return OrderResult::unneeded;
    store_mark(order);
    return OrderResult::done;
  }
  if (order.why == core::Why::reclaim) {
    const bool unchanged = mark == order.expected && data.voters == order.voters;
    return unchanged && settling(truth) ? reconfigure(truth, order, percent) : OrderResult::unneeded;
  }
  if (data.mark_is_corrupt) return OrderResult::mismatched;
  if (mark) {
    if (mark->settings != order.mark.settings) return OrderResult::mismatched;
    if (order.why == core::Why::lost && *mark == order.mark) return OrderResult::unneeded;
  }
  return reconfigure(truth, order, percent);
}

core::OrderResult RedisModel::reconfigure(core::Micros truth, const core::GuardOrder& order, int percent) {
  using core::OrderResult;
  const auto& mark = data.mark;
  const auto max_ttl = std::max(order.mark.settings.max_ttl, mark ? mark->settings.max_ttl : Millis{0});
  const Millis ttl = ((max_ttl * 101 + Millis{99}) / 100 + Millis{2} + order.grace) * percent / 100;
  const auto now = this->now(truth);
  const auto left = settling(truth) ? *data.settles_until - now : Millis{-2};
  if (order.why == core::Why::endless && left <= ttl) return OrderResult::unneeded;
  if (order.why == core::Why::endless || left < ttl) data.settles_until = now + ttl;
  data.mark_is_corrupt = false;
  if (order.receipt) identity.has_receipt = true;
  store_mark(order);
  return OrderResult::done;
}

void RedisModel::store_mark(const core::GuardOrder& order) {
  if (order.record) data.record = order.record->next;
  data.mark = order.mark;
}

RedisModel::Data RedisModel::translated(const RedisModel& other, core::Micros truth) const {
  Data copy = other.data;
  const auto apart = now(truth) - other.now(truth);
  for (auto& [key, entry] : copy.keys) entry.expires += apart;
  for (auto& [key, counter] : copy.counters) counter.expires += apart;
  for (auto& [key, queue] : copy.queues) {
    queue.expires += apart;
    for (auto* entries : {&queue.entries, &queue.later})
      for (auto& [waiter, queued] : *entries) queued.expires += apart;
  }
  for (auto& [token, value] : copy.values) {
    value.expires += apart;
    value.record.key_end += apart;
  }
  for (auto& [key, expires] : copy.counter_markers) expires += apart;
  if (copy.settles_until) *copy.settles_until += apart;
  return copy;
}

}  // namespace redlock::sim
