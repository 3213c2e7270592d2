// Which requests may be sent, by the state of the send window and of the backlog (rule L14).
#include "lock/client/flow/backlog.h"

#include <gtest/gtest.h>

#include <array>
#include <string>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

TEST(Backlog, MaySendDependsOnTheKindTheRoomAndTheTurn) {
  enum class Items : std::uint8_t { none, waiting, being_served };
  struct Row {
    Items items;
    int in_flight;  // the limit is 32
    int ahead;
    std::string allowed;  // the initials of new_call, in_turn, follow_up and urgent
  };
  const Row rows[] = {
      {Items::none, 0, 0, "nifu"},       {Items::none, 31, 0, "nifu"},
      {Items::none, 32, 0, "u"},         {Items::none, 63, 0, "u"},
      {Items::none, 64, 0, ""},          {Items::none, 30, 1, "nifu"},
      {Items::none, 30, 2, "u"},         {Items::waiting, 0, 0, "fu"},
      {Items::waiting, 31, 0, "fu"},     {Items::waiting, 32, 0, "u"},
      {Items::waiting, 64, 0, ""},       {Items::being_served, 31, 0, "ifu"},
      {Items::being_served, 32, 0, "u"}, {Items::being_served, 64, 0, ""},
  };
  for (const Row& row : rows) {
    FakeHost host{3};
    Scheduler scheduler{host};
    SendWindow window{host, 3};
    Backlog backlog{scheduler, window};
    std::string allowed = "not asked";
    const auto ask = [&] {
      for (int i = 0; i < row.in_flight; ++i) window.on_sent(core::NodeSet::first(3), host.time);
      allowed.clear();
      for (const Send kind : {Send::new_call, Send::in_turn, Send::follow_up, Send::urgent})
        if (backlog.may_send(kind, row.ahead)) allowed += "nifu"[static_cast<int>(kind)];
    };
    std::array<Backlog::Item, 2> items;
    if (row.items != Items::none)
      for (Backlog::Item& item : items) backlog.add(item);
    if (row.items == Items::being_served) {
      backlog.serve([&](const Backlog::Item& item) {
        if (&item == items.data()) ask();
      });
    } else {
      ask();
    }
    EXPECT_EQ(allowed, row.allowed) << "row " << &row - rows;
  }
}

}  // namespace
}  // namespace redlock::client::test
