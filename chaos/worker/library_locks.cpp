// Lets the threads of chaos_worker use LockManager.
#include <atomic>
#include <cstdio>
#include <mutex>
#include <utility>

#include "locks.h"
#include "redlock/lock_manager.h"

namespace redlock::chaos {
namespace {

class LibraryHeld final : public Held {
 public:
  explicit LibraryHeld(Lease lease) : lease_(std::move(lease)) {}

  [[nodiscard]] Token whole_token() const override { return lease_.token(); }
  [[nodiscard]] std::optional<std::uint64_t> fence() const override { return lease_.fencing_token(); }

  // Reads the clock before valid_for(). So the computed end of the lease may be too early, but never too
  // late.
  [[nodiscard]] std::optional<Us> until() const override {
    const Us now = monotonic_us();
    const auto left = std::chrono::microseconds(lease_.valid_for()).count();
    return left > 0 ? std::optional(now + left) : std::nullopt;
  }

  void watch(std::function<void()> lost) override { on_loss_.emplace(lease_.lost(), std::move(lost)); }
  std::optional<Detached> detach() override { return lease_.detach(); }
  bool extend() override { return lease_.extend().has_value(); }
  std::string release() override { return std::string(to_string(lease_.release())); }

 private:
  Lease lease_;
  std::optional<std::stop_callback<std::function<void()>>> on_loss_;
};

class LibraryLocks final : public Locks {
 public:
  LibraryLocks(LockManager manager, ClientOptions options)
      : manager_(std::move(manager)), options_(std::move(options)) {}

  expected<std::unique_ptr<Held>, std::string> acquire(const Wanted& wanted) override {
    AcquireOptions options;
    options.ttl = wanted.ttl;
    options.wait = wanted.wait;
    options.watchdog = wanted.watchdog;
    options.fencing = wanted.fencing;
    options.stop = wanted.stop;
    auto lease = wanted.former                       ? manager_.adopt(*wanted.former, options)
                 : wanted.sharing == Sharing::reader ? manager_.acquire_shared(wanted.name, options)
                 : wanted.sharing == Sharing::permit ? manager_.acquire_permit(wanted.name, kPermits, options)
                                                     : manager_.acquire(wanted.name, options);
    if (!lease) {
      tell(lease.error());
      return unexpected<std::string>(std::string(to_string(lease.error().code)));
    }
    return std::make_unique<LibraryHeld>(std::move(*lease));
  }
  Locks& rival() override {
    std::call_once(has_rival_, [this] { rival_ = library_locks(options_).value(); });
    return *rival_;
  }
  [[nodiscard]] std::string client() const override { return "redlock"; }
  [[nodiscard]] bool has_watchdog() const override { return true; }
  [[nodiscard]] bool can_extend() const override { return true; }
  [[nodiscard]] bool can_fence() const override { return true; }

 private:
  // Prints the first three errors that show a mistake in the setup, such as an invalid option. The faults of
  // the test cause thousands of other errors, which are not printed.
  void tell(const Error& error) {
    const bool to_be_expected = error.code != ErrorCode::invalid && error.code != ErrorCode::denied &&
                                error.code != ErrorCode::wrong_thread;
    if (to_be_expected || told_.fetch_add(1) >= 3) return;
    std::fprintf(stderr, "chaos_worker: %s\n", error.message().c_str());
  }

  LockManager manager_;
  ClientOptions options_;
  std::once_flag has_rival_;
  std::unique_ptr<Locks> rival_;
  std::atomic<int> told_ = 0;
};

}  // namespace

expected<std::unique_ptr<Locks>, std::string> library_locks(ClientOptions options) {
  auto manager = LockManager::create(options);
  if (!manager) return unexpected<std::string>(manager.error().message());
  return std::make_unique<LibraryLocks>(std::move(*manager), std::move(options));
}

}  // namespace redlock::chaos
