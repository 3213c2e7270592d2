// The text of a record is the same after reading and writing, and other texts are refused.
#include "databases/record/record_text.h"

#include <gtest/gtest.h>

#include <random>

#include "tests/databases/record/lock_driver.h"

namespace redlock::record {
namespace {

using namespace std::chrono_literals;
using core::Sharing;

const std::string kToken = "00000000000000010000000000000002";

std::string text_of(const Holders& holders) {
  LockRecord record;
  record.key = Entry{{}, 0ms, holders};
  return more_text(record);
}

TEST(RecordText, MostLocksHaveNone) {
  LockRecord record;
  EXPECT_EQ(more_text(record), "");
  record.key = Entry{{1, 2}, 5ms};
  EXPECT_EQ(more_text(record), "");
  EXPECT_EQ(read_more(""), More{});
}

TEST(RecordText, IsReadableForPeople) {
  LockDriver lock;
  lock.now = 1'000'000us;
  lock.does(core::AcquireRequest{.token = {1, 2}, .ttl = 100ms});
  auto first = enter_by(3);
  first.arrival = 900'000;
  first.proposal = 5;
  first.with_check = true;
  auto second = enter_by(4, Sharing::readers);
  second.polls = true;
  auto third = enter_by(18446744073709551615U, core::permits(12));
  lock.does(third);
  lock.does(second);
  lock.does(first);
  EXPECT_EQ(more_text(lock.record),
            "1\n"
            "queue 11000\n"
            "waits 00000000000000010000000000000003 900000 3 7 100 2000 lock fenced check\n"
            "waits 00000000000000010000000000000004 1000000 4 7 100 2000 reader polls\n"
            "waits 0000000000000001ffffffffffffffff 1000000 18446744073709551615 7 100 2000 12\n");
  lock.does(release_by(2));
  lock.does(release_by(3));
  EXPECT_EQ(more_text(lock.record),
            "1\n"
            "reader 00000000000000010000000000000004 1100\n"
            "queue 11000\n"
            "last 00000000000000010000000000000004 1000000 4\n"
            "waits 0000000000000001ffffffffffffffff 1000000 18446744073709551615 7 100 2000 12\n");
  EXPECT_EQ(text_of({{{1, 2}, 1100ms, core::Share{3}}}), "1\npermit 3 " + kToken + " 1100\n");
}

// Random clients take, share, wait for and release one lock.
TEST(RecordText, AnyRecordIsTheSameAfterWritingAndReading) {
  std::mt19937_64 random(1);
  const auto below = [&](std::uint64_t limit) { return random() % limit; };
  constexpr Sharing kinds[] = {Sharing::exclusive, Sharing::readers, core::permits(3), core::permits(999)};
  LockDriver lock;
  std::size_t shared = 0;
  std::size_t queued = 0;
  for (int step = 0; step < 5000; ++step) {
    lock.now += core::Micros{below(3000)};
    const std::uint64_t client = 1 + below(80);
    const Sharing sharing = kinds[below(4)];
    lock.gone = {1 + below(80)};
    auto enter = enter_by(client, sharing);
    enter.proposal = below(2) == 0 ? core::kNoFencing : lock.now.count();
    enter.with_check = below(2) == 0;
    enter.polls = below(4) == 0;
    const auto kind = below(4);
    if (kind == 0) lock.does(release_by(client));
    if (kind == 1 && sharing != Sharing::exclusive) lock.does(join_by(client, sharing));
    if (kind >= 2) lock.does(enter);
    const auto read = read_more(more_text(lock.record));
    ASSERT_TRUE(read) << more_text(lock.record);
    ASSERT_EQ(read->holders, lock.record.key ? lock.record.key->holders : Holders{});
    ASSERT_EQ(read->queue, lock.record.queue);
    shared += read->holders.size() > 1 ? 1 : 0;
    queued += read->queue && read->queue->entries.size() > 10 ? 1 : 0;
  }
  EXPECT_GT(shared, 100U);
  EXPECT_GT(queued, 100U);
}

TEST(RecordText, GarbledTextIsRefused) {
  const std::string reader = "reader " + kToken + " 5\n";
  const std::string waits = "waits " + kToken + " 6 7 8 9 10 ";
  ASSERT_TRUE(read_more("1\n" + reader + "queue 5\n" + waits + "lock fenced\n"));
  const std::string garbled[] = {
      "1\n",
      "1",
      "\n",
      "2\n" + reader,
      reader,
      "1\n\n" + reader,
      "1\n" + reader + "\n",
      "1\r\n" + reader,
      "1\nreader " + kToken + " 5",     // no line feed
      "1\nreader " + kToken + " 05\n",  // not how numbers are written
      "1\nreader " + kToken + " -5\n",
      "1\nreader " + kToken + " 9007199254740992\n",  // too large
      "1\nreader " + kToken + " 99999999999999999999999\n",
      "1\nreader  " + kToken + " 5\n",
      "1\nreader " + kToken + " 5 \n",
      "1\nreader " + kToken + " 5 6\n",
      "1\nreader " + kToken + "\n",
      "1\nreader " + kToken.substr(1) + " 5\n",
      "1\nreader 00000000000000000000000000000000 5\n",  // nobody's token
      "1\nwriter " + kToken + " 5\n",
      "1\npermit 0 " + kToken + " 5\n",
      "1\npermit 1000 " + kToken + " 5\n",
      "1\npermit 3 " + kToken + " 5\npermit 3 " + kToken + " 6\n",  // two clients with one permit
      "1\n" + reader + "permit 3 " + kToken + " 6\n",
      "1\n" + waits + "lock\n",  // no queue
      "1\nlast " + kToken + " 5 6\n",
      "1\nqueue 5\nqueue 5\n",
      "1\nqueue 5\n" + reader,  // the wrong order
      "1\nqueue 5\n" + waits + "\n",
      "1\nqueue 5\n" + waits + "0\n",
      "1\nqueue 5\n" + waits + "lock polls fenced\n",
      "1\nqueue 5\n" + waits + "lock fencedly\n",
      "1\nqueue 5\n" + waits + "lock\n" + waits + "lock\n",  // a client with two entries
  };
  for (const auto& text : garbled) EXPECT_FALSE(read_more(text)) << text;
}

TEST(RecordText, AQueueThatIsTooLongIsRefused) {
  std::string text = "1\nqueue 5\n";
  for (std::size_t client = 1; client <= kQueueEntries; ++client)
    text += "waits " + kToken + " 6 " + std::to_string(client) + " 8 9 10 lock\n";
  EXPECT_TRUE(read_more(text));
  EXPECT_FALSE(read_more(text + "waits " + kToken + " 6 65 8 9 10 lock\n"));
}

}  // namespace
}  // namespace redlock::record
