// The check in a hand-over message from a slot of a cluster must also show whether keys have migrated.
#include <string>

#include "lock/redis/cluster/tag.h"
#include "tests/lock/redis/scripts/queue_fixture.h"

namespace redlock::redis {
namespace {

class ServerSlotMessage : public QueueFixture {
 protected:
  void send(const core::Request& request) {
    std::string bytes;
    Encoder().append(request, key_, true, bytes, tag_);
    wire_.raw(bytes);
  }

  Tag tag_{"t"};
};

TEST_F(ServerSlotMessage, HasTheLinesAboutMigrations) {
  if (test::server_is_before(7, 0)) GTEST_SKIP() << "it needs Redis 7";
  Wire subscriber(server_->port());
  subscriber.command({"SSUBSCRIBE", tag_.key(channel_of(kA))});
  wire_.command({"SET", tag_.key("redlock:guard"), "mark"});
  // After so many errors, an ordinary node would leave their list out.
  wire_.command({"EVAL", "local t = {} for i = 1, 1000 do t[i] = {err = 'E x'} end return t", "0"});
  send(core::AcquireRequest{.token = kHolder, .ttl = kLongTtl});
  core::EnterRequest entry = enter(kA);
  entry.with_check = true;
  send(entry);
  send(release(kHolder));
  const std::string message = subscriber.read().items.at(2).text;
  ASSERT_TRUE(read_hand_over(message));
  for (const char* line : {"\nmigrate_cached_sockets:0", "\n# Errorstats"})
    EXPECT_NE(message.find(line), std::string::npos) << line;
}

}  // namespace
}  // namespace redlock::redis
