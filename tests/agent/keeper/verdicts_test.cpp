// Each row of these tables describes a round by one word for each node:
//
//   ?  silent         s  settles, and has no key     g  has granted the request
//   -  has no key     k  has our token's key         o  has another token's key
//
// Further letters describe the node's record: `p` has promised our epoch, `h` a higher one; a digit is its
// version; `c` has our change, `x` another one; `t` is a tombstone; `l` is a stored long lock, and `L` one
// whose key has the full lifetime. A tombstone with `a` has kLeftoverMark.
#include "agent/keeper/nodes/verdicts.h"

#include <gtest/gtest.h>

#include <sstream>

#include "agent/keeper/state/drift.h"

namespace redlock::keeper {
namespace {

using namespace std::chrono_literals;

constexpr Token kOurs{1, 1};
constexpr core::Epoch kOurEpoch{2, 0, 0};
constexpr std::uint64_t kBase = 1ULL << 32U;
constexpr std::uint64_t kOurChange = 2ULL << 32U;
constexpr Instant kSoon{1ms, 1ms};
constexpr Instant kLate{100ms, 100ms};

NodeAnswer answer_of(const std::string& word) {
  const auto has = [&](char letter) { return word.find(letter) != std::string::npos; };
  NodeAnswer answer{{core::ReplyKind::missing}};
  if (has('k') || has('o') || has('g')) {
    answer.reply = {has('g') ? core::ReplyKind::granted : core::ReplyKind::held, Cause::none,
                    has('L') ? 3610s : 10s};
    answer.found.owner = has('o') ? Token{2, 2} : kOurs;
  }
  if (word.size() == 1) return answer;
  core::ValueRecord& record = answer.found.record.emplace();
  record.key_end = 10s;
  if (has('p')) record.promised = kOurEpoch;
  if (has('h')) record.promised = {3, 0, 0};
  Value value{has('t') ? Value::Kind::released : Value::Kind::stored, has('l') || has('L') ? 1h : 0h};
  value.add(kBase);
  if (has('c')) value.add(kOurChange);
  if (has('a')) value.text = kLeftoverMark;
  if (has('x')) value.add(3ULL << 32U);
  if (const auto digit = word.find_first_of("123456789"); digit != std::string::npos) {
    record.version.write = static_cast<std::uint32_t>(word[digit] - '0');
    record.body = body_of(value);
  }
  return answer;
}

Round round_of(const std::string& nodes) {
  Round round{"n", {.token = kOurs, .version = {kOurEpoch, 4}, .max_ttl = 30s}};
  std::istringstream words(nodes);
  for (std::string word; words >> word;) {
    if (word != "?" && word != "s") round.counted.add(core::node_at(round.all().count()));
    round.answers.push_back(answer_of(word));
  }
  return round;
}

// The verdicts while the job still waits for silent nodes, and when it has stopped waiting.
template <class Verdict>
struct Row {
  const char* nodes;
  Verdict early;
  Verdict last = early;
};

template <class Verdict, class Judge>
void check(const Judge& judge, std::initializer_list<Row<Verdict>> rows) {
  for (const auto& row : rows) {
    EXPECT_EQ(judge(round_of(row.nodes), false), row.early) << row.nodes;
    EXPECT_EQ(judge(round_of(row.nodes), true), row.last) << row.nodes;
  }
}

TEST(Verdicts, ReadReportsOnlyWhatAMajorityKeeps) {
  using enum ReadVerdict;
  check<ReadVerdict>([](const Round& round, bool last) { return judge_read(round, {}, last); },
                     {{"- - ?", ReadVerdict::free},
                      {"k3 o3 -", ReadVerdict::free},
                      {"k3 k3 - -", ReadVerdict::free},
                      {"k3 - ?", wait, undecided},
                      {"k3 - s", wait, undecided},
                      {"k3 k3 ?", held},
                      {"k k -", held},
                      {"k4 k4 k3", held},
                      {"k4 k3 k3", unstable},
                      {"k1 k1 k1", unstable},
                      {"k3L k3L k3l", held},
                      {"k3L k3l k3l", unstable},
                      {"k3l k3l ?", cut_short},
                      {"k4l k3L k3L", cut_short}});
  EXPECT_EQ(judge_read(round_of("k1 k1 ?"), kOurs, false), held);
  Round garbled = round_of("k3 k3 ?");
  garbled.answers[0].found.record->body = "?";
  EXPECT_EQ(judge_read(garbled, {}, false), corrupt);
}

TEST(Verdicts, TakeCountsItsKeysThatAReadHasMadeFirm) {
  using enum TakeVerdict;
  check<TakeVerdict>([](const Round& round, bool last) { return judge_take(round, kSoon, last); },
                     {{"g g ?", won},
                      {"g k3 o", won},
                      {"k3 k3 ?", won},
                      {"g k4 ?", wait, split},
                      {"g o s", wait, split},
                      {"g - -", wait, split},
                      {"g o o", held_by_another}});
  EXPECT_EQ(judge_take(round_of("g g g"), {9900ms, 0ms}, false), too_slow);
}

TEST(Verdicts, PromiseLeadsOnlyWithAMajorityThatHasPromisedAndHasTheKey) {
  using enum PromiseVerdict;
  check<PromiseVerdict>(judge_promise, {{"kp kp ?", held},
                                        {"kp kp kh", held},
                                        {"kp -p ?", wait, few_keys},
                                        {"-p -p ?", wait, few_keys},
                                        {"kp -p kh", wait, outbid},
                                        {"kp kh ?", wait, outbid},
                                        {"-h -h ?", outbid},
                                        {"kh kh ?", outbid}});
}

TEST(Verdicts, ChangeOfAnEndedLockIsDeniedOnlyIfNobodyCanHaveSeenIt) {
  using enum FewKeysVerdict;
  const PendingChange unsent{kBase};
  const PendingChange update{.based_on = kBase, .id = kOurChange};
  const PendingChange old{.based_on = kBase, .id = kOurChange, .is_off_record = true};
  const PendingChange shortening{.based_on = kBase, .id = kOurChange, .shortens = true};
  const PendingChange release{
      .based_on = kBase, .releases = true, .id = kOurChange, .deleted = NodeSet::first(1)};
  const std::vector<std::tuple<const char*, PendingChange, FewKeysVerdict>> rows{
      {"-p -p ?", unsent, ended_before},
      {"kp3 -p ?", unsent, undecided},
      {"kp3 -p s", update, undecided},
      {"kp4c -p3 -p3", update, ended_before},
      {"-p4c -p3 ?", update, ended_unknown},
      {"-p5ct -p -p", update, ended_after},
      {"-p5cta -p -p", update, ended_unknown},
      {"-h5c -p3 -p3", update, ended_unknown},
      {"-p -p -p", old, ended_unknown},
      {"-p4c kp3 -p", update, ended_before},
      {"-p4c kp3 -p", shortening, ended_unknown},
      {"-p kp3 ?", release, finish_release},
      {"-p -p4xt ?", release, finish_release},
      {"-p kp4x -p", release, finish_release},
      {"-p3ct kp4x -p", release, finish_release},
      {"-p kp4x -p4x", release, ended_unknown},
      {"-p kp4x -h3", release, ended_unknown},
      {"-p -p4x -p", release, ended_before}};
  for (const auto& [nodes, change, verdict] : rows)
    EXPECT_EQ(judge_few_keys(round_of(nodes), change), verdict) << nodes;
}

TEST(Verdicts, TombstoneOfALeftoverDeniesNoChangeThatMayHaveEndedTheLock) {
  using enum FewKeysVerdict;
  const Round removed = round_of("-p5ta -p5ta -p5ta");
  const PendingChange release{
      .based_on = kBase, .releases = true, .id = kOurChange, .deleted = NodeSet::first(1)};
  EXPECT_EQ(judge_few_keys(removed, release), finish_release);
  EXPECT_EQ(judge_few_keys(round_of("-p5xta -p5xta -p5xta"), release), ended_unknown);
  EXPECT_EQ(judge_few_keys(removed, {.id = kOurChange, .shortens = true}), ended_unknown);
  EXPECT_EQ(judge_few_keys(removed, {.id = kOurChange}), ended_before);
  EXPECT_FALSE(may_have_caused_leftover({.releases = true, .id = kOurChange}, newest_promised(removed, {})));
}

TEST(Verdicts, WriteSetsKeysOnlyIfAMajorityKnowsNoOtherAgent) {
  using enum WriteVerdict;
  check<WriteVerdict>([](const Round& round, bool last) { return judge_write(round, {}, kLate, last); },
                      {{"g g kh", committed},
                       {"g - o", ended_before},
                       {"g - ?", wait, lacks_keys},
                       {"g o s", wait, lacks_keys},
                       {"g -h ?", wait, interrupted},
                       {"- - kh", wait, interrupted},
                       {"kh kh ?", interrupted}});
  EXPECT_EQ(judge_write(round_of("g - -"), {.shortens = true}, kLate, true), interrupted);
  EXPECT_EQ(judge_write(round_of("- - -"), {.interrupted = true}, kSoon, true), interrupted);
}

TEST(Verdicts, SlowReleaseMayHaveEndedTheLock) {
  using enum ReleaseVerdict;
  const auto at = [](Instant now, bool lease_is_over) {
    return [=](const Round& round, bool last) {
      return judge_release(round, {.releases = true, .lease_is_over = lease_is_over}, now, last);
    };
  };
  check<ReleaseVerdict>(at(kSoon, false), {{"g g ?", deleted},
                                           {"g - ?", wait, accepted},
                                           {"g - -", ended_before},
                                           {"g kh ?", wait, interrupted},
                                           {"g kh kh", interrupted}});
  check<ReleaseVerdict>(at(kLate, false), {{"g - -", wait, accepted}, {"? - -", ended_before}});
  check<ReleaseVerdict>(at(kLate, true), {{"? - -", wait, accepted}, {"- - -", ended_before}});
}

TEST(Verdicts, LeaseOfALongLockEndsWithinMaxTtl) {
  const Round round = round_of("k3L k3L k3L");
  EXPECT_EQ(round.valid_until(round.all()), core::vote_end({}, 30s));
}

TEST(Verdicts, DriftAlwaysErrsTowardsTheEarlierTime) {
  EXPECT_EQ(without_drift(1000ms), 990ms);
  EXPECT_EQ(without_drift(50ms), 49ms);
  EXPECT_EQ(without_drift(-1000ms), -1010ms);
  for (const Millis ttl : {1ms, 98ms, 30'000ms, 86'400'000ms})
    EXPECT_GT(without_drift(ttl + drift_allowance(ttl)), ttl);
}

TEST(Verdicts, ARecordMayLackAChangeAfterSixteenOtherAgentsHaveWritten) {
  const PendingChange change{.id = kOurChange, .number = 2};
  const auto value = [](std::uint64_t changes, std::size_t agents) {
    return Value{.changes = changes, .ids = std::vector<std::uint64_t>(agents)};
  };
  EXPECT_TRUE(change.may_be_forgotten_by(value(18, 16)));
  EXPECT_FALSE(change.may_be_forgotten_by(value(17, 16)));
  EXPECT_FALSE(change.may_be_forgotten_by(value(18, 15)));
  EXPECT_FALSE(PendingChange{}.may_be_forgotten_by(value(18, 16)));
}

TEST(Verdicts, OnlyAReleaseThatWasSentAndIsOnRecordIsFinished) {
  using enum FewKeysVerdict;
  const PendingChange old{.releases = true, .id = kOurChange, .is_off_record = true};
  EXPECT_EQ(judge_few_keys(round_of("-p -p ?"), {.releases = true}), ended_before);
  EXPECT_EQ(judge_few_keys(round_of("-p -p ?"), old), ended_unknown);
  EXPECT_EQ(judge_few_keys(round_of("-p4ct -p ?"), old), finish_release);
  EXPECT_EQ(judge_release(round_of("- - -"), old, kSoon, true), ReleaseVerdict::accepted);
  EXPECT_EQ(judge_release(round_of("- - ?"), {.interrupted = true}, kSoon, false), ReleaseVerdict::accepted);
  EXPECT_EQ(judge_release(round_of("g - -"), {.releases = true}, {25ms, 25ms}, true),
            ReleaseVerdict::accepted);
}

TEST(Verdicts, AShorterTtlIsDeniedIfTheLockHasEndedWithoutIt) {
  for (const char* nodes : {"-p3 -p3 ?", "-p3a -p3a ?", "-p4c -p5xt kp3"})
    EXPECT_EQ(judge_few_keys(round_of(nodes), {.id = kOurChange, .shortens = true}),
              FewKeysVerdict::ended_before)
        << nodes;
}

TEST(Verdicts, OnlyALockWithARestTakesItsEndFromItsRecord) {
  Round round = round_of("k k3 ?");
  round.answers[0].reply.time_left = -1ms;
  round.answers[1].reply.time_left = 2s;
  EXPECT_EQ(round.key_ttls(round.counted, {}), (std::vector<Millis>{2s, 0s}));
  EXPECT_EQ(round.key_ttls(round.counted, {.rest = 1s}), (std::vector<Millis>{10s, -1s}));
  EXPECT_TRUE(round.cut_short(round.counted, {}).empty());
}

TEST(Verdicts, OnlyAConflictingUpdateThatAMajorityHasMissedYieldsToARelease) {
  PendingChange release{.based_on = kBase, .releases = true, .id = kOurChange, .deleted = NodeSet::first(2)};
  const auto changes = [&](const char* nodes) { return newest_promised(round_of(nodes), release).changes; };
  EXPECT_EQ(changes("-p3 -p3 kp4x"), 1U);
  EXPECT_EQ(changes("-p3 -p3 -p4xt"), 2U);
  EXPECT_EQ(changes("-p3 -p4x kp5cx"), 3U);
  release.based_on.reset();
  EXPECT_EQ(changes("-p3 -p3 kp4x"), 2U);
}

}  // namespace
}  // namespace redlock::keeper
