// Which replies of the only node renew a vote while its slot migrates (rule C8 in docs/internals/cluster.md).
#include "tests/lock/client/votes/node_guard_driver.h"
#include "tests/lock/core/printing.h"

namespace redlock::client::test {
namespace {

class NodeGuardMigration : public NodeGuardTest {
 protected:
  // The slot votes. A second later, it has run MIGRATE and redirects the check.
  void SetUp() override {
    config.guard.settings.nodes = 1;
    reset();
    config.node_labels = {"a"};
    guard.emplace(host, scheduler, config);
    report(kA).voters.reset();
    core::Reading& slot = report(kA).reading;
    slot.ownership = core::Ownership{host.time, host.time, 1, {3, 3}};
    slot.lost = slot.mark.lost = core::with_epoch(0, 1);
    connect({kA});
    ASSERT_EQ(vote(kA), counts);
    host.time = host.time + 1s;
    ++slot.lost;
    slot.failed = Cause::no_owner;
    verify(kA);
  }
  static core::Reply redirected(core::ReplyKind kind) {
    return {.kind = kind,
            .cause = Cause::no_owner,
            .standing = kind == core::ReplyKind::failed ? core::Standing{} : core::Standing::rejected()};
  }
};

TEST_F(NodeGuardMigration, ARedirectedExtensionOrCheckRenewsTheVoteForAtMostMaxTtl) {
  core::Reply renewal = core::test::renewable();
  renewal.cause = Cause::no_owner;
  for (const core::ReplyKind kind : {core::ReplyKind::granted, core::ReplyKind::failed}) {
    const core::Reply reply = redirected(kind);
    EXPECT_EQ(guard->check_redirected(kA, reply, host.time + 30s), renewal);
    EXPECT_EQ(guard->check_redirected(kA, reply, host.time + 30s + 1us), reply);
  }
}

TEST_F(NodeGuardMigration, ARefusedExtensionRenewsNothing) {
  for (const core::ReplyKind kind : {core::ReplyKind::held, core::ReplyKind::missing}) {
    const core::Reply reply = redirected(kind);
    EXPECT_EQ(guard->check_redirected(kA, reply, host.time + 1s), reply);
  }
}

}  // namespace
}  // namespace redlock::client::test
