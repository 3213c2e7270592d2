// The tickets of REDLOCK.REQUEST with RESUME.
#include "agent/server/base/ticket_text.h"
#include "tests/agent/session/session_driver.h"

namespace redlock::agent {
namespace {

class SessionTicket : public SessionDriver {
 protected:
  std::string resume(const std::string& ticket, const std::string& id = "id") {
    send(me, {"REDLOCK.REQUEST", "n", id, "3000", "RESUME", ticket});
    return ask(me);
  }

  const LockName name = *LockName::make("n");
};

TEST_F(SessionTicket, ItFitsOnlyItsOwnRequest) {
  const keeper::Leases::Request both{{name, *LockName::make("m")}};
  const keeper::Ticket ticket{{Token{1, 1}, Token{1, 2}}, 7};
  const std::string text = ticket_text(ticket, "id", both);
  EXPECT_EQ(read_ticket(text, "id", both), ticket);
  EXPECT_FALSE(read_ticket(text, "other", both));
  EXPECT_FALSE(read_ticket('8' + text.substr(1), "id", both));
  EXPECT_FALSE(read_ticket(text, "id", {{name, *LockName::make("other")}}));
  EXPECT_FALSE(read_ticket(text, "id", {both.names, {}, core::Sharing::readers}));
  for (const keeper::Ticket& wrong : {keeper::Ticket{ticket.tokens, -1}, {{Token{1, 1}, Token{}}, 7}})
    EXPECT_FALSE(read_ticket(ticket_text(wrong, "id", both), "id", both));
}

TEST_F(SessionTicket, ItComesWithTheGrantAndContinuesTheLease) {
  EXPECT_EQ(resume(""), "[waiting]");
  resume("");
  const std::string ticket = me.last.parts.at(4).text;
  run(first, [&] { shared.leases.lose_all(""); });
  EXPECT_EQ(resume(ticket, "other"), "ERR");
  EXPECT_EQ(resume(ticket), "[resuming]");
  resume(ticket);
  EXPECT_EQ(me.last.parts.at(4).text, ticket);
}

TEST_F(SessionTicket, ItIsNotPostponedByAWait) {
  ask(me, "BLPOP s 9");
  EXPECT_EQ(resume(ticket_text({{Token{1, 1}}}, "id", {{name}})), "? [resuming]");
}

}  // namespace
}  // namespace redlock::agent
