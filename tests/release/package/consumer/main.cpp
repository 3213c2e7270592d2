// A program of a user who has installed redlock. It includes every public header, and calls functions from
// them. It uses no server: the calls fail as the headers promise, or work in memory. If all results are
// right, it prints the version and exits with 0.
#include <redlock/admin.h>
#include <redlock/asio.h>
#include <redlock/asio_operation.h>
#include <redlock/async_client.h>
#include <redlock/async_wait.h>
#include <redlock/c.h>
#include <redlock/config.h>
#include <redlock/copyable_lease.h>
#include <redlock/credentials.h>
#include <redlock/detached.h>
#include <redlock/duration.h>
#include <redlock/error.h>
#include <redlock/export.h>
#include <redlock/fencing.h>
#include <redlock/guard_admin.h>
#include <redlock/leader.h>
#include <redlock/lease.h>
#include <redlock/lease_result.h>
#include <redlock/lock_manager.h>
#include <redlock/multi_lease.h>
#include <redlock/mutex.h>
#include <redlock/name.h>
#include <redlock/node_url.h>
#include <redlock/observer.h>
#include <redlock/options.h>
#include <redlock/probe.h>
#include <redlock/prometheus.h>
#include <redlock/recursive_mutex.h>
#include <redlock/redlock.h>
#include <redlock/replace.h>
#include <redlock/result.h>
#include <redlock/semaphore.h>
#include <redlock/shared_mutex.h>
#include <redlock/short_text.h>
#include <redlock/slots.h>
#include <redlock/testing.h>
#include <redlock/token.h>
#include <redlock/version.h>

#include <prometheus/registry.h>

#include <iostream>
#include <memory>

using namespace std::chrono_literals;

namespace {

int faults = 0;

void expect(bool truth, const char* what) {
  if (truth) return;
  std::cerr << "consumer: not so: " << what << '\n';
  ++faults;
}

// Nodes that do not exist, so that connecting fails at once.
redlock::ClientOptions nowhere() {
  return {.nodes = {"unix:///nonexistent/redis.sock"}, .connect_timeout = 100ms};
}

void words() {
  expect(redlock::parse_duration("10s") == 10s, "a duration is read");
  expect(redlock::format_duration(1500ms) == "1500ms", "a duration is written");
  expect(redlock::split_node_urls("redis://a,redis://b").size() == 2, "a list of URLs is split");
  expect(redlock::parse_node_url("redis://h:1/2")->label() == "h:1/2", "a URL is read and labelled");
  expect(redlock::LockName::make("").error().code == redlock::ErrorCode::invalid, "an empty name is refused");
  expect(!redlock::load_config("/nonexistent/redlock.conf"), "a missing configuration file is refused");
  expect(redlock::printable("\n") == "\\x0a", "text is made printable");
  const redlock::Token token{1, 2};
  expect(redlock::Token::parse(token.to_string()) == token, "a token is read back");
  const redlock::Detached detached{"a b", token, 5ms, 7};
  expect(redlock::Detached::parse(detached.to_string()) == detached, "a detached lease is read back");
  expect(redlock::fencing::kRedisScript.find("FENCED") != std::string_view::npos, "there is a script");
  expect(redlock::validate(nowhere()) == std::nullopt, "options are checked");
  expect(redlock::validate(redlock::AcquireOptions{}, nowhere()) == std::nullopt,
         "options of a call are checked");
  expect(redlock::warnings(nowhere()).size() == 1, "a single node is warned of");
  expect(redlock::to_string(redlock::ErrorCode::lost) == "lost", "an error has a name");
  expect(!redlock::to_string(redlock::Vote::granted).empty(), "a vote has a name");
  expect(!redlock::to_string(redlock::Cause::held).empty(), "a cause has a name");
  expect(!redlock::to_string(redlock::Released::released).empty(), "a release has a name");
  expect(!redlock::admin::to_string(redlock::admin::KeyState::held).empty(), "a key's state has a name");
  expect(!redlock::admin::to_string(redlock::admin::Verdict::held).empty(), "a verdict has a name");
  expect(!redlock::admin::to_string(redlock::admin::GuardState::ready).empty(), "a node's state has a name");
  expect(!redlock::admin::to_string(redlock::admin::InitOutcome::marked).empty(), "an outcome has a name");
  expect(!redlock::admin::to_string(redlock::admin::Severity::note).empty(), "a severity has a name");
}

void blocking() {
  auto manager = redlock::LockManager::create(nowhere());
  expect(manager && manager->nodes() == 1, "a manager is made");
  if (!manager) return;
  const auto lease = manager->try_acquire("a");
  expect(!lease && lease.error().code == redlock::ErrorCode::no_quorum, "without nodes there is no lock");
  expect(!lease && !lease.error().message().empty(), "an error says so");
  const auto adopted = manager->adopt("a", redlock::Token{1, 2}, {.wait = 0ms});
  expect(!adopted, "nor one to adopt");
  const auto fenced = manager->adopt(redlock::Detached{"a", redlock::Token{1, 2}, 0ms, 7});
  expect(!fenced, "nor with a fencing token");
  expect(!redlock::Lease().fencing_token(), "an empty lease has no fencing token");
  // value() throws tl::bad_expected_access if the call for the lock failed. The exception contains the error.
  try {
    static_cast<void>(lease.value());
    expect(false, "value() of an error throws");
  } catch (const tl::bad_expected_access<redlock::Error>& refused) {
    expect(refused.error().code == redlock::ErrorCode::no_quorum, "the error is in the exception");
  }
  redlock::Mutex mutex(*manager, "a", {.patience = 0ms});
  try {
    const std::lock_guard guard(mutex);
    expect(false, "a mutex without nodes throws");
  } catch (const std::system_error& refused) {
    expect(refused.code() == redlock::ErrorCode::no_quorum, "its code is ours");
    expect(refused.code().category() == redlock::error_category(), "there is one category");
  }
  mutex.unlock();
  expect(mutex.valid_for() == 0ms && !mutex.lost().stop_possible() && !mutex.fencing_token(),
         "it has no lock");
  redlock::RecursiveMutex recursive(*manager, "a", {.patience = 0ms});
  try {
    static_cast<void>(recursive.try_lock_for(500ms));
    expect(false, "a recursive mutex without nodes throws");
  } catch (const std::system_error& refused) {
    expect(refused.code() == redlock::ErrorCode::no_quorum, "with the same code");
  }
  recursive.unlock();
}

template <class Lock>
void expect_no_quorum(Lock&& lock, const char* what) {
  try {
    lock();
    expect(false, what);
  } catch (const std::system_error& refused) {
    expect(refused.code() == redlock::ErrorCode::no_quorum, what);
  }
}

void shared_and_several() {
  auto manager = redlock::LockManager::create(nowhere());
  if (!manager) return;
  redlock::SharedMutex prices(*manager, "a", {.patience = 0ms});
  expect_no_quorum([&] { static_cast<void>(prices.try_lock_shared_for(500ms)); },
                   "a shared mutex needs nodes");
  redlock::Semaphore imports(*manager, "a", 3, {.patience = 0ms});
  expect_no_quorum([&] { static_cast<void>(imports.try_acquire()); }, "a semaphore needs nodes");
  expect(imports.held() == 0, "it holds no permit");
  const auto both = manager->acquire_all({"a", "b"}, {.wait = 0ms});
  expect(!both && both.error().code == redlock::ErrorCode::no_quorum, "several locks need nodes");
  redlock::MultiLease none;
  expect(!none && none.names().empty() && none.release() != redlock::Released::released, "an empty lease");
}

void admin() {
  const auto name = *redlock::LockName::make("a");
  const auto inspected = redlock::admin::inspect(nowhere(), {name});
  expect(inspected && inspected->at(0).nodes.at(0).state == redlock::admin::KeyState::unreachable, "inspect");
  expect(!redlock::admin::extend(nowhere(), name, redlock::Token{1, 2}, 1s), "extend");
  expect(!redlock::admin::release(nowhere(), name, redlock::Token{1, 2}), "release");
  const auto init = redlock::admin::init(nowhere());
  expect(init && !init->written && !init->nodes.at(0).text.empty(), "init");
  const auto status = redlock::admin::status(nowhere());
  expect(status && !status->ready && status->quorum == 1, "status");
  const auto probed = redlock::admin::probe(nowhere(), {.node = nowhere().nodes.front()});
  expect(probed && !probed->votes, "probe");
  expect(!redlock::admin::propose_slots(nowhere()), "propose_slots");
  const auto findings = redlock::admin::doctor(nowhere());
  expect(findings && !findings->empty(), "doctor");
}

struct Task {
  struct promise_type {
    Task get_return_object() { return {}; }
    std::suspend_never initial_suspend() { return {}; }
    std::suspend_never final_suspend() noexcept { return {}; }
    void return_void() {}
    void unhandled_exception() { std::terminate(); }
  };
};

Task wait_for(redlock::AsyncClient& client, int& answers) {
  const auto lease = co_await client.acquire("a", {.wait = 0ms});
  expect(!lease, "an awaited call fails");
  ++answers;
}

void on_a_loop() {
  uv_loop_t loop;
  uv_loop_init(&loop);
  int answers = 0;
  {
    auto client = redlock::AsyncClient::create(&loop, nowhere());
    expect(client && client->nodes() == 1, "a client is made");
    expect(client->acquire("b", {.wait = 0ms}, [&](const auto&) { ++answers; }).has_value(),
           "a call is taken");
    wait_for(*client, answers);
    while (answers < 2) uv_run(&loop, UV_RUN_ONCE);
  }
  uv_run(&loop, UV_RUN_DEFAULT);
  expect(uv_loop_close(&loop) == 0, "all handles are closed");
}

void in_memory() {
  redlock::testing::World world;
  redlock::LockManager ours = world.manager(), others = world.manager();
  auto lease = ours.acquire("a", {.fencing = true});
  expect(lease && lease->fencing_token() > 0U, "with a fencing token");
  expect(lease && lease->valid_for() > 0ms && world.owner("a") == lease->token(), "the lock is ours");
  expect(others.try_acquire("a").error().code == redlock::ErrorCode::contended, "and not another's");
  world.cut_off();
  world.advance(10s);
  expect(lease->lost().stop_requested(), "it ends with its validity");
  redlock::CopyableLease first(std::move(*lease));
  const auto second = first;
  expect(!first.release() && second.lost().stop_requested(), "a copy shares its end");
  world.restore();
  expect(others.with_lock("a", {}, [](const redlock::Lease&) { return 42; }) == 42, "then it is another's");
}

void metrics() {
  const auto registry = std::make_shared<prometheus::Registry>();
  const auto observer = redlock::prometheus::make_observer(registry);
  observer->on_dropped(1);
  expect(!registry->Collect().empty(), "there are metrics");
}

}  // namespace

int main() {
  words();
  blocking();
  shared_and_several();
  admin();
  on_a_loop();
  in_memory();
  metrics();
  std::cout << "redlock " REDLOCK_VERSION "\n";
  return faults == 0 ? 0 : 1;
}
