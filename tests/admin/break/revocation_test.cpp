// What `break` concludes from the nodes' answers about one lock.
#include "admin/locks/revocation.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/access/key_probe.h"
#include "admin/base/verdict.h"

namespace redlock::admin {
namespace {

using namespace std::chrono_literals;
using Owners = std::vector<std::string>;

// Each character stands for a node. A letter is the owner of a key, `-` is no key, `!` a key without expiry,
// `#` a key of another type, `?` a timeout, and `$` a refused password.
class RevocationTest : public testing::Test {
 protected:
  static NodeKey key(char what, core::Millis ttl = 5s) {
    if (what == '?' || what == '$')
      return failed_key(what == '?' ? Cause::timed_out : Cause::authentication, {});
    NodeKey found;
    found.state = what == '-'   ? KeyState::free
                  : what == '#' ? KeyState::wrong_type
                  : what == '!' ? KeyState::no_expiry
                                : KeyState::held;
    if (what == '#') found.cause = Cause::other;
    if (what != '-' && what != '#') found.owner = std::string(1, what);
    if (found.state == KeyState::held) found.time_left = ttl;
    return found;
  }
  static Inspection inspection(std::string_view keys) {
    Inspection seen;
    for (const char what : keys) seen.nodes.emplace_back(key(what)).node = "node";
    set_verdict(seen);
    return seen;
  }
  // Returns the error, or else the owners whose keys are to be replaced.
  std::string probe(std::string_view keys, const BreakTarget* target = nullptr) {
    lock.emplace(name, target != nullptr ? &target->owners : nullptr,
                 target != nullptr ? &target->holders : nullptr);
    lock->on_probed(inspection(keys));
    if (lock->error) return std::string(to_string(lock->error->code));
    std::string owners = lock->result.result == BreakResult::broken ? "" : "nothing";
    for (const std::string& owner : lock->request.owners) owners += owner;
    return owners;
  }
  std::string confirm(std::string_view shown, std::string_view keys) {
    const BreakTarget target = break_target(name, inspection(shown));
    return probe(keys, &target);
  }
  // Breaks the lock of `a`, and finds these keys. Returns the error.
  std::string take_over(std::string_view keys) {
    probe(std::string(keys.size(), 'a'));
    for (std::size_t n = 0; n < keys.size(); ++n)
      lock->on_taken_over(n, {keys[n] == 'a' || keys[n] == '-' || keys[n] == '!', key(keys[n])});
    lock->require_quorum();
    return lock->error ? std::string(to_string(lock->error->code)) : "";
  }
  NodeKey own_key() {
    NodeKey own = key('a', 32s);
    own.owner = lock->request.token.to_string();
    return own;
  }

  const LockName name = *LockName::make("a");
  std::optional<Revocation> lock;
};

TEST_F(RevocationTest, NeedsTheAnswersOfAMajority) {
  EXPECT_EQ(probe("--?"), "nothing");
  EXPECT_EQ(probe("a-?"), "a");
  EXPECT_EQ(probe("aab!-"), "ab!");
  EXPECT_EQ(probe("#-?"), "");
  EXPECT_EQ(probe("a$?"), "denied");
  ASSERT_EQ(probe("a-???"), "no_quorum");
  for (std::size_t n = 0; n < 5; ++n)
    EXPECT_EQ(lock->error->nodes.at(n).vote, n < 2 ? Vote::granted : Vote::unknown);
}

TEST_F(RevocationTest, RevokesOnlyTheHolderThatWasShown) {
  EXPECT_EQ(confirm("aaa", "aa-"), "a");
  EXPECT_EQ(confirm("aab", "aab"), "a");
  EXPECT_EQ(confirm("ab-", "ab-"), "ab");
  EXPECT_EQ(confirm("aaa", "---"), "nothing");
  for (const char* keys : {"abb", "--b", "aac", "aa#", "aa!"})
    EXPECT_EQ(confirm("aab", keys), "contended") << keys;
  EXPECT_EQ(confirm("ab-", "abb"), "contended");
  EXPECT_EQ(confirm("a--", "a--"), "contended");
}

TEST_F(RevocationTest, TheTargetOfASharedLockListsEachHolder) {
  Inspection seen = inspection("aa-");
  seen.holders = {{"one"}, {"two"}};
  EXPECT_EQ(break_target(name, seen).holders, (Owners{"one", "two"}));
  EXPECT_EQ(break_target(name, seen).owners, Owners{"a"});
}

TEST_F(RevocationTest, BlamesANewHolderOnlyIfItsKeysCostTheMajority) {
  EXPECT_EQ(take_over("a-b"), "");
  EXPECT_EQ(take_over("a??"), "no_quorum");
  EXPECT_EQ(take_over("b??"), "no_quorum");
  ASSERT_EQ(take_over("ab?"), "contended");
  EXPECT_EQ(lock->error->nodes.at(1).vote, Vote::refused);
  EXPECT_EQ(lock->error->nodes.at(1).node, "node");
}

TEST_F(RevocationTest, LengtheningTheNewKeysKeepsWhatWasFound) {
  take_over("aaa??");
  lock->on_taken_over(0, {true, own_key()});
  lock->on_taken_over(1, {false, key('?')});
  EXPECT_EQ(lock->longest(30s), 5s);
  lock->on_taken_over(2, {false, key('b')});
  lock->on_taken_over(3, {true, own_key()});
  for (std::size_t n = 0; n < 4; ++n) EXPECT_EQ(lock->result.nodes[n].broken, n != 2) << n;
}

TEST_F(RevocationTest, OnlyAReplacedKeyOfALibraryCountsBeyondMaxTtl) {
  const auto longest_with = [this](TakenOver third) {
    take_over("--?");
    lock->on_taken_over(2, std::move(third));
    return lock->longest(30s);
  };
  EXPECT_EQ(longest_with({true, key('-')}), 0s);
  EXPECT_EQ(longest_with({true, key('!')}), 30s);
  EXPECT_EQ(longest_with({true, key('a', 1h)}), 1h);
  EXPECT_EQ(longest_with({true, key('a', 1h), true}), 30s);
  EXPECT_EQ(longest_with({true, key('a', 2s), true}), 2s);
  EXPECT_EQ(longest_with({false, key('b', 1h)}), 30s);
  EXPECT_EQ(longest_with({false, key('b', 2s)}), 2s);
}

TEST_F(RevocationTest, AMajorityOfTheReplacedKeysMustBeOnNodesThatLostNothing) {
  take_over("aa?");
  const auto is_unsure = [this](void (*change)(NodeProbe&)) {
    std::vector<NodeProbe> probes(3);
    change(probes[0]);
    return lock->may_have_lost_keys(probes);
  };
  EXPECT_FALSE(is_unsure([](NodeProbe& /*node*/) {}));
  EXPECT_TRUE(is_unsure([](NodeProbe& node) { node.cause = Cause::timed_out; }));
  EXPECT_TRUE(is_unsure([](NodeProbe& node) { node.found.reading.settling = true; }));
  EXPECT_TRUE(is_unsure([](NodeProbe& node) { node.found.server = {1, 1}; }));
  EXPECT_TRUE(is_unsure([](NodeProbe& node) { node.state = GuardState::changed; }));
}

TEST_F(RevocationTest, ATakeoverThatWasExecutedLateDoesNotCount) {
  take_over("aa?");
  Inspection seen;
  seen.nodes = {own_key(), own_key(), key('-')};
  EXPECT_TRUE(lock->has_kept_keys(seen));
  seen.nodes = {own_key(), key('a'), own_key()};
  EXPECT_FALSE(lock->has_kept_keys(seen));
}

TEST_F(RevocationTest, ReportsWhenTheRemainingKeysExpire) {
  take_over("a-?");
  lock->request.ttl = 3s;
  lock->result.waited = 1s;
  lock->conclude({true, true, false}, 30s);
  EXPECT_EQ(lock->result.expires_in, 0s);
  lock->conclude({true, false, false}, 30s);
  EXPECT_EQ(lock->result.expires_in, 2s);
  lock->conclude({false, false, false}, 30s);
  EXPECT_EQ(lock->result.expires_in, 4s);
}

}  // namespace
}  // namespace redlock::admin
