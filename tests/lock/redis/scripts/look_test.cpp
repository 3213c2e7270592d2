// look.lua on a real server: who waits for a lock. A client that has one lock and waits for another uses it
// to find out when it must give way (rule L6 in docs/internals/protocol.md).
#include <utility>

#include "tests/lock/redis/scripts/queue_fixture.h"

namespace redlock::redis {
namespace {

using core::LookRequest;
using core::Reply;

class ServerLook : public QueueFixture {
 protected:
  // Returns the arrival of the first entry and the number of entries.
  std::pair<core::Arrival, int> look() {
    const Reply reply = ask(LookRequest{kHolder});
    EXPECT_EQ(reply.kind, core::ReplyKind::granted);
    return {reply.arrival, reply.rank};
  }
};

TEST_F(ServerLook, ReadsTheFirstEntryThatHasNotExpired) {
  EXPECT_EQ(look(), (std::pair<core::Arrival, int>{0, 0}));
  hold();
  ask(enter(kB, 2000));
  EXPECT_EQ(look(), (std::pair<core::Arrival, int>{2000, 1}));
  core::EnterRequest brief = enter(kA, 1000);
  brief.ttl = brief.stay = 1ms;
  ask(brief);
  ask(enter(kC, 3000));
  for (int i = 0; i < 10000 && look().first == 1000; ++i) {  // until the entry of A has expired
  }
  EXPECT_EQ(look(), (std::pair<core::Arrival, int>{2000, 2}));
  EXPECT_EQ(owner(), kHolder.to_string()) << "it changes nothing";
}

TEST_F(ServerLook, AQueueThatHoldsSomethingElseHasNoEntries) {
  wire_.command({"SET", queue_key(), "something else"});
  EXPECT_EQ(look(), (std::pair<core::Arrival, int>{0, 0}));
  wire_.command({"DEL", queue_key()});
  wire_.command({"LPUSH", queue_key(), "a list"});
  EXPECT_EQ(ask(LookRequest{kHolder}).cause, Cause::wrong_type);
}

}  // namespace
}  // namespace redlock::redis
