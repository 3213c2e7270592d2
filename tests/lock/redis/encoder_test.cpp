// Encodes requests as RESP and compares every byte. The encoder keeps the bytes of the last request, and may
// reuse them only if the next request is equal.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "lock/redis/codec.h"
#include "lock/redis/resp.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {
namespace {

using core::AcquireRequest;
using core::EnterRequest;
using core::ExtendRequest;
using core::HandOver;
using core::RemoveRequest;
using core::Request;
using namespace std::chrono_literals;

constexpr Token kToken{1, 2};
const std::string kTokenText = "00000000000000010000000000000002";

AcquireRequest acquire(bool want_time_left = false) {
  return {.token = kToken, .ttl = 10000ms, .want_time_left = want_time_left};
}
ExtendRequest extend(core::Millis ttl, bool heal = false) {
  return {.token = kToken, .ttl = ttl, .heal = heal};
}
RemoveRequest remove(HandOver hand_over) {
  return {.token = kToken, .hand_over = hand_over};
}

// Builds the expected RESP without the encoder.
std::string resp(const std::vector<std::string>& arguments) {
  std::string out = "*" + std::to_string(arguments.size()) + "\r\n";
  for (const auto& word : arguments) out += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
  return out;
}

std::string encode(const Request& r, std::string_view key, bool full_script = false) {
  std::string out;
  Encoder().append(r, key, full_script, out, {});
  return out;
}

std::string sha1(const Script& script) {
  return std::string(script.sha1());
}
std::string text(const Script& script) {
  return std::string(script.text());
}

TEST(Encoder, EncodesAcquire) {
  const auto set = resp({"SET", "lock:a", kTokenText, "NX", "PX", "10000"});
  EXPECT_EQ(encode(acquire(), "lock:a"), set);
  EXPECT_EQ(encode(acquire(true), "lock:a"), set + resp({"PTTL", "lock:a"}));
}

TEST(Encoder, EncodesExtend) {
  const auto& script = kExtendScript;
  EXPECT_EQ(encode(extend(1ms), "k"), resp({"EVALSHA", sha1(script), "1", "k", kTokenText, "1", "0", "0"}));
  EXPECT_EQ(encode(extend(1ms, true), "k"),
            resp({"EVALSHA", sha1(script), "1", "k", kTokenText, "1", "1", "0"}));
  EXPECT_EQ(encode(extend(36000000000ms, true), "k", true),
            resp({"EVAL", text(script), "1", "k", kTokenText, "36000000000", "1", "0"}));
}

TEST(Encoder, EncodesRemove) {
  const auto& without_queue = kRemoveScript;
  EXPECT_EQ(encode(remove(HandOver::not_queued), "k"),
            resp({"EVALSHA", sha1(without_queue), "1", "k", kTokenText}));
  EXPECT_EQ(encode(remove(HandOver::not_queued), "k", true),
            resp({"EVAL", text(without_queue), "1", "k", kTokenText}));
  const auto& script = kReleaseScript;
  const std::pair<HandOver, const char*> rows[] = {
      {HandOver::ours_or_free, "1"}, {HandOver::ours, "2"}, {HandOver::nobody, "0"}};
  for (const auto& [hand_over, digit] : rows) {
    EXPECT_EQ(encode(remove(hand_over), "k"),
              resp({"EVALSHA", sha1(script), "1", "k", kTokenText, "0000000000000000", "0", "0", digit}));
    auto giving = remove(hand_over);
    giving.waiter = core::Waiter{0xfedcba9876543210};
    giving.proposal = 9007199254740991;
    giving.max_ttl = 30000ms;
    EXPECT_EQ(encode(giving, "k", true), resp({"EVAL", text(script), "1", "k", kTokenText, "fedcba9876543210",
                                               "9007199254740991", "30000", digit}));
  }
}

TEST(Encoder, EncodesKeep) {
  EXPECT_EQ(encode(core::KeepRequest{kToken, 700ms}, "k"),
            resp({"EVALSHA", sha1(kKeepScript), "1", "k", kTokenText, "700"}));
}

TEST(Encoder, EncodesEnter) {
  const auto& script = kEnterScript;
  EnterRequest enter{.token = kToken,
                     .ttl = 3000ms,
                     .waiter = core::Waiter{0xa},
                     .heartbeat = core::Round{4294967295},
                     .stay = 4000ms};
  EXPECT_EQ(encode(enter, "k"),
            resp({"EVALSHA", sha1(script), "1", "k", kTokenText, "3000", "000000000000000a", "4294967295",
                  "4000", "0", "0", "0", "0", "0", "1"}));
  enter.arrival = 1796114805514828;
  enter.proposal = 1796114805514829;
  enter.max_ttl = 30000ms;
  enter.with_check = true;
  enter.take_free = false;
  const auto with_message = [&](const char* message) {
    return resp({"EVAL", text(script), "1", "k", kTokenText, "3000", "000000000000000a", "4294967295", "4000",
                 "1796114805514828", "1", "1796114805514829", "30000", message, "0"});
  };
  EXPECT_EQ(encode(enter, "k", true), with_message("1"));
  enter.polls = true;
  EXPECT_EQ(encode(enter, "k", true), with_message("2"));
  EXPECT_EQ(replies_expected(enter), 1);
}

TEST(Encoder, AFencedAcquireSendsTheCounterScriptAfterSet) {
  const auto plain = resp({"SET", "k", kTokenText, "NX", "PX", "10000"});
  const auto ttl = resp({"PTTL", "k"});
  const auto count = [&](const char* eval, const std::string& script) {
    return resp({eval, script, "2", "k", "redlock:fence:k", kTokenText, "9007199254740991", "30000"});
  };
  auto fenced = acquire();
  fenced.proposal = 9007199254740991;
  fenced.max_ttl = 30000ms;
  EXPECT_EQ(encode(fenced, "k"), plain + count("EVALSHA", sha1(kCountScript)));
  EXPECT_EQ(encode(fenced, "k", true), plain + count("EVAL", text(kCountScript)));
  auto timed = fenced;
  timed.want_time_left = true;
  EXPECT_EQ(encode(timed, "k"), plain + count("EVALSHA", sha1(kCountScript)) + ttl);
  EXPECT_EQ(replies_expected(fenced), 2);
  EXPECT_EQ(replies_expected(timed), 3);
  // After NOSCRIPT, the client sends only the counter script again, not the SET that preceded it.
  EXPECT_EQ(encode(count_alone(timed), "k", true), count("EVAL", text(kCountScript)));
  EXPECT_EQ(replies_expected(count_alone(timed)), 1);
}

TEST(Encoder, EncodesRaiseAndFencedExtension) {
  EXPECT_EQ(encode(core::RaiseRequest{kToken, 9007199254740991, 30000ms}, "k"),
            resp({"EVALSHA", sha1(kRaiseScript), "2", "k", "redlock:fence:k", kTokenText, "9007199254740991",
                  "30000"}));
  auto fenced = extend(10000ms, true);
  fenced.fencing = 9007199254740991;
  fenced.max_ttl = 30000ms;
  EXPECT_EQ(encode(fenced, "k"), resp({"EVALSHA", sha1(kExtendFencedScript), "2", "k", "redlock:fence:k",
                                       kTokenText, "10000", "1", "0", "9007199254740991", "30000"}));
}

TEST(Encoder, WithTheGuardAnExtensionSendsTheLongestAllowedTtl) {
  auto guarded = extend(10000ms, true);
  guarded.max_ttl = 30000ms;
  guarded.trims_ttl = true;
  EXPECT_EQ(encode(guarded, "k"),
            resp({"EVALSHA", sha1(kExtendScript), "1", "k", kTokenText, "10000", "1", "30302"}));
  guarded.fencing = 9007199254740991;
  EXPECT_EQ(encode(guarded, "k"), resp({"EVALSHA", sha1(kExtendFencedScript), "2", "k", "redlock:fence:k",
                                        kTokenText, "10000", "1", "30302", "9007199254740991", "30000"}));
}

TEST(Encoder, KeysMayHoldAnyBytes) {
  std::string key;
  for (int byte = 0; byte < 256; ++byte) key += static_cast<char>(byte);
  EXPECT_EQ(encode(acquire(), key), resp({"SET", key, kTokenText, "NX", "PX", "10000"}));
}

TEST(Encoder, EncodesArgumentsOfEveryLength) {
  for (std::string key; key.size() <= 1024; key += 'k') {
    std::string out;
    append_arguments(out, std::string_view("GET"), std::string_view(key));
    ASSERT_EQ(out, resp({"GET", key})) << key.size();
  }
}

TEST(Encoder, CountsTheExpectedReplies) {
  EXPECT_EQ(replies_expected(acquire()), 1);
  EXPECT_EQ(replies_expected(acquire(true)), 2);
  for (const Request& request :
       {Request{extend(1ms)}, Request{remove(HandOver::ours)}, Request{EnterRequest{}}})
    EXPECT_EQ(replies_expected(request), 1);
}

TEST(Encoder, AppendsTheSameRequestRepeatedly) {
  Encoder encoder;
  std::string out = "before";
  for (int i = 0; i < 5; ++i) encoder.append(acquire(), "k", false, out, {});
  const auto one = encode(acquire(), "k");
  EXPECT_EQ(out, "before" + one + one + one + one + one);
}

// If a request differs from the last one in a single field, the encoder must not reuse the old bytes.
TEST(Encoder, ReusesBytesOnlyForAnEqualRequest) {
  struct Case {
    Request request;
    std::string key;
    bool full_script;
  };
  std::vector<Request> requests;
  for (const Token token : {kToken, Token{1, 3}}) {
    for (const auto ttl : {10000ms, 10001ms}) {
      for (const bool flag : {false, true}) {
        requests.emplace_back(AcquireRequest{.token = token, .ttl = ttl, .want_time_left = flag});
        requests.emplace_back(ExtendRequest{.token = token, .ttl = ttl, .heal = flag});
        requests.emplace_back(EnterRequest{.token = token, .ttl = ttl, .take_free = flag});
      }
    }
    requests.emplace_back(remove(HandOver::ours));
    requests.emplace_back(RemoveRequest{.token = token, .hand_over = HandOver::not_queued});
  }
  std::vector<Case> cases;
  for (const Request& request : requests)
    for (const char* key : {"k", "kk"})
      for (const bool full_script : {false, true}) cases.push_back({request, key, full_script});
  Encoder encoder;
  for (const auto& first : cases) {
    for (const auto& second : cases) {
      std::string out;
      encoder.append(first.request, first.key, first.full_script, out, {});
      encoder.append(second.request, second.key, second.full_script, out, {});
      ASSERT_EQ(out, encode(first.request, first.key, first.full_script) +
                         encode(second.request, second.key, second.full_script));
    }
  }
}

TEST(Encoder, EncodesPlainCommands) {
  std::string out = "x";
  append_command(out, {"PING"});
  append_command(out, {"AUTH", "user", std::string_view("p\0w", 3)});
  append_command(out, {"ECHO", ""});
  EXPECT_EQ(out, "x" + resp({"PING"}) + resp({"AUTH", "user", std::string("p\0w", 3)}) + resp({"ECHO", ""}));
}

TEST(Encoder, EncodesRequestsForSharesOfALock) {
  const core::JoinRequest join{kToken, 10000ms, core::Sharing::readers, 5, 30000ms};
  EXPECT_EQ(encode(join, "k"),
            resp({"EVALSHA", sha1(kJoinScript), "1", "k", kTokenText, "10000", "65535", "5", "30000"}));
  auto extension = extend(10000ms, true);
  extension.share = core::Share{2};
  EXPECT_EQ(encode(extension, "k"), resp({"EVALSHA", sha1(kExtendShareScript), "1", "k", kTokenText, "10000",
                                          "1", "0", "2", "0", "0"}));
}

// ServerRequests.HashesAreThoseThatTheServerComputes checks their values.
TEST(Scripts, HaveDistinctHashes) {
  const std::vector<const Script*> all = {&kExtendScript,       &kRemoveScript, &kReleaseScript,
                                          &kEnterScript,        &kCountScript,  &kRaiseScript,
                                          &kExtendFencedScript, &kJoinScript,   &kExtendShareScript};
  for (std::size_t i = 0; i < all.size(); ++i)
    for (std::size_t j = 0; j < i; ++j) EXPECT_NE(all[i]->sha1(), all[j]->sha1());
}

TEST(Scripts, HaveNoShebangLine) {
  for (const auto* script : {&kExtendScript, &kRemoveScript, &kReleaseScript, &kEnterScript, &kCountScript,
                             &kRaiseScript, &kExtendFencedScript, &kJoinScript, &kExtendShareScript})
    EXPECT_FALSE(script->text().starts_with("#!"));
}

}  // namespace
}  // namespace redlock::redis
