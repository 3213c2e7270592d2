// Reads the replies to the guard's commands, with every type that a server can send. Also formats and parses
// the mark that the guard stores on a node.
#include "lock/redis/guard_wire.h"
#include "tests/lock/redis/replies.h"

#include <gtest/gtest.h>

#include <array>

#include "lock/redis/replication/former_master.h"
#include "tests/support/substrings.h"

namespace redlock::redis {
namespace {

using namespace std::chrono_literals;

const std::string kRun = "0123456789abcdef0123456789abcdef01234567";
const std::string kReplid = "fedcba9876543210fedcba987654321001234567";
const std::string kNone(40, '0');
const core::Mark kMark{{0x0123456789abcdef, 0x0123456789abcdef},
                       {0xfedcba9876543210, 0xfedcba9876543210},
                       7,
                       {5, 30s, core::Deployment("default")}};

using Answers = std::array<Value, kVerificationReplies>;
constexpr std::size_t kVotersReply = kCheckReplies + 2;  // from here on, commands may fail
Answers healthy() {
  return {array({bulk(format_mark(kMark)), Value{}, Value{}}),
          array({bulk("1700000000"), bulk("123456")}),
          bulk("# Replication\r\nrole:master\r\nconnected_slaves:2\r\nmaster_replid:" + kReplid +
               "\r\nmaster_replid2:" + kNone + "\r\n"),
          bulk("# Stats\r\ntotal_evicted_keys:3\r\nevicted_keys:7\r\n"),
          bulk("# Server\r\nrun_id:" + kRun + "\r\n"),
          bulk("# Memory\r\nmaxmemory:0\r\nmaxmemory_policy:allkeys-lru\r\n")};
}

TEST(GuardWire, ReadsAHealthyNode) {
  const auto answers = healthy();
  const auto found = read_verification(answers.data());
  ASSERT_TRUE(found);
  EXPECT_EQ(found->reading.failed, Cause::none);
  EXPECT_EQ(found->reading.node_time, 1700000000123456us);
  EXPECT_TRUE(found->reading.master);
  EXPECT_EQ(found->reading.history, kMark.history);
  EXPECT_FALSE(found->reading.was_replica);
  EXPECT_EQ(found->reading.replicas, 2);
  EXPECT_EQ(found->reading.lost, 7);
  EXPECT_EQ(found->reading.mark_state, core::MarkState::present);
  EXPECT_EQ(found->reading.mark, kMark);
  EXPECT_FALSE(found->reading.settling);
  EXPECT_EQ(found->server, kMark.server);
  EXPECT_FALSE(found->evicts) << "there is no bound on its memory";
}

TEST(GuardWire, ReadsASettlingReplicaThatMayEvict) {
  auto answers = healthy();
  answers[0] = array({Value{}, bulk("1700000002123"), Value{}});
  answers[2] = bulk("role:slave\r\nmaster_replid:" + kReplid + "\r\nmaster_replid2:" + kRun + "\r\n");
  answers[5] = bulk("maxmemory:100\r\nmaxmemory_policy:volatile-ttl\r\n");
  const auto found = read_verification(answers.data());
  ASSERT_TRUE(found);
  EXPECT_EQ(found->reading.mark_state, core::MarkState::missing);
  EXPECT_TRUE(found->reading.settling);
  EXPECT_EQ(found->reading.settling_left, 2000ms);
  EXPECT_FALSE(found->reading.master);
  EXPECT_TRUE(found->reading.was_replica);
  EXPECT_TRUE(found->evicts);
}

TEST(GuardWire, AServerAtItsErrorLimitIsWatchedOnlyWhileItListsTheReceipt) {  // S13
  const std::string receipt = "errorstat_REDLOCK_WATCH_3:count=1\r\n";
  const std::string valkey = "errorstat_ERRORSTATS_OVERFLOW:count=2\r\n";
  const struct {
    std::string errors;
    bool at_limit;
    bool evicts;
  } rows[] = {{"", false, false},
              {"errorstat_ERRORSTATS_DISABLED:count=1\r\n", true, true},
              {valkey, true, true},
              {valkey + "errorstat_REDLOCK_WATCH_30:count=1\r\n", true, true},
              {valkey + receipt, true, false}};
  for (const auto& row : rows) {
    auto answers = healthy();
    answers[4] = bulk("# Server\r\nredis_version:7.2.4\r\nrun_id:" + kRun + "\r\n");
    answers[5] = bulk("maxmemory:100\r\nmaxmemory_policy:volatile-lru\r\n");
    answers[kVotersReply + 1] = bulk("# Errorstats\r\n" + row.errors);
    core::Verification found = read_verification(answers.data()).value();
    found.set_lock_space(3);
    EXPECT_EQ(found.eviction, core::Eviction::watched) << row.errors;
    EXPECT_EQ(found.at_error_limit, row.at_limit) << row.errors;
    EXPECT_EQ(found.evicts, row.evicts) << row.errors;
  }
}

TEST(GuardWire, ASecondReplicationIdIsNoPromotionIfNoMasterEverSentData) {
  const auto from_snapshot = [](const std::string& received) {
    auto answers = healthy();
    answers[2].text =
        "role:master\r\nconnected_slaves:0\r\nmaster_replid:" + kRun + "\r\nmaster_replid2:" + kReplid;
    answers[3].text += received;
    const core::Reading reading = read_verification(answers.data()).value().reading;
    EXPECT_TRUE(reading.needs_grace()) << "the node still settles for the longer time";
    return reading.from_snapshot;
  };
  EXPECT_TRUE(from_snapshot("total_net_repl_input_bytes:0\r\n"));
  EXPECT_FALSE(from_snapshot("total_net_repl_input_bytes:275\r\n"));
  EXPECT_FALSE(from_snapshot(""));
}

TEST(GuardWire, AFormerMasterIsRecognizedAsTheOnlyReplicaOfItsSuccessor) {
  const auto demoted = [](std::uint16_t port, int replicas, int replica_port, const std::string& followed) {
    FormerMaster masters;
    auto answers = healthy();
    core::Verification former = read_verification(answers.data()).value();
    masters.complete(former, {"fd00::1", 1});
    EXPECT_FALSE(former.reading.demoted.known());
    answers[0].items[1] = bulk("1");
    answers[2].text = "role:master\r\nconnected_slaves:" + std::to_string(replicas) +
                      "\r\nslave0:ip=fd00::1,port=" + std::to_string(replica_port) +
                      ",state=online,offset=1,lag=0\r\nmaster_replid:" + kRun +
                      "\r\nmaster_replid2:" + followed;
    core::Verification found = read_verification(answers.data()).value();
    found.server = {9, 9};
    masters.complete(found, {"fd00::1", port});
    return found.reading.demoted == former.server;
  };
  EXPECT_TRUE(demoted(2, 1, 1, kReplid));
  EXPECT_FALSE(demoted(2, 1, 3, kReplid)) << "another replica";
  EXPECT_FALSE(demoted(2, 2, 1, kReplid)) << "more servers may form a second group";
  EXPECT_FALSE(demoted(2, 1, 1, kRun)) << "there was a master in between";
  EXPECT_FALSE(demoted(1, 1, 1, kReplid)) << "an address that two servers share identifies neither";
}

TEST(GuardWire, AFormerMasterWithAnotherAddressIsRecognizedByItsIds) {
  const auto demoted = [](core::ServerId server, const std::string& link, const std::string& follows,
                          const std::string& only_replica = "10.0.0.1:1") {
    FormerMaster masters;
    core::Verification found = read_verification(healthy().data()).value();
    found.only_replica = "10.0.0.1:1";
    EXPECT_FALSE(masters.complete(found, {"redis-a", 1})) << "there is no former master to ask";
    found.server = {9, 9};
    found.promoted_from = kMark.history;
    found.reading.history = parse_server_id(kRun);
    EXPECT_TRUE(masters.complete(found, {"redis-b", 1}));
    EXPECT_EQ(masters.address().host, "redis-a");
    masters.on_answer(server, "master_link_status:" + link + "\r\nmaster_replid:" + follows);
    found.only_replica = only_replica;
    masters.complete(found, {"redis-b", 1});
    return found.reading.demoted == kMark.server;
  };
  EXPECT_TRUE(demoted(kMark.server, "up", kRun));
  EXPECT_FALSE(demoted({7, 7}, "up", kRun)) << "another server has its name";
  EXPECT_FALSE(demoted(kMark.server, "up", kReplid)) << "it follows another master";
  EXPECT_FALSE(demoted(kMark.server, "down", kRun)) << "the connected replica is another one";
  EXPECT_FALSE(demoted(kMark.server, "up", kRun, "")) << "there are more replicas";
}

TEST(GuardWire, AMigratingSlotFailsTheCheckButReportsItsFacts) {  // C8
  auto answers = healthy();
  answers.front() = answers.back() = error("ASK 3999 127.0.0.1:6381");
  core::Verification found = read_verification(answers.data()).value();
  EXPECT_EQ(found.reading.failed, Cause::no_owner);
  EXPECT_EQ(found.server, kMark.server);
  EXPECT_EQ(found.reading.mark_state, core::MarkState::missing);
  answers.back() = bulk(format_mark(kMark));
  found = read_verification(answers.data()).value();
  EXPECT_EQ(found.reading.failed, Cause::no_owner);
  EXPECT_EQ(found.reading.mark, kMark);
  answers[1] = error("NOPERM time");
  EXPECT_FALSE(read_verification(answers.data()).value().server.known());
}

TEST(GuardWire, ANodeWithASettlingKeyOfAnyValueSettles) {
  for (const char* value : {"", "x", "1", "99999999999999999999999"}) {
    auto answers = healthy();
    answers[0] = array({bulk(format_mark(kMark)), bulk(value), Value{}});
    const auto reading = read_check(answers.data(), Sections::apart);
    ASSERT_TRUE(reading) << value;
    EXPECT_TRUE(reading->settling) << value;
    EXPECT_EQ(reading->settling_left, 0ms) << value;
  }
}

TEST(GuardWire, ARefusedCommandIsReportedWithItsCause) {
  for (std::size_t i = 0; i <= kVotersReply; ++i) {
    auto answers = healthy();
    answers[i] = {Value::Type::error, 0, "NOPERM this user has no permissions", {}};
    const auto found = read_verification(answers.data());
    ASSERT_TRUE(found) << i;
    EXPECT_EQ(found->reading.failed, Cause::permission) << i;
  }
}

TEST(GuardWire, ARedirectionForTheListOfNodesIsNoFailure) {
  auto answers = healthy();
  EXPECT_EQ(read_verification(answers.data())->voters, "");
  answers[kVotersReply] = bulk("voters1 ...");
  EXPECT_EQ(read_verification(answers.data())->voters, "voters1 ...");
  answers[kVotersReply] = {Value::Type::error, 0, "ASK 12 10.0.0.2:6379", {}};
  const auto found = read_verification(answers.data());
  ASSERT_TRUE(found);
  EXPECT_EQ(found->reading.failed, Cause::none);
  EXPECT_FALSE(found->voters);
}

TEST(GuardWire, AnEmptyInfoSectionLeavesTheNodeUnverified) {
  for (const std::size_t i : {2, 3, 4, 5}) {
    auto answers = healthy();
    answers[i] = bulk("");
    const auto found = read_verification(answers.data());
    ASSERT_TRUE(found) << i;
    EXPECT_EQ(found->reading.failed, Cause::unverified) << i;
  }
}

// Redis-compatible servers and managed services may omit lines of INFO. The error message names the missing
// lines.
TEST(GuardWire, NamesTheMissingLinesOfInfo) {
  const auto without = [](const std::string& line) {
    auto answers = healthy();
    for (std::size_t i = 2; i < answers.size(); ++i) {
      const auto at = answers[i].text.find("\n" + line + ":");
      if (at != std::string::npos) answers[i].text.erase(at + 1, answers[i].text.find('\n', at + 1) - at);
    }
    return *read_verification(answers.data());
  };
  EXPECT_TRUE(without("nothing").missing.empty());
  for (std::size_t i = 0; i < core::kInfoLines.size(); ++i) {
    const auto found = without(std::string(core::kInfoLines[i]));
    core::InfoLines expected;
    expected.add(static_cast<core::InfoLine>(i));
    EXPECT_EQ(found.missing, expected) << core::kInfoLines[i];
    EXPECT_EQ(found.reading.failed, Cause::unverified) << core::kInfoLines[i];
    EXPECT_THAT(core::describe_missing(found.missing),
                HasSubstr(" no " + std::string(core::kInfoLines[i]) + ","));
  }
  auto zeros = healthy();
  zeros[2].text.replace(zeros[2].text.find(kReplid), kReplid.size(), kNone);
  EXPECT_TRUE(read_verification(zeros.data())->missing.has(core::InfoLine::master_replid));
}

TEST(GuardWire, RepliesOfAWrongTypeAreProtocolErrors) {
  for (std::size_t i = 0; i < kVotersReply; ++i) {
    auto answers = healthy();
    answers[i] = {Value::Type::integer, 1, {}, {}};
    EXPECT_FALSE(read_verification(answers.data())) << i;
  }
  for (const auto& time :
       {array({}), array({bulk("1"), bulk("x")}), array({bulk("-1"), bulk("0")}),
        array({bulk("1"), bulk("1000000")}), array({bulk("9999999999999999"), bulk("0")})}) {
    auto answers = healthy();
    answers[1] = time;
    EXPECT_FALSE(read_check(answers.data(), Sections::apart));
  }
}

TEST(GuardWire, OneInfoForBothSectionsGivesTheSameReading) {
  auto answers = healthy();
  const auto apart = read_check(answers.data(), Sections::apart);
  EXPECT_EQ(sections_of(answers[2]), Sections::apart) << "a server that takes the first word alone";
  answers[2].text += answers[3].text;
  answers[3] = {};
  EXPECT_EQ(sections_of(answers[2]), Sections::joined);
  EXPECT_EQ(read_check(answers.data(), Sections::joined), apart);
  answers[2] = {Value::Type::error, 0, "ERR syntax error", {}};
  EXPECT_EQ(sections_of(answers[2]), Sections::apart);
  const auto refused = read_check(answers.data(), Sections::joined);
  ASSERT_TRUE(refused);
  EXPECT_EQ(refused->failed, Cause::other);
}

// CheckMemory remembers earlier replies to parse new ones faster. This must not change the result, even if
// lines of INFO move or vanish, or if the mark or the role changes.
TEST(GuardWire, RememberedRepliesDoNotChangeTheReading) {
  CheckMemory memory;
  for (int round = 0; round < 300; ++round) {
    auto answers = healthy();
    core::Mark mark = kMark;
    mark.lost = round / 10;
    const std::string filler = std::string(static_cast<std::size_t>(round * 37 % 200), '9');
    const std::string history = round % 7 == 0 ? kRun : kReplid;
    answers[0] = array({round % 11 == 0 ? Value{} : bulk(format_mark(mark) + (round % 13 == 0 ? "x" : "")),
                        Value{}, Value{}});
    answers[2].text = "# Stats\r\ncommands:" + filler + "\r\nevicted_keys:" + std::to_string(round) +
                      "\r\nevicted_clients:5\r\n" + (round % 5 == 0 ? "more:" + filler + "\r\n" : "") +
                      "# Replication\r\nrole:" + (round % 3 == 0 ? "slave" : "master") +
                      "\r\nconnected_slaves:" + std::to_string(round % 4) + "\r\nmaster_replid:" + history +
                      "\r\nmaster_replid2:" + (round % 2 == 0 ? kNone : kRun) + "\r\n";
    if (round % 17 == 0) answers[2].text = "role:master\r\n";
    const auto fresh = read_check(answers.data(), Sections::joined);
    ASSERT_TRUE(fresh);
    EXPECT_EQ(read_check(answers.data(), Sections::joined, memory), fresh) << round;
  }
}

TEST(Mark, IsTheSameAfterFormattingAndParsing) {
  EXPECT_EQ(format_mark(kMark),
            "redlock1 0123456789abcdef0123456789abcdef fedcba9876543210fedcba9876543210 5 30000 default 7");
  EXPECT_EQ(parse_mark(format_mark(kMark)), kMark);
}

TEST(Mark, RejectsAnyOtherText) {
  const std::string good = format_mark(kMark);
  EXPECT_FALSE(parse_mark(""));
  EXPECT_FALSE(parse_mark(good + " "));
  EXPECT_FALSE(parse_mark(good + " 1"));
  EXPECT_FALSE(parse_mark("redlock2" + good.substr(8)));
  for (std::size_t size = 0; size < good.size(); ++size)
    EXPECT_FALSE(parse_mark(good.substr(0, size))) << size;
}

}  // namespace
}  // namespace redlock::redis
