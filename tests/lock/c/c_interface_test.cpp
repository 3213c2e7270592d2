// The C interface against real nodes: each kind of lock, its events, and what a careless binding may pass.
#include <gtest/gtest.h>

#include <atomic>
#include <cstddef>
#include <future>
#include <set>

#include "redlock/c.h"
#include "tests/support/five_masters.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

// Bindings in other languages repeat these numbers, so they may never change.
static_assert(sizeof(redlock_options) >= 72 && offsetof(redlock_options, mode) == 4 &&
              offsetof(redlock_options, permits) == 8 && offsetof(redlock_options, fencing) == 12 &&
              offsetof(redlock_options, tag) == 16 && offsetof(redlock_options, wait_ms) == 24 &&
              offsetof(redlock_options, try_timeout_ms) == 32 && offsetof(redlock_options, ttl_ms) == 40 &&
              offsetof(redlock_options, min_validity_ms) == 48 &&
              offsetof(redlock_options, max_hold_ms) == 56 && offsetof(redlock_options, min_hold_ms) == 64);
static_assert(sizeof(redlock_event) >= 40 && offsetof(redlock_event, kind) == 4 &&
              offsetof(redlock_event, lock) == 8 && offsetof(redlock_event, tag) == 16 &&
              offsetof(redlock_event, fencing_token) == 24 && offsetof(redlock_event, status) == 32 &&
              offsetof(redlock_event, log_level) == 36);

class CInterface : public FiveMasters {
 protected:
  void SetUp() override {
    FiveMasters::SetUp();
    leaves_keys();
    ours = open({{"guard.enabled", "false"}});
    theirs = open({{"guard.enabled", "false"}});
  }
  void TearDown() override {
    for (const redlock_manager each : opened_) redlock_close(each);
  }
  redlock_manager open(std::vector<redlock_setting> settings) {
    const auto urls = servers().urls();
    for (const std::string& url : urls) settings.push_back({"nodes", url.c_str()});
    EXPECT_EQ(redlock_open(settings.data(), settings.size(), &opened_.emplace_back()), REDLOCK_OK)
        << redlock_message();
    return opened_.back();
  }
  static redlock_options with(const std::function<void(redlock_options&)>& change) {
    redlock_options options{};
    options.size = sizeof options;
    change(options);
    return options;
  }
  static redlock_options waiting(std::int64_t wait_ms) {
    return with([=](auto& options) { options.wait_ms = wait_ms; });
  }
  static redlock_status begin(redlock_manager manager, const std::vector<std::string>& texts,
                              const redlock_options& options, redlock_lock* lock) {
    std::vector<redlock_name> names;
    names.reserve(texts.size());
    for (const std::string& text : texts) names.push_back({text.data(), text.size()});
    return redlock_acquire(manager, names.data(), names.size(), &options, lock);
  }
  static redlock_event next(redlock_manager manager) {
    redlock_event event{};
    event.size = sizeof event;
    EXPECT_EQ(redlock_next_event(manager, 30'000, &event), REDLOCK_OK) << redlock_message();
    return event;
  }
  static redlock_event acquire(redlock_manager manager, const std::vector<std::string>& names,
                               const redlock_options& options = waiting(0)) {
    redlock_lock lock = 0;
    EXPECT_EQ(begin(manager, names, options, &lock), REDLOCK_OK) << redlock_message();
    const redlock_event event = next(manager);
    EXPECT_EQ(event.lock, lock);
    EXPECT_EQ(event.kind, event.status == REDLOCK_OK ? REDLOCK_EVENT_GRANTED : REDLOCK_EVENT_FAILED);
    return event;
  }

  redlock_manager ours = 0;
  redlock_manager theirs = 0;

 private:
  std::vector<redlock_manager> opened_;
};

TEST_F(CInterface, ALockIsExclusiveUntilItIsReleased) {
  const auto fenced =
      with([](auto& options) { options = {sizeof options, 0, 0, 1, 4711, 20'000, 0, 0, 0, 0, 0}; });
  const redlock_event first = acquire(ours, {std::string("a\0b", 3)}, fenced);
  ASSERT_EQ(first.status, REDLOCK_OK);
  EXPECT_EQ(first.tag, 4711U);
  EXPECT_EQ(manager().try_acquire(std::string("a\0b", 3)).error().code, ErrorCode::contended);
  // A wait that ends before this manager has connected would fail with REDLOCK_TOO_SLOW.
  EXPECT_EQ(acquire(theirs, {std::string("a\0b", 3)}, waiting(2500)).status, REDLOCK_CONTENDED);
  EXPECT_STRNE(redlock_message(), "");
  std::int64_t left = 0;
  EXPECT_EQ(redlock_valid_for(ours, first.lock, &left), REDLOCK_OK);
  EXPECT_GT(left, 0);
  EXPECT_EQ(redlock_release(ours, first.lock), REDLOCK_OK);
  const redlock_event released = next(ours);
  EXPECT_EQ(std::tuple(released.kind, released.status, released.tag),
            std::tuple(REDLOCK_EVENT_RELEASED, REDLOCK_OK, 4711U));
  EXPECT_GT(acquire(theirs, {std::string("a\0b", 3)}, fenced).fencing_token, first.fencing_token);
}

TEST_F(CInterface, ReadersAndPermitsShareALock) {
  const auto reader = with([](auto& options) { options.mode = REDLOCK_SHARED; });
  EXPECT_EQ(acquire(ours, {"page"}, reader).status, REDLOCK_OK);
  EXPECT_EQ(acquire(theirs, {"page"}, reader).status, REDLOCK_OK);
  EXPECT_EQ(acquire(theirs, {"page"}).status, REDLOCK_CONTENDED);
  auto permit = with([](auto& options) { options.mode = REDLOCK_PERMIT; });
  permit.permits = 2;
  EXPECT_EQ(acquire(ours, {"pool"}, permit).status, REDLOCK_OK);
  EXPECT_EQ(acquire(theirs, {"pool"}, permit).status, REDLOCK_OK);
  EXPECT_EQ(acquire(theirs, {"pool"}, permit).status, REDLOCK_CONTENDED);
}

TEST_F(CInterface, SeveralNamesAreAcquiredTogether) {
  const redlock_event both = acquire(ours, {"a", "b"});
  EXPECT_EQ(acquire(theirs, {"b"}).status, REDLOCK_CONTENDED);
  redlock_release(ours, both.lock);
  EXPECT_EQ(acquire(theirs, {"b", "a"}, waiting(20'000)).status, REDLOCK_OK);
}

TEST_F(CInterface, AWaitIsCancelled) {
  acquire(theirs, {"a"});
  redlock_lock lock = 0;
  ASSERT_EQ(begin(ours, {"a"}, waiting(REDLOCK_WAIT_FOREVER), &lock), REDLOCK_OK);
  EXPECT_EQ(redlock_release(ours, lock), REDLOCK_BAD_HANDLE);
  EXPECT_EQ(redlock_cancel(ours, lock), REDLOCK_OK);
  EXPECT_EQ(next(ours).status, REDLOCK_CANCELLED);
  EXPECT_EQ(redlock_cancel(ours, lock), REDLOCK_BAD_HANDLE);
}

TEST_F(CInterface, ALossIsAnEventAndStillNeedsARelease) {
  const redlock_event held = acquire(ours, {"a"}, with([](auto& options) { options.max_hold_ms = 300; }));
  const redlock_event lost = next(ours);
  EXPECT_EQ(std::pair(lost.kind, lost.lock), std::pair(std::int32_t{REDLOCK_EVENT_LOST}, held.lock));
  EXPECT_THAT(redlock_message(), HasSubstr("'a'"));
  std::int64_t left = 1;
  EXPECT_EQ(redlock_valid_for(ours, held.lock, &left), REDLOCK_OK);
  EXPECT_EQ(left, 0);
  EXPECT_EQ(redlock_release(ours, held.lock), REDLOCK_OK);
  EXPECT_EQ(next(ours).kind, REDLOCK_EVENT_RELEASED);
}

TEST_F(CInterface, ALeaseIsExtendedAlthoughNobodyFetchesEvents) {
  acquire(ours, {"a"}, with([](auto& options) { options.ttl_ms = 2000; }));
  EXPECT_EQ(acquire(theirs, {"a"}, waiting(2500)).status, REDLOCK_CONTENDED);
}

TEST_F(CInterface, NewNodesAreReportedAsAnErrorAndInTheLog) {
  const redlock_manager guarded = open({{"log_level", "warning"}});
  redlock_lock lock = 0;
  ASSERT_EQ(begin(guarded, {"a"}, waiting(0), &lock), REDLOCK_OK);
  std::set<std::pair<int, int>> seen;
  while (seen.size() < 2 && !HasFailure()) {
    const redlock_event event = next(guarded);
    seen.emplace(event.kind, event.status);
  }
  EXPECT_EQ(seen, (std::set<std::pair<int, int>>{{REDLOCK_EVENT_FAILED, REDLOCK_SETTLING},
                                                 {REDLOCK_EVENT_LOG, 0}}));
}

TEST_F(CInterface, ClosingEndsAWaitForEventsAndReleasesTheLocks) {
  const redlock_event held = acquire(ours, {"a"});
  auto waits = std::async(std::launch::async, [this] {
    redlock_event event{};
    event.size = sizeof event;
    return redlock_next_event(ours, REDLOCK_WAIT_FOREVER, &event);
  });
  EXPECT_EQ(waits.wait_for(50ms), std::future_status::timeout);
  EXPECT_EQ(redlock_close(ours), REDLOCK_OK);
  EXPECT_THAT(waits.get(), testing::AnyOf(REDLOCK_CLOSED, REDLOCK_BAD_HANDLE));
  EXPECT_EQ(redlock_close(ours), REDLOCK_BAD_HANDLE);
  EXPECT_EQ(redlock_release(ours, held.lock), REDLOCK_BAD_HANDLE);
  EXPECT_EQ(acquire(theirs, {"a"}, waiting(5000)).status, REDLOCK_OK);
}

TEST_F(CInterface, AStaleOrForeignHandleIsAnError) {
  const redlock_lock lock = acquire(ours, {"a"}).lock;
  EXPECT_EQ(redlock_release(theirs, lock), REDLOCK_BAD_HANDLE);
  EXPECT_EQ(redlock_release(lock, ours), REDLOCK_BAD_HANDLE);
  EXPECT_EQ(redlock_release(0, 0), REDLOCK_BAD_HANDLE);
  EXPECT_EQ(redlock_release(ours, lock), REDLOCK_OK);
  EXPECT_EQ(redlock_release(ours, lock), REDLOCK_BAD_HANDLE);
  std::int64_t left = 1;
  EXPECT_EQ(redlock_valid_for(ours, lock, &left), REDLOCK_BAD_HANDLE);
  EXPECT_EQ(left, 0);
}

TEST_F(CInterface, ANullPointerIsAnError) {
  const redlock_options options = waiting(0);
  const redlock_name name{"a", 1};
  const redlock_name no_name{nullptr, 1};
  const redlock_setting no_value{"nodes", nullptr};
  std::uint64_t handle = 0;
  for (const redlock_status status :
       {redlock_open(nullptr, 1, &handle), redlock_open(&no_value, 1, &handle),
        redlock_open(&no_value, 1, nullptr), redlock_acquire(ours, nullptr, 1, &options, &handle),
        redlock_acquire(ours, &no_name, 1, &options, &handle),
        redlock_acquire(ours, &name, 0, &options, &handle), redlock_acquire(ours, &name, 1, nullptr, &handle),
        redlock_acquire(ours, &name, 1, &options, nullptr), redlock_valid_for(ours, 1, nullptr),
        redlock_next_event(ours, 0, nullptr)})
    EXPECT_EQ(status, REDLOCK_INVALID);
}

TEST_F(CInterface, BadOptionsCauseNoEvent) {
  redlock_lock lock = 1;
  for (const redlock_options& options :
       {redlock_options{}, waiting(-2), with([](auto& bad) { bad.mode = 3; }),
        with([](auto& bad) { bad.permits = 2; }), with([](auto& bad) { bad.mode = REDLOCK_PERMIT; }),
        with([](auto& bad) { bad.ttl_ms = INT64_MAX; }), with([](auto& bad) { bad.ttl_ms = INT64_MIN; }),
        with([](auto& bad) { bad.min_hold_ms = -1; })})
    EXPECT_EQ(begin(ours, {"a"}, options, &lock), REDLOCK_INVALID);
  EXPECT_EQ(begin(ours, {""}, waiting(0), &lock), REDLOCK_INVALID);
  EXPECT_EQ(begin(ours, {"a", "b"}, with([](auto& bad) { bad.mode = REDLOCK_SHARED; }), &lock),
            REDLOCK_INVALID);
  EXPECT_EQ(lock, 0U);
  redlock_event event{};
  EXPECT_EQ(redlock_next_event(ours, 0, &event), REDLOCK_INVALID);
  event.size = sizeof event;
  EXPECT_EQ(redlock_next_event(ours, 10, &event), REDLOCK_NO_EVENT);
}

TEST_F(CInterface, ANewerHeaderWorksUnlessItsNewOptionsAreSet) {
  struct {
    redlock_options options = waiting(0);
    std::int64_t added = 1;
  } newer;
  newer.options.size = sizeof newer;
  redlock_lock lock = 0;
  EXPECT_EQ(begin(ours, {"a"}, newer.options, &lock), REDLOCK_INVALID);
  newer.added = 0;
  EXPECT_EQ(begin(ours, {"a"}, newer.options, &lock), REDLOCK_OK);
  struct {
    redlock_event event{};
    std::int64_t added = 1;
  } answer;
  answer.event.size = sizeof answer;
  EXPECT_EQ(redlock_next_event(ours, 30'000, &answer.event), REDLOCK_OK);
  EXPECT_EQ(std::pair(answer.event.lock, answer.added), std::pair(lock, std::int64_t{0}));
}

TEST(CSettings, AMistakeIsNamedWithoutThePassword) {
  const auto error_of = [](redlock_setting setting) {
    const redlock_setting settings[] = {{"nodes", "redis://:s3cret@127.0.0.1:1"}, setting};
    redlock_manager manager = 1;
    EXPECT_EQ(redlock_open(settings, 2, &manager), REDLOCK_INVALID);
    EXPECT_EQ(manager, 0U);
    EXPECT_THAT(redlock_message(), Not(HasSubstr("s3cret")));
    return std::string(redlock_message());
  };
  EXPECT_TRUE(mentions(error_of({"s3cret", "password"}), {"setting 2", "password_file"}));
  EXPECT_TRUE(mentions(error_of({"max_ttl", "soon"}), {"max_ttl", "soon", "10s"}));
  EXPECT_TRUE(mentions(error_of({"tls.verify", "yes"}), {"tls.verify", "true"}));
  EXPECT_TRUE(mentions(error_of({"max_pending_calls", "-1"}), {"max_pending_calls", "-1"}));
  EXPECT_TRUE(mentions(error_of({"log_level", "loud"}), {"log_level", "warning"}));
  EXPECT_TRUE(mentions(error_of({"guard.deployment", "a b"}), {"deployment"}));
}

TEST_F(CInterface, BlockingCallsServeManyThreadsAndLeaveNoEvents) {
  std::atomic<std::uint64_t> latest{0};
  const auto work = [&](redlock_manager manager) {
    const redlock_name name{"job", 3};
    redlock_options options = waiting(REDLOCK_WAIT_FOREVER);
    options.fencing = 1;
    for (int i = 0; i < 20; ++i) {
      redlock_lock lock = 0;
      std::uint64_t token = 0;
      ASSERT_EQ(redlock_acquire_blocking(manager, &name, 1, &options, &lock, &token), REDLOCK_OK);
      EXPECT_LT(latest.exchange(token), token);
      EXPECT_EQ(redlock_release_blocking(manager, lock), REDLOCK_OK);
      EXPECT_EQ(redlock_release_blocking(manager, lock), REDLOCK_BAD_HANDLE);
    }
  };
  std::vector<std::future<void>> threads;
  for (const redlock_manager manager : {ours, ours, theirs, theirs})
    threads.push_back(std::async(std::launch::async, work, manager));
  threads.clear();
  redlock_event event{};
  event.size = sizeof event;
  EXPECT_EQ(redlock_next_event(ours, 0, &event), REDLOCK_NO_EVENT);
}

TEST_F(CInterface, ABlockingCallReportsItsFailureAndEndsWithItsManager) {
  acquire(theirs, {"job"});
  const auto wait = [this](std::int64_t wait_ms) {
    const redlock_name name{"job", 3};
    const redlock_options options = waiting(wait_ms);
    redlock_lock lock = 1;
    const redlock_status status = redlock_acquire_blocking(ours, &name, 1, &options, &lock, nullptr);
    EXPECT_EQ(lock, 0U);
    return status;
  };
  EXPECT_EQ(wait(0), REDLOCK_CONTENDED);
  auto waiter = std::async(std::launch::async, wait, REDLOCK_WAIT_FOREVER);
  EXPECT_EQ(waiter.wait_for(std::chrono::milliseconds(200)), std::future_status::timeout);
  redlock_close(ours);
  EXPECT_NE(waiter.get(), REDLOCK_OK);
}

TEST_F(CInterface, ADevelopmentServerGrantsAfterEachFlush) {
  const std::string url = servers()[0].url() + "?dev=true";
  const redlock_setting setting{"nodes", url.c_str()};
  redlock_manager manager = 0;
  ASSERT_EQ(redlock_open(&setting, 1, &manager), REDLOCK_OK);
  for (int test = 0; test < 100; ++test) {
    EXPECT_EQ(redlock_release_blocking(manager, acquire(manager, {"job"}).lock), REDLOCK_OK);
    servers()[0].command({"FLUSHALL"});
  }
  redlock_close(manager);
}

}  // namespace
}  // namespace redlock::test
