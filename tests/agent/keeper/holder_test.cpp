// Holder notes name the agent's client.
#include <gtest/gtest.h>

#include <string>

#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

class KeeperHolderInJobs : public KeeperDriver {
 protected:
  KeeperHolderInJobs() : KeeperDriver([](client::ClientConfig& config) { config.holder = named("agent"); }) {
    // The modelled nodes store no notes.
    before_reply = [this](const client::test::Sent& sent, record::ValueResult& reply) {
      const auto request = core::value_request(sent.request);
      if (request && request->step == core::ValueRequest::Step::write) note_ = request->texts->note;
      if (request && reply.reply.kind == core::ReplyKind::held) reply.text += note_;
    };
  }

  static std::string named(const char* program) { return core::holder_identity("web", program, 7); }
  std::string stored_program() {
    std::string note;
    run(second, [&] { second.locks().read("n", [&](const auto& seen) { note = seen.value().note; }); });
    return core::read_holder_text(note).value().program;
  }

 private:
  std::string note_;
};

TEST_F(KeeperHolderInJobs, OtherAgentsKeepItsNameUntilAChangeHasAnother) {
  Change change{.name = "n", .value = "a", .ttl = 10s, .holder = named("shop")};
  change.token = make(first, change).value().token;
  EXPECT_EQ(stored_program(), "shop");
  extend(second, change.token, "a", 10s);
  EXPECT_EQ(stored_program(), "shop");
  change.kind = Change::Kind::extend;
  change.holder = named("billing");
  ASSERT_TRUE(make(first, change));
  EXPECT_EQ(stored_program(), "billing");
  release(first, change.token);
  take(first, "b");
  EXPECT_EQ(stored_program(), "agent");
}

TEST_F(KeeperHolderInJobs, EveryNoteOfALeaseNamesItsClient) {
  const LockName name = *LockName::make("n");
  for (int node = 0; node < kNodes; ++node) first.host.client->on_node_up(core::node_at(node));
  const Leases::Request requests[] = {
      {{name}, {.ttl = 3s}, core::Sharing::exclusive, {}, named("plain")},
      {{name}, {.ttl = 3s}, core::Sharing::readers, {}, named("reader")},
      {{name, *LockName::make("m")}, {.ttl = 3s}, core::Sharing::exclusive, {}, named("both")},
      {{name}, {.ttl = 3s}}};
  for (const Leases::Request& request : requests) {
    first.host.notes.clear();
    run(first, [&] { first.keeper->leases.acquire(1, request, [](const auto&) {}); });
    pass(1500ms);
    EXPECT_EQ(first.host.notes.size(), kNodes * request.names.size());
    for (const auto& note : first.host.notes)
      EXPECT_NE(note.text.find(request.holder.empty() ? named("agent") : request.holder), std::string::npos);
    run(first, [&] { first.keeper->leases.end(1); });
    pass(4s);  // the lock expires
  }
}

}  // namespace
}  // namespace redlock::keeper
