// The model of a node, in place of a real Redis server: where the data of the locks are, and who has which
// lock.
#include "tests/model/sim/nodes/redis_model.h"

#include <algorithm>
#include <chrono>
#include <functional>

namespace redlock::sim {
namespace {

using core::Millis;

template <class Value>
using ByKey = std::map<std::string, Value, std::less<>>;

// Moves the value out of the map. Leaves its key there, since a new value usually follows.
template <class Value>
std::optional<Value> value_of(ByKey<Value>& map, std::string_view key) {
  const auto found = map.find(key);
  if (found == map.end()) return std::nullopt;
  return std::move(found->second);
}

template <class Value>
void set(ByKey<Value>& map, std::string_view key, std::optional<Value> value) {
  const auto found = map.find(key);
  if (found == map.end()) {
    if (value) map.emplace(key, *std::move(value));
  } else if (value) {
    found->second = *std::move(value);
  } else {
    map.erase(found);
  }
}

template <class Value, class Same>
bool same_values(const ByKey<Value>& a, const ByKey<Value>& b, Same&& same) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [&](const auto& one, const auto& other) {
    return one.first == other.first && same(one.second, other.second);
  });
}

record::Scripts::Barred barred(const RedisModel& node, core::Micros truth) {
  using Barred = record::Scripts::Barred;
  if (node.settling(truth)) return Barred::guarded_and_polling;
  return node.data.mark ? Barred::nobody : Barred::guarded;
}

Millis max_ttl_of(const core::Request& request) {
  const auto of = [](const auto& one) {
    if constexpr (requires { one.max_ttl; }) return one.max_ttl;
    return Millis{0};
  };
  return std::visit(of, request);
}

// The proposal or the fencing token of a request.
core::Fencing client_value_of(const core::Request& request) {
  const auto of = [](const auto& one) {
    if constexpr (requires { one.proposal; }) return one.proposal;
    if constexpr (requires { one.fencing; }) return one.fencing;
    return core::kNoFencing;
  };
  return std::visit(of, request);
}

// The message tells less about the replicas than a check.
void add_check(RedisModel::Message& message, const core::Verification& found) {
  const core::Replication& all = found.reading.replication;
  message.reading = found.reading;
  message.reading->replication = {.links = all.links, .has_minimum = all.has_minimum, .good = all.good};
  message.receipted_spaces = found.receipted_spaces;
}

}  // namespace

bool operator==(const RedisModel::Data& a, const RedisModel::Data& b) {
  using Counter = RedisModel::Counter;
  using WaitQueue = RedisModel::WaitQueue;
  return a.keys == b.keys && a.mark == b.mark && a.settles_until == b.settles_until &&
         same_values(a.counters, b.counters,
                     [](const Counter& one, const Counter& other) { return one.value == other.value; }) &&
         same_values(a.queues, b.queues, [](const WaitQueue& one, const WaitQueue& other) {
           return one.entries == other.entries && one.later == other.later && one.last == other.last;
         });
}

Millis RedisModel::now(core::Micros truth) const {
  return std::chrono::floor<Millis>(clock.read(truth));
}

record::LockRecord RedisModel::take(std::string_view key) {
  return {value_of(data.keys, key), value_of(data.counters, key).value_or(Counter{}),
          value_of(data.queues, key)};
}

void RedisModel::put(std::string_view key, record::LockRecord record) {
  set(data.keys, key, std::move(record.key));
  set(data.counters, key, record.counter == Counter{} ? std::nullopt : std::optional(record.counter));
  set(data.queues, key, std::move(record.queue));
}

core::Reply RedisModel::execute(core::Micros truth, const core::Request& request, std::string_view key,
                                const Publish& publish, record::Scripts scripts) {
  const auto publish_here = [&](core::Waiter waiter, const core::HandOverMessage& hand_over,
                                bool with_check) {
    Message message{std::string(key), hand_over, {}};
    if (with_check) add_check(message, verify(truth));
    return publish && publish(waiter, message);
  };
  record::LockRecord record = take(key);
  scripts.barred = barred(*this, truth);
  const Millis max_ttl = max_ttl_of(request);
  scripts.floor = data.floor.read(clock.read(truth), max_ttl);
  const auto reply = record::execute(record, request, clock.read(truth), std::cref(publish_here), scripts);
  data.floor.cover(record.counter, clock.read(truth), max_ttl, client_value_of(request));
  put(key, std::move(record));
  return reply;
}

record::ValueResult RedisModel::execute_value(core::Micros truth, const core::ValueRequest& request,
                                              std::string_view key, const Publish& publish,
                                              record::Scripts scripts) {
  const Millis at = now(truth);
  std::erase_if(data.values, [at](const auto& value) { return at > value.second.expires; });
  record::LockRecord lock = take(key);
  const Token owner = lock.key ? lock.key->owner : Token{};
  record::ValueContext beside{.owner_has_record = data.values.contains(owner), .settling = settling(truth)};
  if (const auto found = data.values.find(request.token == Token{} ? owner : request.token);
      found != data.values.end())
    beside.record = found->second.record;
  if (const auto note = data.notes.find(owner); note != data.notes.end()) beside.note = note->second;
  if (const auto marker = data.counter_markers.find(key); marker != data.counter_markers.end())
    beside.counter_ttl = std::max(marker->second - at, Millis{0});
  const auto tell = [&](core::Waiter waiter, const core::HandOverMessage& hand_over, bool with_check) {
    Message message{std::string(key), hand_over, {}};
    if (with_check) add_check(message, verify(truth));
    return publish && publish(waiter, message);
  };
  scripts.barred = barred(*this, truth);
  scripts.floor = data.floor.read(clock.read(truth), request.max_ttl);
  record::ValueResult result = record::execute(lock, beside, request, clock.read(truth), tell, scripts);
  data.floor.cover(lock.counter, clock.read(truth), request.max_ttl, request.proposal);
  put(key, std::move(lock));
  if (result.stores_counter) data.counter_markers[std::string(key)] = at + beside.counter_ttl;
  if (result.stores) data.values.erase(request.token);
  if (result.stores && beside.record)
    data.values[request.token] = {std::move(*beside.record), at + result.record_ttl};
  return result;
}

void RedisModel::trim(core::Micros truth, std::string_view key, const core::DeploymentSettings& ours,
                      bool has_note) {
  const auto entry = data.keys.find(key);
  if (entry == data.keys.end() || !data.mark || data.mark->settings != ours) return;
  const auto value = data.values.find(entry->second.owner);
  const bool has_record = value != data.values.end() && now(truth) <= value->second.expires;
  if (!entry->second.shared() && (has_record ? value->second.record.is_long() : !has_note)) return;
  const Millis rest = has_record ? value->second.record.rest() : Millis{0};
  record::LockRecord record = take(key);
  record::trim(record, clock.read(truth), core::max_key_lifetime(ours.max_ttl) + rest);
  put(key, std::move(record));
}

core::Fencing RedisModel::kept_for(core::Micros truth, Token owner, std::string_view key) const {
  const auto entry = data.keys.find(key);
  const auto counter = data.counters.find(key);
  if (entry == data.keys.end() || counter == data.counters.end()) return core::kNoFencing;
  const auto& holders = entry->second.holders;
  const bool has_share = std::any_of(holders.begin(), holders.end(), [&](const Holder& holder) {
    return holder.token == owner && now(truth) <= holder.ends;
  });
  const bool ours = (entry->second.owner == owner || has_share) && now(truth) <= entry->second.expires;
  return ours && now(truth) <= counter->second.expires ? counter->second.value : core::kNoFencing;
}

core::Share RedisModel::share_of(Token token, std::string_view key) const {
  const auto entry = data.keys.find(key);
  if (entry != data.keys.end())
    for (const Holder& holder : entry->second.holders)
      if (holder.token == token) return holder.share;
  return core::Share::whole;
}

const RedisModel::Keys& RedisModel::keys(core::Micros truth) {
  const auto now = this->now(truth);
  std::erase_if(data.keys, [now](const auto& item) { return now > item.second.expires; });
  return data.keys;
}

std::vector<std::pair<std::string, Token>> RedisModel::live_tokens(core::Micros truth) {
  std::vector<std::pair<std::string, Token>> live;
  for (const auto& [key, entry] : keys(truth)) {
    if (!entry.shared()) live.emplace_back(key, entry.owner);
    for (const Holder& holder : record::live_holders(entry, now(truth))) live.emplace_back(key, holder.token);
  }
  return live;
}

std::vector<std::pair<std::string, Token>> RedisModel::live_entries(core::Micros truth) const {
  std::vector<std::pair<std::string, Token>> live;
  for (const auto& [key, queue] : data.queues) {
    if (now(truth) > queue.expires) continue;
    for (const auto* entries : {&queue.entries, &queue.later})
      for (const auto& [waiter, queued] : *entries)
        if (now(truth) < queued.expires) live.emplace_back(key, queued.token);
  }
  return live;
}

}  // namespace redlock::sim
