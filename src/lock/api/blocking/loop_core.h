// The core of a LockManager with real nodes, and how a thread gets a command executed: it runs the loop
// itself if that is free, and otherwise queues the command. The loop thread is the library's own and talks to
// the nodes.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <stop_token>
#include <thread>

#include "lock/api/blocking/command.h"
#include "lock/api/blocking/loop_turns.h"
#include "lock/api/blocking/manager_core.h"
#include "lock/api/blocking/wakeups.h"
#include "lock/os/process.h"
#include "lock/os/system.h"
#include "lock/os/thread.h"

namespace redlock::detail {

class LoopCore final : public ManagerCore {
 public:
  // Checks the options and starts the loop thread.
  static expected<std::shared_ptr<LoopCore>, Error> start(ClientOptions options);
  explicit LoopCore(ClientOptions options);

  [[nodiscard]] bool in_own_process() const override;
  [[nodiscard]] bool on_loop_thread() const override { return std::this_thread::get_id() == loop_thread_id_; }
  [[nodiscard]] core::Millis valid_for(const LeaseState& lease) const override;
  std::optional<Error> ask(ThreadCall& call, const std::stop_token& stop) override;
  bool post(Command& command) noexcept override;
  bool submit(std::unique_ptr<QueuedAcquire> call) override;
  bool submit_release(const std::shared_ptr<ThreadCall>& call) override { return push(call->command); }
  void shut_down() override;

 private:
  friend class LoopSide;
  friend struct QueuedAcquire;

  // Like post(), but never runs the loop on the calling thread.
  bool push(Command& command) noexcept;
  // Cancels the acquire that would get this lease. Call it after that was pushed, since the loop keeps the
  // order.
  void cancel(const std::shared_ptr<LeaseState>& lease) noexcept;
  void withdraw(client::CallId call) noexcept;
  // Returns true if this thread has taken the loop and executed the command. Signals are then blocked by
  // `signals`, which the caller must keep until the loop is given back.
  [[nodiscard]] bool start_here(Command& command, std::optional<os::SignalsBlocked>& signals) noexcept;

  const os::ProcessId process_;
  CommandStack commands_;
  // The non-blocking acquisitions, except for the excess. Callers read the loop's count only if their copy of
  // it leaves no room, since that costs a cache miss.
  std::atomic<std::size_t> submitted_ = 0;
  std::atomic<std::size_t> known_answered_ = 0;
  alignas(64) std::atomic<std::size_t> answered_ = 0;
  os::LoopSignal has_commands_;  // wakes the loop
  Wakeups wakeups_;
  LoopTurns turns_{commands_};
  LoopSide* side_ = nullptr;  // only for the thread that runs the loop
  Command shut_down_{Command::Kind::shut_down};
  std::thread thread_;
  std::thread::id loop_thread_id_;  // kept here, since thread_ has no id after join()
};

}  // namespace redlock::detail
