// How the replies to WAIT and INFO replication are read.
#include "lock/redis/replication/prompt.h"

#include <gtest/gtest.h>

#include <array>
#include <string>

namespace redlock::redis {
namespace {

using Wait = core::PromptAnswer::Wait;

core::PromptAnswer answer_with(const Value& wait, const std::string& lines) {
  const std::string info = "# Replication\r\nrole:master\r\nconnected_slaves:3\r\n" + lines +
                           "master_replid:" + std::string(40, 'a') + "\r\nmaster_repl_offset:900\r\n";
  return read_prompt_answer(std::array{wait, Value{Value::Type::bulk, 0, info, {}}});
}

TEST(Prompt, OnlyReplicasThatAreOnlineCount) {
  const auto answer = answer_with({Value::Type::integer, 1, {}, {}},
                                  "min_slaves_good_slaves:2\r\n"
                                  "slave0:ip=::1,port=1,state=online,offset=700,lag=0\r\n"
                                  "slave1:ip=b,port=2,state=wait_bgsave,offset=899,lag=0\r\n"
                                  "slave2:ip=c,port=3,state=online,offset=0,lag=1,type=replica\r\n");
  EXPECT_EQ(answer.wait, Wait::done);
  EXPECT_EQ(answer.reading.failed, Cause::none);
  EXPECT_EQ(answer.reading.replication, (core::Replication{true, 2, 3, 2, 700, 900, 0}));
}

TEST(Prompt, WithoutAMinimumTheReplicasAreNotRead) {
  EXPECT_EQ(answer_with({}, "slave0:ip=a,port=1,state=online,offset=700,lag=0\r\n").reading.replication,
            core::Replication{});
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
