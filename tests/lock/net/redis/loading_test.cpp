// What operators read about a node that is loading its data: a server that was just started, or a replica
// that copies its master. The message must say that loading is no fault and ends by itself.
#include <gtest/gtest.h>

#include <string>

#include "redlock/guard_admin.h"
#include "tests/support/fake_server.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

using namespace std::chrono_literals;

class LoadingTest : public ::testing::Test {
 protected:
  LoadingTest() {
    options.nodes = {server.url()};
    options.connect_timeout = 20s;
  }

  const FakeServer server{
      [](int, const Arguments&) { return Act{"-LOADING Redis is loading the dataset in memory\r\n"}; }};
  ClientOptions options;
};

TEST_F(LoadingTest, DoctorReportsWhenTheNodeCanBeUsed) {
  for (const bool guarded : {true, false}) {
    options.guard.enabled = guarded;
    const auto found = admin::doctor(options);
    ASSERT_TRUE(found) << found.error().message();
    const admin::Finding& first = found->front();
    EXPECT_EQ(first.id, "refused");
    EXPECT_TRUE(mentions(first.what, {"loading"}));
    EXPECT_FALSE(mentions(first.what, {"LOADING"})) << "the server's error would only repeat it";
    EXPECT_TRUE(mentions(first.remedy, {"wait"}));
    EXPECT_EQ(has_substr(first.remedy, "settling"), guarded) << first.remedy;
  }
}

TEST_F(LoadingTest, InitReportsWhenToTryAgain) {
  const auto made = admin::init(options);
  ASSERT_TRUE(made) << made.error().message();
  EXPECT_EQ(made->nodes.front().outcome, admin::InitOutcome::refused);
  EXPECT_TRUE(mentions(made->nodes.front().text, {"loading", "wait", "'redlock init'"}));
}

}  // namespace
}  // namespace redlock::test
