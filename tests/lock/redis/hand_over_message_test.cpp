// Parses hand-over messages, which tell a waiting client that it got a lock. Any client that may publish can
// write to the channel, so every other text must be rejected.
#include "lock/redis/hand_over_message.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace redlock::redis {
namespace {

const std::string kTokenDigits = "00000000000000010000000000000002";

std::string encoded(const std::string& text) {
  return "$" + std::to_string(text.size()) + "\r\n" + text + "\r\n";
}

std::string head(const std::vector<std::string>& fields) {
  std::string out = "*" + std::to_string(fields.size()) + "\r\n";
  for (const auto& field : fields) out += encoded(field);
  return out;
}

const std::string kReplication =
    "# Replication\r\nrole:master\r\nconnected_slaves:0\r\nmaster_replid:" + std::string(40, 'a') +
    "\r\nmaster_replid2:" + std::string(40, '0') + "\r\n";
const std::string kStats = "# Stats\r\nevicted_keys:5\r\n";
const std::string kKeysAndTime = "*2\r\n$-1\r\n$-1\r\n" + head({"1796114806", "826430"});
const std::string kHead = head({"redlock1", kTokenDigits, "7", "0", "lock:a"});

TEST(HandOverMessage, ReadsAMessageWithoutACheck) {
  const auto message = read_hand_over(kHead);
  ASSERT_TRUE(message);
  EXPECT_EQ(message->key, "lock:a");
  EXPECT_EQ(message->hand_over, (core::HandOverMessage{{1, 2}, core::Round{7}, core::kNoFencing}));
  EXPECT_FALSE(message->reading);
}

TEST(HandOverMessage, ReadsACounterAndAKeyOfAnyBytes) {
  const std::string key("a\r\n\0$3\r\n+end\r\n", 14);
  const auto message =
      read_hand_over(head({"redlock1", kTokenDigits, "4294967295", "9007199254740991", key}));
  ASSERT_TRUE(message);
  EXPECT_EQ(message->key, key);
  EXPECT_EQ(message->hand_over, (core::HandOverMessage{{1, 2}, core::Round{4294967295}, 9007199254740991}));
}

TEST(HandOverMessage, ReadsAShareOfALock) {
  const auto message = read_hand_over(head({"redlock1", kTokenDigits, "5000000007", "0", "lock:a", "65535"}));
  ASSERT_TRUE(message);
  EXPECT_EQ(message->hand_over,
            (core::HandOverMessage{{1, 2}, core::Round{7}, core::kNoFencing, core::Share::reader}));
  for (const char* wrong : {"0", "-1", "65536", "x", ""})
    EXPECT_FALSE(read_hand_over(head({"redlock1", kTokenDigits, "5000000007", "0", "lock:a", wrong})))
        << wrong;
  for (const char* wrong : {"4294967296", "4999999999", "10000000000", "-1"})
    EXPECT_FALSE(read_hand_over(head({"redlock1", kTokenDigits, wrong, "0", "lock:a"}))) << wrong;
}

TEST(HandOverMessage, ReadsSkippedCounterValues) {
  const auto read = [](const char* counter, const char* share, const char* skipped) {
    return read_hand_over(head({"redlock1", kTokenDigits, "7", counter, "lock:a", share, skipped}));
  };
  const auto message = read("1000", "0", "999");
  ASSERT_TRUE(message);
  EXPECT_EQ(message->hand_over,
            (core::HandOverMessage{{1, 2}, core::Round{7}, 1000, core::Share::whole, 999}));
  for (const char* wrong : {"0", "-1", "1000", "65537", "x", ""})
    EXPECT_FALSE(read("5000", "0", wrong)) << wrong;
  EXPECT_FALSE(read("5", "0", "5"));
  EXPECT_FALSE(read("0", "0", "5"));
  EXPECT_FALSE(read("5000", "1", "5"));
  EXPECT_FALSE(read_hand_over(head({"redlock1", kTokenDigits, "7", "5000", "lock:a", "0", "5", "5"})));
}

TEST(HandOverMessage, AWaitersIdHasTheBitsThatTheScriptsOfVersion08Test) {
  for (const std::uint64_t random : {std::uint64_t{0}, std::uint64_t{1} << 16U, ~std::uint64_t{0}}) {
    const core::Waiter waiter = core::waiter_of(random);
    EXPECT_NE(waiter, core::kNobody);
    EXPECT_EQ(static_cast<std::uint64_t>(waiter) & 0xFFFF'0000'0000'0001U, 0U);
  }
}

TEST(HandOverMessage, AHeartbeatsNumberSaysWhatTheWaiterWants) {
  for (const auto sharing :
       {core::Sharing::exclusive, core::Sharing::readers, core::permits(1), core::permits(999)})
    for (const std::uint32_t round : {0U, 7U, 3999999U}) {
      const auto number = heartbeat_number(core::Round{round}, sharing);
      EXPECT_LE(number, 9999999999) << "the queue's records have ten digits for it";
      EXPECT_EQ(round_of_heartbeat(number), core::Round{round});
    }
  // There are only 4 000 000 numbers for heartbeats of clients that want a permit. The next heartbeat gets
  // the number of heartbeat 0 again, so heartbeat 4 000 001 looks like heartbeat 1.
  EXPECT_EQ(round_of_heartbeat(heartbeat_number(core::Round{4000001}, core::permits(2))), core::Round{1});
}

TEST(HandOverMessage, ReadsACheckWithOneOrTwoInfoReplies) {
  for (const auto& infos : {encoded(kReplication + kStats), encoded(kReplication) + encoded(kStats)}) {
    const auto message = read_hand_over(kHead + kKeysAndTime + infos);
    ASSERT_TRUE(message && message->reading);
    EXPECT_EQ(message->reading->failed, Cause::none);
    EXPECT_TRUE(message->reading->master);
    EXPECT_EQ(message->reading->lost, 5);
    EXPECT_EQ(message->reading->node_time.count(), 1796114806826430);
    EXPECT_EQ(message->reading->mark_state, core::MarkState::missing);
  }
}

TEST(HandOverMessage, ReportsARefusedCheck) {
  const std::string denied = "-NOPERM this user has no permissions to run the 'info' command\r\n";
  const auto message = read_hand_over(kHead + kKeysAndTime + denied + denied);
  ASSERT_TRUE(message && message->reading);
  EXPECT_EQ(message->reading->failed, Cause::permission);
}

TEST(HandOverMessage, RejectsTruncatedAndOverlongMessages) {
  const std::string whole = kHead + kKeysAndTime + encoded(kReplication) + encoded(kStats);
  ASSERT_TRUE(read_hand_over(whole));
  for (std::size_t size = 0; size < whole.size(); ++size) {
    const auto message = read_hand_over(whole.substr(0, size));
    // If only the second INFO section is missing, the message still parses: some servers send both sections
    // as one reply. But the check then fails, because it needs the statistics from the second section.
    const bool no_stats = size == whole.size() - encoded(kStats).size();
    EXPECT_EQ(message.has_value(), size == kHead.size() || no_stats) << size;
    if (no_stats && message) {
      EXPECT_EQ(message->reading->failed, Cause::unverified);
    }
  }
  for (const char* more : {"x", "+", "+end\r\n", "+end\r\nx", "+end\r\n+end\r\n", "*0\r\n", "$-1\r\n"}) {
    EXPECT_FALSE(read_hand_over(kHead + more)) << more;
    EXPECT_FALSE(read_hand_over(whole + more)) << more;
  }
}

TEST(HandOverMessage, RejectsMalformedMessages) {
  const std::vector<std::vector<std::string>> heads = {
      {},
      {"redlock1"},
      {"redlock2", kTokenDigits, "7", "0", "k"},
      {"redlock1", kTokenDigits, "7", "0"},
      {"redlock1", kTokenDigits, "7", "0", "k", "k"},
      {"redlock1", kTokenDigits, "7", "0", ""},
      {"redlock1", kTokenDigits.substr(1), "7", "0", "k"},
      {"redlock1", kTokenDigits, "", "0", "k"},
      {"redlock1", kTokenDigits, "-1", "0", "k"},
      {"redlock1", kTokenDigits, "4294967296", "0", "k"},
      {"redlock1", kTokenDigits, "7 ", "0", "k"},
      {"redlock1", kTokenDigits, "7", "-1", "k"},
      {"redlock1", kTokenDigits, "7", "9007199254740992", "k"},
      {"redlock1", kTokenDigits, "7", "1e3", "k"},
  };
  for (const auto& fields : heads) EXPECT_FALSE(read_hand_over(head(fields))) << head(fields);
  EXPECT_FALSE(read_hand_over(""));
  EXPECT_FALSE(read_hand_over("hello"));
  EXPECT_FALSE(
      read_hand_over("*5\r\n" + encoded("redlock1") + encoded(kTokenDigits) + ":7\r\n:0\r\n" + encoded("k")));
  EXPECT_FALSE(read_hand_over(kHead + kHead));
  EXPECT_FALSE(read_hand_over(kHead + kKeysAndTime));
  EXPECT_FALSE(read_hand_over(kHead + kKeysAndTime + ":1\r\n"));
  EXPECT_FALSE(read_hand_over(kHead + "*0\r\n" + head({"1", "2"}) + encoded(kReplication + kStats)));
}

TEST(HandOverMessage, NamesTheChannelOfAWaiter) {
  EXPECT_EQ(channel_of(core::Waiter{0xa}), "redlock:line:000000000000000a");
  EXPECT_EQ(channel_of(core::Waiter{0xfedcba9876543210}), "redlock:line:fedcba9876543210");
}

}  // namespace
}  // namespace redlock::redis
