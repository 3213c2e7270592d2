// find_leader() and watch_leader() on real masters. tests/cli/run has crashes and outages.
#include "redlock/leader.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "redlock/lock_manager.h"
#include "tests/support/five_masters.h"

namespace redlock::test {
namespace {

using LeaderTest = FiveMasters;

TEST_F(LeaderTest, AWatcherSeesALeaderComeAndGo) {
  leaves_keys();  // the fencing counters
  auto candidate = LockManager::create(options()).value();
  std::optional<Lease> lease;
  std::stop_source stop;
  std::vector<std::string> seen;
  const auto changed = [&](const LeaderResult& leader) {
    if (!leader || (*leader && !(*leader)->fencing_token)) return;  // only if the machine stalls
    seen.push_back(*leader ? (*leader)->value : "none");
    if (*leader) {
      EXPECT_EQ((*leader)->fencing_token, lease->fencing_token());
      EXPECT_EQ(find_leader(options(), "boss").value(), *leader);
      lease->release();
    } else if (!lease) {
      lease = candidate.acquire("boss", {.fencing = true, .value = "a:80"}).value();
    } else {
      stop.request_stop();
    }
  };
  EXPECT_TRUE(watch_leader(options(), "boss", changed, stop.get_token()));
  EXPECT_EQ(seen, (std::vector<std::string>{"none", "a:80", "none"}));
}

TEST_F(LeaderTest, BadArgumentsAreErrors) {
  EXPECT_EQ(find_leader(options(), "").error().code, ErrorCode::invalid);
  EXPECT_EQ(watch_leader({}, "boss", [](const LeaderResult&) {}).error().code, ErrorCode::invalid);
}

}  // namespace
}  // namespace redlock::test
