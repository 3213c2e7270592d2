// Where the simulation meets real threads and real time: the managers' callback threads, and the decision
// whether a waiting call may move the clock itself.
#include <algorithm>
#include <chrono>
#include <iostream>
#include <string>
#include <utility>

#include "lock/os/thread.h"
#include "testing/testing.h"

namespace redlock::testing::detail {
namespace {

// After this much real time without progress, a test is taken to be stuck, and not merely slow.
constexpr std::chrono::seconds kIdleLimit{2};
// Idle time is counted in ticks. A process that is stopped, as in a debugger, misses them.
constexpr Millis kTick{50};
// A longer wait counts as endless, since it would take millions of extensions to get there.
constexpr std::chrono::years kMaxSkip{1};

thread_local int callbacks_running = 0;

// The callback threads of all Worlds. The mutex keeps them from exiting while they are being counted.
std::mutex own_threads_mutex;
int own_threads = 0;

void count_own_thread(int change) {
  const std::lock_guard lock(own_threads_mutex);
  own_threads += change;
}

// Returns false if in doubt, as without /proc.
bool is_only_thread() {
  const std::lock_guard lock(own_threads_mutex);
  return os::count_threads() == 1 + own_threads;
}

void print_about(const Held& call, const std::string& what, const std::string& advice) {
  std::cerr << "redlock::testing: the call for lock '" + printable(call.name()) + "' " + what + ".\n  " +
                   advice + "\n";
}

}  // namespace

Model::Lock Model::enter() const {
  Lock lock(mutex_);
  ++uses_;
  return lock;
}

// ---- managers and their callbacks

Simulation::ManagerId Model::open(const ClientOptions& options) {
  const Lock lock = enter();
  managers_.push_back({.max_waiters = options.max_waiters_per_name});
  return managers_.size() - 1;
}

void Model::close(ManagerId id) {
  Lock lock = enter();
  managers_[id].closed = true;
  const auto waiters = waiters_;
  for (const HeldPtr& call : waiters)
    if (call->manager == id) answer(*call, error_of(ErrorCode::closed));
  const auto leases = held_;
  for (const HeldPtr& lease : leases)
    if (lease->live && lease->manager == id) lose(*lease, lock);
  serve();
  changed_.notify_all();
  await_callbacks(lock);
  std::thread thread = std::move(managers_[id].thread);
  lock.unlock();
  if (!thread.joinable()) return;
  if (in_callback()) return thread.detach();
  thread.join();
}

bool Model::post(ManagerId id, std::function<void()> callback) {
  Lock lock = enter();
  if (managers_[id].closed) return false;
  start_thread(managers_[id]);
  enqueue(managers_[id], std::move(callback));
  await_callbacks(lock);
  return true;
}

bool Model::in_callback() const {
  return callbacks_running > 0;
}

// Callbacks cannot run inside the call that causes them. As with a real manager, the caller may have locked
// something that they need.
void Model::start_thread(Manager& manager) {
  if (manager.thread.joinable()) return;
  manager.thread = std::thread([model = shared_from_this(), &manager]() noexcept {
    ++callbacks_running;
    count_own_thread(1);
    model->run_callbacks(manager);
    count_own_thread(-1);
  });
}

void Model::run_callbacks(Manager& manager) {
  Lock lock(mutex_);
  while (true) {
    wait(
        lock, [&] { return manager.closed || !manager.callbacks.empty(); }, nullptr);
    if (manager.callbacks.empty()) return;
    auto callback = std::exchange(manager.callbacks.front(), nullptr);
    manager.callbacks.pop_front();
    lock.unlock();
    callback();
    lock.lock();
    --unfinished_callbacks_;
    callback_is_stuck_ = false;
    changed_.notify_all();
    // Destroy it only now. It may own the std::stop_callback in which another thread waits for it.
    lock.unlock();
    callback = nullptr;
    lock.lock();
  }
}

void Model::enqueue(Manager& manager, std::function<void()> callback) {
  manager.callbacks.push_back(std::move(callback));
  ++unfinished_callbacks_;
  changed_.notify_all();
}

// Lets the test see the effects of callbacks as soon as its call returns.
void Model::await_callbacks(Lock& lock) {
  const auto over = [this] { return unfinished_callbacks_ == 0 || callback_is_stuck_; };
  if (!in_callback() && !changed_.wait_for(lock, kIdleLimit, over)) callback_is_stuck_ = true;
}

void Model::tell_holder(const Held& lease, Lock& lock) {
  lock.unlock();
  ++callbacks_running;
  lease.on_lost(lease.loss);
  --callbacks_running;
  lock.lock();
}

// ---- waiting

void Model::ignore_other_threads() {
  const Lock lock = enter();
  ignores_other_threads_ = true;
}

bool Model::is_alone(const Held& call) const {
  // Checked first, so that a thousand blocked threads do not all keep reading /proc.
  const auto blocks_another = [&](const HeldPtr& other) { return other.get() != &call && !other->done; };
  return ignores_other_threads_ || (std::ranges::none_of(waiters_, blocks_another) && is_only_thread());
}

// Blocks until `over` is true. `call` is this thread's blocking call, or null on a callback thread.
//
// Another thread may be about to free the lock. So unless this thread is alone, it moves the clock only by as
// much as the test has been idle in real time. No wait then ends earlier than it would with real nodes.
void Model::wait(Lock& lock, const std::function<bool()>& over, Held* call) {
  std::optional<std::uint64_t> seen_uses;
  Micros idle_since{0};  // by the simulated clock
  Micros idle{0};        // in real time
  while (!over()) {
    if (call != nullptr && is_alone(*call)) {
      skip_wait(*call, lock);
      continue;
    }
    changed_.wait(lock, [&] { return over() || !waiters_.empty(); });
    if (changed_.wait_for(lock, kTick, over)) return;
    idle += kTick;
    if (std::exchange(seen_uses, uses_) != uses_) {
      idle_since = now_;
      idle = Micros{0};
    }
    if (idle < kIdleLimit) continue;
    report_waiters();
    const auto next = next_change();
    if (!waiters_.empty() && next && *next <= idle_since + idle) move_to(*next, lock);
  }
}

// Moves the clock to the next time at which the call could end.
void Model::skip_wait(Held& call, Lock& lock) {
  await_callbacks(lock);  // one of them may free the lock
  if (call.answered) return;
  if (const auto next = next_change(); next && *next - now_ <= kMaxSkip) return move_to(*next, lock);
  const std::string why = cut_off_ ? "the nodes are cut off" : "the lock is held";
  print_about(call, "would wait for ever",
              "It fails, since " + why + " and no other thread can change that.");
  answer(call, Error{ErrorCode::cancelled, "the simulated wait could never end, since " + why, {}, {}});
  serve();
  await_callbacks(lock);
}

void Model::report_waiters() {
  for (const HeldPtr& call : waiters_) {
    if (std::exchange(call->reported, true)) continue;
    print_about(*call, "is waiting in real time",
                call->done ? "Free the lock, or call World::advance()."
                           : "Free the lock, or call World::advance() or World::ignore_other_threads().");
  }
}

}  // namespace redlock::testing::detail
