// The commands of a prompt, and how their replies are read.
#include "lock/redis/replication/prompt.h"

#include <gtest/gtest.h>

#include <array>
#include <string>

namespace redlock::redis {
namespace {

using Wait = core::PromptAnswer::Wait;

using Kind = core::Prompt::Kind;

Value bulk(const std::string& text) {
  return {Value::Type::bulk, 0, text, {}};
}

const core::ReplicaRecord kRecord{3, {1, 2}, {3, 4}, 7};

core::PromptAnswer answer_with(const Value& wait, const std::string& lines, const Value& clients = {},
                               const std::string& record = format_record(kRecord)) {
  const std::array replies{
      wait,
      Value{Value::Type::array, 0, {}, {Value{}, Value{}, bulk(record)}},
      Value{Value::Type::array, 0, {}, {bulk("1700000000"), bulk("0")}},
      bulk("# Replication\r\nrole:master\r\nconnected_slaves:4\r\n" + lines +
           "master_replid:" + std::string(40, 'a') + "\r\nmaster_replid2:" + std::string(40, 'f') +
           "\r\nmaster_repl_offset:900\r\n"),
      bulk("# "
           "Stats\r\ntotal_net_repl_input_bytes:5\r\nsync_full:4\r\nsync_partial_ok:5\r\nevicted_keys:0\r\n"),
      clients};
  return read_prompt_answer({Kind::after_write, 2, true}, replies);
}

TEST(Prompt, AsksForAsManyRepliesAsItSendsCommands) {
  std::string out;
  EXPECT_EQ(append_prompt(out, {}, {}), 4);
  EXPECT_EQ(out.find("WAIT"), std::string::npos);
  out.clear();
  EXPECT_EQ(append_prompt(out, {}, {Kind::after_write, 2, true}), 6);
  EXPECT_TRUE(out.starts_with("*3\r\n$4\r\nWAIT\r\n$1\r\n2\r\n"));
  EXPECT_TRUE(out.ends_with("$7\r\nreplica\r\n"));
}

TEST(Prompt, ReadsTheLinksInTheirOrder) {
  const auto answer =
      answer_with({Value::Type::integer, 1, {}, {}},
                  "slave0:ip=::1,port=1,state=online,offset=700,lag=3\r\n"
                  "slave1:ip=b,port=2,state=wait_bgsave,offset=899,lag=0\r\n"
                  "slave2:ip=c,port=3,state=online,offset=0,lag=2,type=replica\r\n"
                  "slave3:ip=d,port=0,state=online,offset=5,lag=0\r\n",
                  bulk("id=3 addr=a:1 age=61 idle=0 flags=S db=0\nid=4 addr=b:2 age=9 idle=0 flags=SC db=0\n"
                       "id=5 addr=c:3 age=2 idle=0 flags=S db=0\n"));
  EXPECT_EQ(answer.wait, Wait::done);
  EXPECT_EQ(answer.reading.failed, Cause::none);
  const core::Replication expected{
      .links = {{700, true, false}, {899, false, true}, {0, true, true}, {5, false, true}},
      .offset = 900,
      .syncs = 9,
      .record = kRecord,
      .inherited = {UINT64_MAX, UINT64_MAX},
      .ages = std::vector{std::chrono::seconds{61}, std::chrono::seconds{2}}};
  EXPECT_EQ(answer.reading.replication, expected);
}

TEST(Prompt, ALinkWithoutAnOffsetIsNotListed) {
  EXPECT_TRUE(answer_with({}, "slave0:ip=a,port=1,state=online,lag=0\r\n").reading.replication.links.empty());
}

TEST(Prompt, ARefusedClientListGivesNoAges) {
  EXPECT_EQ(answer_with({}, "", {Value::Type::error, 0, "NOPERM age=99", {}}).reading.replication.ages,
            std::vector<std::chrono::seconds>{});
}

TEST(Prompt, OnlyTheExactTextIsARecord) {
  const std::string text = format_record(kRecord);
  EXPECT_EQ(text, "redlock1 3 00000000000000010000000000000002 00000000000000030000000000000004 7");
  for (const std::string& other :
       {text + " ", "redlock2" + text.substr(8), "redlock1 0" + text.substr(10), std::string()}) {
    const core::Replication shown = answer_with({}, "", {}, other).reading.replication;
    EXPECT_TRUE(shown.is_record_corrupt && !shown.record) << other;
  }
}

TEST(Prompt, OnlyAMissingPermissionOrCommandIsADenial) {
  const std::pair<const char*, Wait> cases[] = {
      {"NOPERM this user has no permissions to run the 'wait' command", Wait::denied},
      {"ERR unknown command 'WAIT', with args beginning with: '1' '20' ", Wait::denied},
      {"BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.",
       Wait::failed},
      {"ERR WAIT cannot be used with replica instances.", Wait::failed},
      {"UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)",
       Wait::failed},
      {"LOADING Redis is loading the dataset in memory", Wait::failed},
      {"NOAUTH Authentication required.", Wait::failed},
  };
  for (const auto& [error, wait] : cases)
    EXPECT_EQ(answer_with({Value::Type::error, 0, error, {}}, "").wait, wait) << error;
}

}  // namespace
}  // namespace redlock::redis
