// The shortcuts for locks with many holders must act like the simulator's model, which has none (rule S10).
#include <string>
#include <utility>

#include "tests/lock/redis/scripts/load/shares_fixture.h"

namespace redlock::redis {
namespace {

using namespace std::chrono_literals;
using core::Share;
using core::Sharing;

class ServerManyShares : public SharesFixture {
 protected:
  core::Reply ask(const core::Request& request) {
    move_clock(core::Micros{below(200)});
    const Interpreted got = (may_restrict_ && below(20) == 0 ? restricted_ : wire_).ask(request, "k");
    const core::Reply expected = model_.execute(now_, request, "k");
    EXPECT_EQ(std::pair(got.reply.kind, got.reply.share), std::pair(expected.kind, expected.share))
        << got.text;

    const auto& keys = model_.keys(now_);
    const record::Entry entry = keys.empty() ? record::Entry{} : keys.begin()->second;
    EXPECT_TRUE(by_share(read_shared_lock(wire_.command({"GET", "k"}).text)) == by_share(entry.holders))
        << request.index();
    EXPECT_GE(now_ + core::Millis{wire_.command({"PTTL", "k"}).integer}, entry.expires);
    return got.reply;
  }
  bool join(Sharing sharing, core::Millis ttl = 20s) {
    const Token token = new_token();
    const core::Reply reply = ask(core::JoinRequest{token, ttl, sharing, core::kNoFencing, 30s});
    if (reply.kind == core::ReplyKind::granted) holders_.push_back({token, {}, reply.share});
    return reply.kind == core::ReplyKind::granted;
  }
  void extend(const record::Holder& holder, bool restores = true) {
    ask(core::ExtendRequest{.token = holder.token,
                            .ttl = 19s + core::Millis{below(3000)},
                            .heal = restores,
                            .share = holder.share});
  }
  void leave(bool has_share = true) {
    const auto holder = any_holder();
    ask(core::RemoveRequest{holder->token, core::HandOver::ours, core::kNobody, 1, 30s, has_share});
    holders_.erase(holder);
  }
  void wait_for(Sharing sharing, Token token) {
    ask(core::EnterRequest{.token = token,
                           .ttl = 20s,
                           .waiter = core::Waiter{2},
                           .stay = 20s,
                           .max_ttl = 30s,
                           .polls = true,
                           .sharing = sharing});
  }

  void do_something_rare(Sharing sharing) {
    switch (below(6)) {
      case 0:
        return leave(false);  // as released versions do
      case 1:                 // restores a reader, or reserves a permit
        return extend(holders_.emplace_back(record::Holder{new_token(), {}, any_holder()->share}));
      case 2:
        return extend({new_token(), {}, any_holder()->share}, false);
      case 3:
        return extend({any_holder()->token, {}, any_holder()->share});
      case 4:
        return extend({any_holder()->token, {}, Share::any}, false);
      default:
        ask(core::JoinRequest{new_token(), 20s,
                              sharing == Sharing::readers ? core::permits(999) : Sharing::readers});
        extend({new_token(), {}, sharing == Sharing::readers ? Share{1} : Share::reader});
    }
  }

  // The number of holders rises to about 100, and falls to 0. Some readers expire meanwhile.
  void come_and_go(Sharing sharing) {
    wire_.command({"ACL", "SETUSER", "locker", "on", "nopass", "~*", "+@all", "-setrange"});
    restricted_.command({"AUTH", "locker", "any"});
    may_restrict_ = true;
    join(sharing);
    const record::Holder first = std::exchange(holders_, {}).front();
    for (int step = 0; (step < 1500 || !holders_.empty()) && !HasFailure(); ++step) {
      if (step < 1500 && below(200) >= std::ssize(holders_)) {
        join(sharing, sharing == Sharing::readers && below(10) == 0 ? 5ms : 20s);
        extend(*any_holder());
        if (below(5) == 0) do_something_rare(sharing);
      } else {
        leave();
      }
    }
    holders_ = {first};
    leave();
    EXPECT_EQ(wire_.command({"EXISTS", "k"}).integer, 0);
    EXPECT_TRUE(wire_.command({"ACL", "LOG"}).items.empty());
  }

  Wire restricted_{server_.port()};
  bool may_restrict_ = false;
};

TEST_F(ServerManyShares, ReadersComeAndGo) {
  come_and_go(Sharing::readers);
}

TEST_F(ServerManyShares, PermitsComeAndGo) {
  come_and_go(core::permits(110));
}

TEST_F(ServerManyShares, AWaitingWriterGetsTheLockFromTheLastReader) {  // L5
  for (int i = 0; i < 120; ++i) join(Sharing::readers, i < 60 ? 20s : 1s);
  const Token writer = new_token();
  wait_for(Sharing::exclusive, writer);
  EXPECT_FALSE(join(Sharing::readers));
  holders_.resize(60);
  while (holders_.size() > 1) leave();
  move_clock(2s);
  leave();
  EXPECT_EQ(wire_.command({"GET", "k"}).text, writer.to_string());
}

TEST_F(ServerManyShares, AFreedPermitGoesToTheFirstWaiter) {  // L5
  for (const int permits : {20, 70}) {
    while (join(core::permits(permits))) {
    }
    const Token waiter = new_token();
    wait_for(core::permits(permits), waiter);
    leave();
    EXPECT_NE(model_.share_of(waiter, "k"), Share::whole);
  }
}

TEST_F(ServerManyShares, ARepeatedRequestGetsNoSecondShare) {  // L3
  for (int i = 0; i < 6; ++i) {
    for (int others = 0; others < 10; ++others) join(Sharing::readers);
    ask(core::JoinRequest{holders_.back().token, 20s});
  }
}

TEST_F(ServerManyShares, HoldersExtendAndLeaveIfMemoryIsFull) {
  for (int i = 0; i < 70; ++i) join(Sharing::readers);
  wire_.command({"CONFIG", "SET", "maxmemory", "1"});
  EXPECT_EQ(wire_.ask(core::JoinRequest{new_token(), 20s}, "k").reply.cause, Cause::out_of_memory);
  while (!holders_.empty()) {
    extend(*any_holder());
    leave();
  }
}

TEST_F(ServerManyShares, AReaderOfALongListNeitherReadsNorWritesAllOfIt) {
  if (test::server_is_before(7, 0)) GTEST_SKIP() << "it needs Redis 7";
  for (int i = 0; i < 200; ++i) join(Sharing::readers);
  extend(holders_.front());  // loads the scripts
  leave();
  Wire monitor(server_.port());
  monitor.command({"MONITOR"});
  const Token token = holders_[100].token;
  move_clock(1s);
  wire_.ask(core::ExtendRequest{.token = token, .ttl = 20s, .share = Share::reader}, "k");
  for (const Token leaving : {token, holders_.back().token})
    wire_.ask(core::RemoveRequest{.token = leaving, .has_share = true}, "k");
  wire_.ask(core::JoinRequest{new_token(), 20s}, "k");
  wire_.command({"ECHO", "over"});
  for (std::string line; !line.ends_with(R"("over")"); line = monitor.read().text)
    EXPECT_EQ(line.find(R"(ET" "k")"), std::string::npos) << line.substr(0, 100);
}

}  // namespace
}  // namespace redlock::redis
