// Interprets the replies to requests that use a fencing counter. Every type that a server can send is tried
// in every position of the reply.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "lock/redis/codec.h"
#include "tests/lock/redis/replies.h"

namespace redlock::redis {
namespace {

using core::Fencing;
using core::kNoFencing;
using core::Millis;
using core::ReplyKind;

constexpr Fencing kMax = 9007199254740991;

std::vector<Value> no_numbers() {
  return {{}, status("OK"), {Value::Type::bulk, 0, "5", {}}, {Value::Type::array, 0, {}, {integer(5)}}};
}

Interpreted acquired(const std::vector<Value>& values) {
  return interpret(core::AcquireRequest{.want_time_left = values.size() == 3, .proposal = 1}, values.data());
}
Interpreted raise(const Value& value) {
  return interpret(core::RaiseRequest{}, &value);
}
Interpreted count(const Value& value) {
  return interpret(core::CountRequest{}, &value);
}

TEST(InterpretFencing, AGrantHasTheCounterOfTheReply) {
  for (const Fencing value : {Fencing{1}, Fencing{1790000000000000}, kMax}) {
    const auto got = acquired({status("OK"), integer(value)});
    EXPECT_EQ(got.reply.kind, ReplyKind::granted);
    EXPECT_EQ(got.reply.fencing, value);
    EXPECT_FALSE(got.reply.rejected());
    EXPECT_EQ(acquired({status("OK"), integer(value), integer(1000)}).reply, got.reply);
  }
}

Value numbers(std::initializer_list<std::int64_t> all) {
  Value array{Value::Type::array, 0, {}, {}};
  for (const auto number : all) array.items.push_back(integer(number));
  return array;
}
Interpreted entered(const Value& value, Fencing proposal = 1) {
  return interpret(core::EnterRequest{.proposal = proposal}, &value);
}

TEST(InterpretFencing, AGrantHasTheSkippedValuesOfTheReply) {
  const core::Reply expected{.kind = ReplyKind::granted, .fencing = 1000, .skipped = 999};
  EXPECT_EQ(acquired({status("OK"), numbers({1000, 999})}).reply, expected);
  EXPECT_EQ(count(numbers({1000, 999})).reply, expected);
  EXPECT_EQ(entered(numbers({1, 1000, 0, 999})).reply, expected);
}

TEST(InterpretFencing, ImpossibleSkippedValuesAreProtocolErrors) {
  const Fencing cases[][2] = {{5000, 0}, {5000, -1}, {5000, 1000}, {5, 5}, {0, 5}, {kMax + 1, 5}};
  for (const auto& [counter, skipped] : cases) {
    EXPECT_TRUE(count(numbers({counter, skipped})).protocol_error) << counter << ' ' << skipped;
    EXPECT_TRUE(entered(numbers({1, counter, 0, skipped})).protocol_error) << counter << ' ' << skipped;
  }
  EXPECT_TRUE(count(numbers({5000, 5, 5})).protocol_error);
  EXPECT_TRUE(entered(numbers({1, 5000, 0, 5, 5})).protocol_error);
  EXPECT_TRUE(entered(numbers({1, 5000, 2, 5})).protocol_error);
  EXPECT_TRUE(entered(numbers({1, 5000, 0, 5}), kNoFencing).protocol_error);
}

// The SET succeeded but the counter script failed. The node has the key, which the client must remove later.
// So the reply is still a grant, but without a fencing counter.
TEST(InterpretFencing, AGrantWithAnUnusableCounterHasNone) {
  for (const auto& value :
       {integer(0), integer(kMax + 1), error("ERR the fencing counter holds something else"),
        error("NOPERM this user has no permissions to run the 'evalsha' command")}) {
    const auto got = acquired({status("OK"), value});
    EXPECT_EQ(got.reply.kind, ReplyKind::granted);
    EXPECT_EQ(got.reply.fencing, kNoFencing);
    EXPECT_EQ(got.text, value.text);
    EXPECT_FALSE(got.no_script);
    EXPECT_FALSE(got.protocol_error);
  }
  const auto forgotten = acquired({status("OK"), error("NOSCRIPT No matching script.")});
  EXPECT_TRUE(forgotten.no_script);
  EXPECT_EQ(forgotten.reply.kind, ReplyKind::granted);
}

TEST(InterpretFencing, TheCounterIsIgnoredIfTheKeyWasNotSet) {
  for (const auto& value : {integer(0), error("NOSCRIPT No matching script.")}) {
    const auto held = acquired({Value{}, value, integer(700)});
    EXPECT_EQ(held.reply.kind, ReplyKind::held);
    EXPECT_EQ(held.reply.time_left, Millis{700});
    EXPECT_FALSE(held.no_script);
    const auto failed = acquired({error("OOM command not allowed"), value});
    EXPECT_EQ(failed.reply.kind, ReplyKind::failed);
    EXPECT_EQ(failed.reply.cause, Cause::out_of_memory);
    EXPECT_FALSE(failed.no_script);
  }
}

TEST(InterpretFencing, OtherRepliesAreProtocolErrors) {
  auto strange = no_numbers();
  strange.push_back(integer(-1));
  for (const auto& value : strange) {
    EXPECT_TRUE(acquired({status("OK"), value}).protocol_error);
    EXPECT_TRUE(acquired({Value{}, value}).protocol_error);
    EXPECT_TRUE(count(value).protocol_error);
  }
  EXPECT_TRUE(acquired({status("QUEUED"), integer(5)}).protocol_error);
  EXPECT_TRUE(acquired({integer(1), integer(5)}).protocol_error);
  EXPECT_TRUE(acquired({status("OK"), integer(5), status("OK")}).protocol_error);
  for (const auto& value : no_numbers()) EXPECT_TRUE(raise(value).protocol_error);
  EXPECT_TRUE(raise(integer(-2)).protocol_error);
  EXPECT_TRUE(raise(integer(kMax + 1)).protocol_error);
}

TEST(InterpretFencing, ReadsTheResultOfARaise) {
  EXPECT_EQ(raise(integer(kMax)).reply.fencing, kMax);
  EXPECT_EQ(raise(integer(1)).reply.kind, ReplyKind::granted);
  EXPECT_EQ(raise(integer(0)).reply.kind, ReplyKind::missing);
  EXPECT_EQ(raise(integer(-1)).reply.kind, ReplyKind::held);
  EXPECT_EQ(raise(error("NOSCRIPT No matching script.")).reply.kind, ReplyKind::failed);
  EXPECT_TRUE(raise(error("NOSCRIPT No matching script.")).no_script);
}

// After NOSCRIPT, the client sends only the counter script again, because the server has already executed the
// SET. So the reply to this script alone completes the acquire.
TEST(InterpretFencing, TheCounterScriptAloneIsAGrant) {
  EXPECT_EQ(count(integer(5)).reply.fencing, 5);
  const auto given_back = count(integer(0));
  EXPECT_EQ(given_back.reply.kind, ReplyKind::granted);
  EXPECT_EQ(given_back.reply.fencing, kNoFencing);
}

}  // namespace
}  // namespace redlock::redis
