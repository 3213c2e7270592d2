// Lets the threads of chaos_worker use AsyncClient. The client runs on a loop in its own thread, and the
// other threads post their calls to that loop.
#include <functional>
#include <future>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "locks.h"
#include "redlock/async_client.h"

namespace redlock::chaos {
namespace {

class Loop {
 public:
  Loop() {
    uv_loop_init(&loop_);
    uv_async_init(&loop_, &wake_, [](uv_async_t* wake) { static_cast<Loop*>(wake->data)->work(); });
    wake_.data = this;
  }
  // Starts the loop's thread. Tasks that were posted earlier run first.
  void start() {
    thread_ = std::thread([this] { uv_run(&loop_, UV_RUN_DEFAULT); });
  }
  // Destroy the Loop only when nobody calls post() any more. All other handles on the loop must be closed by
  // then, or about to close. Otherwise the destructor waits for them forever.
  ~Loop() {
    post([this] { uv_close(reinterpret_cast<uv_handle_t*>(&wake_), nullptr); });
    thread_.join();
    uv_loop_close(&loop_);
  }
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;

  uv_loop_t* get() { return &loop_; }

  // Runs the task on the loop, and destroys it there.
  void post(std::function<void()> task) {
    const std::lock_guard lock(mutex_);
    tasks_.push_back(std::move(task));
    uv_async_send(&wake_);
  }

  // Runs `begin` on the loop, and waits for the result. `begin` gets a function as its argument, and calls it
  // with the result, at once or later.
  template <class T, class Begin>
  T ask(Begin begin) {
    const auto promise = std::make_shared<std::promise<T>>();
    auto answer = promise->get_future();
    post([promise, begin = std::move(begin)]() mutable {
      begin([promise](T value) { promise->set_value(std::move(value)); });
    });
    return answer.get();
  }

 private:
  void work() {
    std::vector<std::function<void()>> tasks;
    {
      const std::lock_guard lock(mutex_);
      tasks.swap(tasks_);
    }
    for (const auto& task : tasks) task();
  }

  uv_loop_t loop_{};
  uv_async_t wake_{};
  std::mutex mutex_;
  std::vector<std::function<void()>> tasks_;
  std::thread thread_;
};

// The state of a lease. Only the loop's thread may use it.
struct OnLoop {
  AsyncLease lease;
  std::optional<std::stop_callback<std::function<void()>>> on_loss;
};

class AsyncHeld final : public Held {
 public:
  AsyncHeld(Loop& loop, std::shared_ptr<OnLoop> state)
      : loop_(loop), state_(std::move(state)), fence_(state_->lease.fencing_token()) {}
  ~AsyncHeld() override {
    loop_.post([state = std::move(state_)] {
      state->on_loss.reset();
      state->lease = {};
    });
  }

  [[nodiscard]] Token whole_token() const override {
    return loop_.ask<Token>([state = state_](const auto& answer) { answer(state->lease.token()); });
  }
  [[nodiscard]] std::optional<std::uint64_t> fence() const override { return fence_; }

  // Reads the clock before valid_for(). So the computed end of the lease may be too early, but never too
  // late.
  [[nodiscard]] std::optional<Us> until() const override {
    return loop_.ask<std::optional<Us>>([state = state_](const auto& answer) {
      const Us now = monotonic_us();
      const auto left = std::chrono::microseconds(state->lease.valid_for()).count();
      answer(left > 0 ? std::optional(now + left) : std::nullopt);
    });
  }
  void watch(std::function<void()> lost) override {
    loop_.post(
        [state = state_, lost = std::move(lost)] { state->on_loss.emplace(state->lease.lost(), lost); });
  }
  bool extend() override {
    return loop_.ask<bool>([state = state_](const auto& answer) {
      const auto begun = state->lease.extend(
          std::nullopt, [answer](const expected<milliseconds, Error>& left) { answer(left.has_value()); });
      if (!begun) answer(false);
    });
  }
  std::string release() override {
    return loop_.ask<std::string>([state = state_](const auto& answer) {
      const auto begun =
          state->lease.release([answer](Released result) { answer(std::string(to_string(result))); });
      if (!begun) answer("unknown");
    });
  }

 private:
  Loop& loop_;
  std::shared_ptr<OnLoop> state_;
  std::optional<std::uint64_t> fence_;
};

class AsyncLocks final : public Locks {
 public:
  // Creates the client. Returns an error of one line, or nothing.
  std::optional<std::string> begin(ClientOptions options) {
    auto client = AsyncClient::create(loop_.get(), std::move(options));
    if (client) client_.emplace(std::move(*client));
    loop_.start();
    return client ? std::nullopt : std::optional(client.error().message());
  }
  ~AsyncLocks() override {
    loop_.post([this] { client_.reset(); });
  }

  expected<std::unique_ptr<Held>, std::string> acquire(const Wanted& wanted) override {
    // options.stop may fire only on the loop's thread, but wanted.stop fires on any thread. So post the
    // request to stop to the loop.
    const auto cancel = std::make_shared<std::stop_source>();
    const std::stop_callback hand_over(wanted.stop,
                                       [&] { loop_.post([cancel] { cancel->request_stop(); }); });
    AcquireOptions options;
    options.ttl = wanted.ttl;
    options.wait = wanted.wait;
    options.watchdog = wanted.watchdog;
    options.fencing = wanted.fencing;
    options.stop = cancel->get_token();
    using Answer = expected<std::shared_ptr<OnLoop>, std::string>;
    auto answer = loop_.ask<Answer>([this, wanted, options](const auto& give) {
      const auto failed = [give](const Error& error) {
        give(unexpected<std::string>(std::string(to_string(error.code))));
      };
      const auto done = [give, failed](expected<AsyncLease, Error> lease) {
        if (!lease) return failed(lease.error());
        auto state = std::make_shared<OnLoop>();
        state->lease = std::move(*lease);
        give(std::move(state));
      };
      if (const auto begun = start(wanted, options, done); !begun) failed(begun.error());
    });
    if (!answer) return unexpected<std::string>(std::move(answer.error()));
    return std::make_unique<AsyncHeld>(loop_, std::move(*answer));
  }
  [[nodiscard]] std::string client() const override { return "redlock-async"; }
  [[nodiscard]] bool has_watchdog() const override { return true; }
  [[nodiscard]] bool can_extend() const override { return true; }
  [[nodiscard]] bool can_fence() const override { return true; }

 private:
  expected<AsyncCall, Error> start(const Wanted& wanted, const AcquireOptions& options,
                                   const AsyncClient::AcquireCallback& done) {
    if (wanted.former) {
      if (wanted.release_again) {
        const auto begun = client_->release(wanted.name, wanted.former->token, [](Released) {});
        if (!begun) return unexpected<Error>(begun.error());
      }
      return client_->adopt(*wanted.former, options, done);
    }
    if (wanted.sharing == Sharing::reader) return client_->acquire_shared(wanted.name, options, done);
    if (wanted.sharing == Sharing::permit)
      return client_->acquire_permit(wanted.name, kPermits, options, done);
    return client_->acquire(wanted.name, options, done);
  }

  std::optional<AsyncClient> client_;
  Loop loop_;  // declared last, so destroyed first: its last tasks still use client_
};

}  // namespace

expected<std::unique_ptr<Locks>, std::string> async_locks(ClientOptions options) {
  auto locks = std::make_unique<AsyncLocks>();
  if (auto fault = locks->begin(std::move(options))) return unexpected<std::string>(std::move(*fault));
  return locks;
}

}  // namespace redlock::chaos
