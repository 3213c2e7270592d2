// What a client concludes from its first verifications of the nodes.
#include <gtest/gtest.h>

#include <string>

#include "tests/lock/client/guarded_client.h"
#include "tests/support/mentions.h"

namespace redlock::client::test {
namespace {

class NewNodes : public ClientGuardTest {
 protected:
  void SetUp() override {
    for (int node = 0; node < 3; ++node) {
      host.event([&](Client& client) { client.on_identified(core::node_at(node), run_id(node)); });
      host.node_up(core::node_at(node));
    }
  }
  core::Reading settling(int node) {
    core::Reading check = reading(node);
    check.settling = true;
    check.settling_left = 20s;
    return check;
  }
  void verify(int node, const core::Reading& check) {
    const core::Verification found{check, run_id(node), false};
    host.event([&](Client& client) { client.on_verified(core::node_at(node), &found); });
  }
  // Returns how long a mutex waits for nodes whose quarantine never ends. At each deadline, an attempt is in
  // flight.
  core::Micros mutex_waits(core::Millis timeout) {
    const core::Instant began = host.time;
    core::LockRequest request{*LockName::make("x"), {.wait = timeout}};
    request.patient = true;
    Caller mutex(host);
    mutex.acquire(request);
    for (host.finish_iteration(); mutex.answers == 0; host.advance(250ms))
      for (int node = 0; node < 3; ++node) {
        verify(node, settling(node));
        while (host.outstanding(core::node_at(node)) > 0) answer(node, kGranted, settling(node));
      }
    EXPECT_EQ(mutex.error.value().code, ErrorCode::settling);
    return core::elapsed(began, host.time);
  }
};

TEST_F(NewNodes, AMutexWithTheDefaultTimeoutWaitsForTwoQuarantinesAtMost) {
  EXPECT_EQ(mutex_waits(1s), 2s);
  EXPECT_EQ(mutex_waits(5s), 65s);
  EXPECT_EQ(mutex_waits(5s), 10s) << "this quarantine has no end";
}

TEST_F(NewNodes, AMutexWaitsAgainOnceAMajorityHasVoted) {
  const core::Micros first = mutex_waits(5s);
  verify(0, reading(0));
  verify(1, settling(1));
  host.event([&](Client& client) { client.on_check(core::node_at(1), reading(1)); });
  EXPECT_EQ(mutex_waits(5s), first);
}

TEST_F(NewNodes, TheErrorSuspectsThatUnverifiedNodesAreReplicas) {
  core::Reading master = settling(0);
  master.replicas = 2;
  verify(0, master);
  Caller caller(host);
  caller.acquire("x", {.wait = 0s});
  host.finish_iteration();
  answer(0, kGranted, master);
  host.answer(core::node_at(1), {core::ReplyKind::failed, Cause::read_only});
  host.finish_iteration();
  EXPECT_TRUE(redlock::test::mentions(caller.error.value().detail, {"replicas"}));
}

}  // namespace
}  // namespace redlock::client::test
