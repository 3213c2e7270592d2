// The wait queue on a real server, with more clients than its own key has room for. The others are the later
// waiters.
#include <algorithm>
#include <vector>

#include "tests/lock/redis/scripts/queue_fixture.h"

namespace redlock::redis {
namespace {

using core::HandOver;
using core::ReplyKind;

core::Waiter waiter(int number) {
  return core::Waiter{static_cast<std::uint64_t>(number)};
}

class ServerLaterWaiters : public QueueFixture {
 protected:
  // Clients 1 to `count` wait, in this order. They have arrived just now: a client that is not subscribed for
  // long loses its entry.
  void fill(int count) {
    const core::Arrival now = clock() + 1000000000;
    hold();
    for (int i = 1; i <= count; ++i) ASSERT_EQ(ask(enter(waiter(i), now + i)).rank, i - 1);
  }
  // Returns the ids of the clients in one of the queue's keys. They begin at the 18th byte of each record;
  // `from` is where the first entry begins.
  std::vector<int> clients(const std::string& key, std::size_t record, std::size_t from) {
    const auto records = wire_.command({"GET", key}).text;
    EXPECT_EQ(records.size() % record, 0U);
    std::vector<int> ids;
    for (std::size_t at = from; at < records.size(); at += record)
      ids.push_back(std::stoi(records.substr(at + 17, 16), nullptr, 16));
    return ids;
  }
  std::vector<int> first() { return clients(queue_key(), kQueueRecord, kQueueRecord); }
  std::vector<int> later() { return clients(later_key(), kLaterRecord, 0); }
  static std::vector<int> from_to(int from, int to) {
    std::vector<int> ids;
    for (int id = from; id <= to; ++id) ids.push_back(id);
    return ids;
  }
};

TEST_F(ServerLaterWaiters, HaveKeysOfTheirOwnAndMoveUp) {
  fill(70);
  EXPECT_EQ(first(), from_to(1, 64));
  EXPECT_EQ(later(), from_to(65, 70));
  const auto left = wire_.command({"PTTL", later_key()}).integer;
  EXPECT_GT(left, 0);
  EXPECT_LE(left, 10000);
  EXPECT_EQ(ask(enter(waiter(70))).rank, 69) << "a heartbeat";
  ask(give_up(HandOver::ours, token_of(waiter(68)), waiter(68)));
  EXPECT_EQ(later(), (std::vector{65, 66, 67, 69, 70}));
  for (int i = 1; i <= 32; ++i) ask(give_up(HandOver::ours, token_of(waiter(i)), waiter(i)));
  EXPECT_EQ(first(), from_to(33, 64));
  ask(release(kHolder));
  EXPECT_EQ(owner(), "") << "nobody is subscribed";
  ask(give_up(HandOver::ours, token_of(waiter(33)), waiter(33)));
  EXPECT_EQ(first().size(), 36U);
  EXPECT_EQ(first().back(), 70);
  EXPECT_EQ(wire_.command({"DBSIZE"}).integer, 1) << "only the queue is left";
}

TEST_F(ServerLaterWaiters, GetTheLockIfNobodyElseIsThere) {
  hold();
  for (int i = 1; i <= 100; ++i) ask(enter(waiter(i), 1000 + i));
  Subscriber last(server_->port(), waiter(99));
  ask(release(kHolder));
  EXPECT_EQ(owner(), token_of(waiter(99)).to_string());
  EXPECT_EQ(last.count(), 1U);
  EXPECT_EQ(first(), std::vector{100}) << "the others are not subscribed, so they have ended";
}

TEST_F(ServerLaterWaiters, GoBehindAnEarlierArrival) {
  hold();
  for (int i = 1; i <= 66; ++i) ask(enter(waiter(i), 1000 + i));
  EXPECT_EQ(ask(enter(waiter(100), 500)).rank, 0);
  EXPECT_EQ(first().front(), 100);
  EXPECT_EQ(first().back(), 63);
  EXPECT_EQ(later(), from_to(64, 66));
  EXPECT_EQ(ask(enter(waiter(66), 600)).rank, 1);
  EXPECT_EQ(later(), from_to(63, 65));
  EXPECT_EQ(ask(enter(waiter(64), 5000)).rank, 66);
  EXPECT_EQ(later(), (std::vector{63, 65, 64}));
  auto again = enter(waiter(65));
  again.token = {5, 5};
  EXPECT_EQ(ask(again).rank, 66) << "with a new token, it enters anew";
  EXPECT_EQ(later(), (std::vector{63, 64, 65}));
}

TEST_F(ServerLaterWaiters, HaveNoPlaceIfTheirKeyHoldsSomethingElse) {
  wire_.command({"LPUSH", later_key(), "x"});
  hold();
  for (int i = 1; i <= 64; ++i) ask(enter(waiter(i), 1000 + i));
  EXPECT_EQ(ask(enter(waiter(65), 2000)).rank, 64);
  EXPECT_EQ(first(), from_to(1, 64));
  EXPECT_EQ(ask(enter(waiter(66), 500)).rank, 0);
  EXPECT_EQ(first().back(), 63) << "the last one must ask again";
  EXPECT_EQ(wire_.command({"LLEN", later_key()}).integer, 1);
}

TEST_F(ServerLaterWaiters, AreLimitedAndEndedOnesMakeRoom) {
  constexpr int kMax = kQueueEntries + kLaterEntries;
  hold();
  for (int i = 1; i <= kMax; ++i) EXPECT_EQ(ask(enter(waiter(i), 1000 + i)).rank, i - 1);
  EXPECT_EQ(later().size(), static_cast<std::size_t>(kLaterEntries));
  for (int i = 500; i <= kMax; ++i) {
    auto heartbeat = enter(waiter(i), 1000 + i);
    heartbeat.ttl = heartbeat.stay = 1s;
    ask(heartbeat);
  }
  const auto end = clock() + 1100000;
  while (clock() <= end) continue;
  // Each request looks at some of them.
  int asked = 1;
  while (ask(enter(waiter(5000), 9000)).rank == kMax && asked < 100) ++asked;
  EXPECT_LT(asked, 100);
  EXPECT_LT(later().size(), static_cast<std::size_t>(kLaterEntries));
}

// An entry that stayed could be handed the lock, although its client has given up.
TEST_F(ServerLaterWaiters, AreRemovedEvenIfMemoryIsFull) {
  fill(67);
  ask(release({5, 5}));  // caches the script on the server, as in normal operation
  wire_.command({"CONFIG", "SET", "maxmemory", "1"});
  ask(give_up(HandOver::ours, token_of(waiter(66)), waiter(66)));
  EXPECT_EQ(ask(enter(waiter(68))).cause, Cause::out_of_memory);
  wire_.command({"CONFIG", "SET", "maxmemory", "0"});
  EXPECT_EQ(later(), (std::vector{65, 67}));
}

// While readers hold the lock, another one does not go before a client that wants the whole lock.
TEST_F(ServerLaterWaiters, BlockAReaderThatComesLater) {
  const core::JoinRequest join{{9, 9}, kLongTtl, core::Sharing::readers, core::kNoFencing, kQueueMaxTtl};
  EXPECT_EQ(ask(join).kind, ReplyKind::granted);
  auto other = join;
  other.token = {9, 8};
  EXPECT_EQ(ask(other).kind, ReplyKind::granted);
  for (int i = 1; i <= 65; ++i) ask(enter(waiter(i), 1000 + i));
  other.token = {9, 7};
  EXPECT_EQ(ask(other).kind, ReplyKind::held);
}

}  // namespace
}  // namespace redlock::redis
