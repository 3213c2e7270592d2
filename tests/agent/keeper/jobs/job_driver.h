// Runs jobs on one Lock of the first agent of keeper_driver.h, and lists their rounds.
// Sets of nodes are written as digits, such as "01".
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/keeper/jobs/acquire_job.h"
#include "agent/keeper/jobs/change_job.h"
#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {

class JobDriver : public KeeperDriver {
 protected:
  using Event = std::function<void()>;
  static constexpr Token kRival{7, 7};
  static constexpr Token kThird{8, 8};
  static constexpr core::Version kRivalsWrite{{5, UINT32_MAX, 0}, 4};

  explicit JobDriver(const Configure& configure = {}) : KeeperDriver(configure) {
    first.host.jitter = 1'599'999;  // each pause is as long as possible
    first.host.wall_time = 5s;
    before_request = [this](const auto& /*sent*/) { list_new_rounds(); };
    before_reply = [this](const client::test::Sent& sent, record::ValueResult& reply) {
      if (const auto edit = on_reply) edit(core::index(sent.node), reply);
    };
    run(first, [this] { first.locks().look("other", [](const auto&) {}); });  // it learns the nodes' clocks
  }

  // ---- jobs
  template <class SomeJob, class... Parameters>
  void start(const Parameters&... parameters) {
    result = "pending";
    const auto done = [this](const auto& got) {
      result = got ? note(*got) : got.error().substr(0, got.error().find(' '));
    };
    run(first, [&] { lock->add(std::make_shared<SomeJob>(*lock, parameters..., done)); });
  }
  // These let time pass until the result is there. They return "ROUNDS: RESULT".
  std::string finish() {
    for (Millis waited{0}; result == "pending" && waited < 1200ms; waited += 1ms) pass(1ms);
    return rounds() + ": " + result;
  }
  std::string acquire(Millis ttl = 10s, Token kept = {}) {
    start<AcquireJob>(Change{Change::Kind::take, "n", "a", ttl}, kept);
    return finish();
  }
  std::string make(const Change& change, bool is_lease = false) {
    change.kind == Change::Kind::release ? start<ReleaseJob>(change, is_lease)
                                         : start<UpdateJob>(change, is_lease);
    return finish();
  }
  // Changes of the lock as it was acquired.
  [[nodiscard]] Change extension(Millis ttl = 10s, const std::string& value = "a") const {
    return {Change::Kind::extend, "n", value, ttl, false, token, taken.change, "a"};
  }
  [[nodiscard]] Change removal() const {
    return {.kind = Change::Kind::release, .name = "n", .token = token, .change = taken.change};
  }
  // Starts afresh, with a lock that the agent has acquired on all nodes.
  void hold(Millis ttl = 10s) {
    reset();
    acquire(ttl);
    taken = outcome;
  }
  void reset() {
    first.unreachable = hung = settling = {};
    each_round = nullptr;
    on_reply = nullptr;
    lock = std::make_shared<Lock>(context, "n");
    pass(20ms);  // for removals in the background
    wipe("012");
    rounds();
  }

  // ---- the rounds
  struct Asked {
    core::ValueRequest request;  // as the last of the nodes got it
    core::ValueTexts texts;
    Micros at;
    std::string name;
  };
  // Names the rounds since the last call. "..." is a pause, and "@2" means that only node 2 was asked.
  std::string rounds() {
    asked = std::exchange(new_rounds_, {});
    events_.clear();
    std::string text;
    for (std::size_t i = 0; i < asked.size(); ++i)
      (text += i == 0 ? "" : asked[i].at == asked[i - 1].at ? " " : " ... ") += asked[i].name;
    return text;
  }
  std::string rounds_in(Millis time) {
    pass(time);
    return rounds();
  }
  // The milliseconds between the rounds in `asked`.
  [[nodiscard]] std::vector<std::int64_t> pauses() const {
    std::vector<std::int64_t> all;
    for (std::size_t i = 1; i < asked.size(); ++i) all.push_back((asked[i].at - asked[i - 1].at) / 1ms);
    return all;
  }
  // `event` happens just before that round, counted from 1, reaches the nodes.
  void before(std::size_t round, Event event) { events_[round] = std::move(event); }

  // ---- the nodes
  static NodeSet of(std::string_view digits) {
    NodeSet set;
    for (const char digit : digits) set.add(core::node_at(digit - '0'));
    return set;
  }
  void down(std::string_view digits, Cause why = Cause::not_connected) {
    first.unreachable = of(digits);
    first.why_unreachable = why;
  }
  void time_out(int node) {
    first.host.answer(core::node_at(node), {core::ReplyKind::unknown, Cause::timed_out});
  }
  void stall(Micros time) { first.host.stop(time, time); }
  void wipe(std::string_view digits) {
    of(digits).each([&](Node node) { data(node) = {}; });
  }
  void delete_keys(std::string_view digits) {
    of(digits).each([&](Node node) { data(node).keys.clear(); });
  }
  void set_keys(std::string_view digits, Token owner, Millis ttl = 10s) {
    of(digits).each([&](Node node) { data(node).keys[kKey] = {owner, clock() + ttl}; });
  }
  // Sets the key and the record of `token`. A released value gets no key.
  void store(std::string_view digits, core::Version version, const Value& value, Millis key_ttl = 10s) {
    const bool has_key = value.kind != Value::Kind::released;
    has_key ? set_keys(digits, token, value.full_ttl(key_ttl)) : delete_keys(digits);
    const core::ValueRecord stored{version.epoch, has_key ? clock() + key_ttl : 0ms, version, body_of(value)};
    of(digits).each([&](Node node) { data(node).values[token] = {stored, clock() + 2h}; });
  }
  // Another agent gets a promise for `token`.
  void promise(std::string_view digits, std::uint32_t round = 5) {
    of(digits).each([&](Node node) {
      data(node).values[token].record.promised = {round, UINT32_MAX, 0};
      data(node).values[token].expires = clock() + 2h;
    });
  }
  core::ValueRecord& record_on(int node) { return data(core::node_at(node)).values.at(token).record; }
  Value value_on(int node) { return read_body(record_on(node).body).value(); }
  std::int64_t ttl_on(int node) {
    return (data(core::node_at(node)).keys.at(kKey).expires - clock()).count();
  }
  // `value` after a change by another agent.
  static Value changed(Value value, Value::Kind kind = Value::Kind::stored, const std::string& text = "b") {
    value.add(std::uint64_t{9} << 32U);
    value.kind = kind;
    value.text = text;
    return value;
  }
  Millis clock() { return std::chrono::floor<Millis>(nodes[0].clock.read(now())); }
  std::int64_t millis_until(Instant end) { return core::remaining(end, first.host.now()) / 1ms; }

  int idle = 0;
  LockContext context{first.keeper->nodes, [](const std::string& value) { return "noted " + value; },
                      [this](const auto& /*name*/) { ++idle; }};
  std::shared_ptr<Lock> lock = std::make_shared<Lock>(context, "n");
  Token token{6, 6};  // of the latest take
  Outcome taken;      // of hold()
  Outcome outcome;
  Seen seen;
  core::Fencing fencing = core::kNoFencing;
  std::string result;
  std::vector<Asked> asked;  // those that rounds() has named last
  Event each_round;
  std::function<void(int node, record::ValueResult&)> on_reply;

 private:
  sim::RedisModel::Data& data(Node node) { return nodes[core::position(node)].data; }
  const char* note(const Outcome& got) { return (outcome = got).made ? "made" : "refused"; }
  const char* note(const Seen& got) {
    return (seen = got).state.kind == KeyState::Kind::held ? "held" : "free";
  }
  const char* note(core::Fencing got) { return (fencing = got) != core::kNoFencing ? "fenced" : "unfenced"; }

  static std::string name_of(const client::test::Sent& sent) {
    using Step = core::ValueRequest::Step;
    const auto request = core::value_request(sent.request);
    if (!request)
      return sent.is<core::CountRequest>() ? "count" : sent.is<core::RaiseRequest>() ? "raise" : "remove";
    if (request->step == Step::write)
      return request->version == kTaken ? "take" : request->sets_key ? "write+keys" : "write";
    if (request->step == Step::release)
      return std::string(request->version == kWithdrawn ? "withdraw" : "release") +
             (request->tombstone ? "+tombstone" : "");
    return request->step == Step::read ? "read" : request->step == Step::promise ? "promise" : "mark";
  }

  // The requests of a round have the same tag, and follow each other.
  void list_new_rounds() {
    const auto& sent = first.host.sent;
    while (listed_ < std::ranges::max(first.served)) {
      const client::test::Sent head = sent[listed_];
      Asked round{{}, {}, now(), name_of(head)};
      std::string to;
      for (; listed_ < sent.size() && sent[listed_].tag.slot == head.tag.slot &&
             sent[listed_].tag.generation == head.tag.generation;
           ++listed_) {
        to += std::to_string(core::index(sent[listed_].node));
        round.request = core::value_request(sent[listed_].request).value_or(core::ValueRequest{});
        if (round.request.sets_key) round.name = name_of(sent[listed_]);
      }
      if (head.key != kKey) continue;
      if (to != "012") (round.name += '@') += to;
      if (round.request.texts != nullptr) round.texts = *round.request.texts;
      if (round.request.version == kTaken) token = round.request.token;
      new_rounds_.push_back(std::move(round));
      if (const auto event = events_.extract(new_rounds_.size())) event.mapped()();
      if (each_round) each_round();
    }
  }

  std::size_t listed_ = 0;  // a position in `first.host.sent`
  std::vector<Asked> new_rounds_;
  std::map<std::size_t, Event> events_;
};

using Pauses = std::vector<std::int64_t>;

}  // namespace redlock::keeper
