// Starts and ends the loop thread, which talks to the nodes. All signals are blocked in that thread, so that
// the program's signal handlers run on the program's own threads.
#include "lock/api/blocking/loop_core.h"

#include <cerrno>
#include <functional>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>

#include "lock/api/blocking/loop_side.h"
#include "lock/api/blocking/observer_thread.h"
#include "lock/config/default_ttl.h"
#include "lock/core/base/failure.h"
#include "lock/net/engine.h"
#include "lock/os/clocks.h"
#include "lock/os/process.h"
#include "lock/os/system.h"

namespace redlock::detail {
namespace {

Error cannot_start(const char* what, const char* why) {
  return core::error(ErrorCode::overloaded, std::string(what) + ": " + why);
}

// Returns a function that calls `log` on the loop thread, whichever thread runs the loop.
std::function<void(LogLevel, std::string_view)> on_loop_thread(
    const std::function<void(LogLevel, std::string_view)>& log, LoopTurns& turns, Wakeups& wakeups) {
  if (!log) return {};
  return [log = std::make_shared<const std::function<void(LogLevel, std::string_view)>>(log), &turns,
          &wakeups](LogLevel level, std::string_view line) {
    if (turns.on_own_thread()) {
      wakeups.wake();  // a waiting thread may have locked what `log` needs
      return (*log)(level, line);
    }
    turns.run_on_own_thread([log, level, line = std::string(line)] {
      try {
        (*log)(level, line);
      } catch (...) {  // NOLINT(bugprone-empty-catch): it would end the process, and with it all locks
      }
    });
  };
}

// Creates the loop and the client. Their events reach the user's observer on a thread of its own.
expected<std::unique_ptr<net::Engine>, Error> make_engine(ClientOptions options, LoopTurns& turns,
                                                          Wakeups& wakeups) {
  options.log = on_loop_thread(options.log, turns, wakeups);
  if (!options.observer) return net::Engine::create(options);
  try {
    const os::SignalsBlocked blocked;
    options.observer = on_own_thread(std::move(options.observer));
  } catch (const std::system_error&) {
    return unexpected<Error>(cannot_start("cannot start the observer thread", os::kThreadLimit));
  }
  return net::Engine::create(options);
}

}  // namespace

LoopCore::LoopCore(ClientOptions options)
    : ManagerCore(options::with_default_ttl(std::move(options))), process_(os::process_id()) {}

expected<std::shared_ptr<LoopCore>, Error> LoopCore::start(ClientOptions options) {
  auto core = std::make_shared<LoopCore>(std::move(options));
  auto engine = make_engine(core->options(), core->turns_, core->wakeups_);
  if (!engine) return unexpected<Error>(std::move(engine.error()));
  auto side = std::make_unique<LoopSide>(std::move(*engine), *core);
  core->side_ = side.get();
  if (const int status = side->watch_commands(); status != 0)
    return unexpected<Error>(cannot_start("cannot create an eventfd", uv_strerror(status)));
  try {
    const os::SignalsBlocked blocked;
    // The loop thread keeps a reference to the core, because the manager may be destroyed on this thread. The
    // core must then exist until the loop has ended.
    core->thread_ = std::thread([core, side = std::move(side)]() mutable noexcept {
      os::name_thread("redlock");
      side->run();
      side.reset();
    });
  } catch (const std::system_error&) {
    return unexpected<Error>(cannot_start("cannot start the event loop thread", os::kThreadLimit));
  }
  core->loop_thread_id_ = core->thread_.get_id();
  return core;
}

bool LoopCore::in_own_process() const {
  return os::process_id() == process_;
}

// A child after fork does not hold its parent's locks.
core::Millis LoopCore::valid_for(const LeaseState& lease) const {
  return in_own_process() ? lease.valid_for() : core::Millis{0};
}

std::optional<Error> LoopCore::ask(ThreadCall& call, const std::stop_token& stop) {
  if (!in_own_process()) return closed_error();
  if (on_loop_thread()) return wrong_thread_error();
  const os::NotCancelled here;
  // An extension is always left to the loop thread. If it finds that the lease is lost, the holder's
  // callbacks must run before the lock is freed. This thread could not wait for them, since it may have
  // locked what they need.
  std::optional<os::SignalsBlocked> signals;
  const bool runs_loop = call.command.kind != Command::Kind::extend && start_here(call.command, signals);
  if (!runs_loop && !push(call.command)) return closed_error();
  const auto on_cancel = [this, &call] { cancel(call.command.lease); };
  std::optional<std::stop_callback<decltype(on_cancel)>> on_stop;
  if (stop.stop_possible()) on_stop.emplace(stop, on_cancel);
  const bool answered = runs_loop && side_->answer_here();
  signals.reset();
  if (!answered) wakeups_.wait(call.answered);
  return std::nullopt;
}

bool LoopCore::post(Command& command) noexcept {
  const os::NotCancelled here;
  const int error = errno;  // a destructor must not change it
  std::optional<os::SignalsBlocked> signals;
  const bool sends = start_here(command, signals);
  if (sends) side_->send_here();
  signals.reset();
  const bool posted = sends || push(command);
  errno = error;
  return posted;
}

// A thread of the program blocks signals while it runs the loop. A handler could deadlock there: it may call
// exit(), which waits for the loop, or allocate memory while the loop does. The handlers for crashes and
// profilers do neither.
bool LoopCore::start_here(Command& command, std::optional<os::SignalsBlocked>& signals) noexcept {
  if (!turns_.is_free() || on_loop_thread() || !os::has_stack_for_loop()) return false;
  signals.emplace(os::kSynchronousSignals);
  if (turns_.try_take() && side_->start_here(command)) return true;
  signals.reset();
  return false;
}

bool LoopCore::push(Command& command) noexcept {
  if (command.kind == Command::Kind::acquire) command.call->request->called_at = os::read_clocks();
  const auto pushed = commands_.push(command);
  if (pushed == CommandStack::Pushed::refused) return false;
  // Only the first command wakes the loop. It then takes all of them, including those that other threads have
  // added meanwhile.
  if (pushed == CommandStack::Pushed::first) has_commands_.signal();
  turns_.recall_if_idle();
  return true;
}

// If the loop is behind, the calls that wait for it must not each be started once it has room again.
bool LoopCore::submit(std::unique_ptr<QueuedAcquire> call) {
  const std::size_t earlier = submitted_++;
  const auto is_excess = [&](std::size_t answered) {
    return answered <= earlier && earlier - answered >= options().max_pending_calls;
  };
  call->is_excess = is_excess(known_answered_) && is_excess(known_answered_ = answered_.load());
  if (call->is_excess) --submitted_;
  call->called_at = os::read_clocks();
  if (!push(*call)) return false;
  std::ignore = call.release();  // the loop owns it
  return true;
}

void LoopCore::withdraw(client::CallId call) noexcept {
  std::unique_ptr<Withdrawal> command(new Withdrawal{{Command::Kind::withdraw}, call});
  if (push(*command)) std::ignore = command.release();
}

// The command is a part of the lease, because the loop may execute it after the acquire has returned.
void LoopCore::cancel(const std::shared_ptr<LeaseState>& lease) noexcept {
  lease->cancel.lease = lease;
  if (!push(lease->cancel)) lease->cancel.lease.reset();
}

void LoopCore::shut_down() {
  if (!in_own_process()) return;
  push(shut_down_);
  if (on_loop_thread()) {
    thread_.detach();
  } else {
    thread_.join();
  }
}

}  // namespace redlock::detail
