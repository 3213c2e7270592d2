// Waits for locks. If a lock is granted and a signal arrives at the same time, the signal wins, and the lock is
// released.
#include "cli/take/waiting.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <memory>
#include <mutex>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include "cli/display/holder.h"
#include "cli/display/lock_table.h"
#include "cli/output/progress.h"
#include "cli/system/hidden_command.h"
#include "redlock/admin.h"
#include "redlock/duration.h"
#include "redlock/guard_admin.h"

namespace redlock::cli {

namespace {

// A text that one thread writes and another one reads.
class SharedText {
 public:
  void set(std::string text) {
    const std::lock_guard lock(mutex_);
    text_ = std::move(text);
  }
  std::string get() {
    const std::lock_guard lock(mutex_);
    return text_;
  }

 private:
  std::mutex mutex_;
  std::string text_;
};

// Returns who holds one of the locks.
std::string holder_of(const admin::Inspection& lock, bool alone) {
  const std::string name = alone ? "it" : "'" + lock.name + "'";
  if (lock.info)
    return fmt::format("{} is held by {}, which acquired it {} ago", name, holder_text(*lock.info),
                       time_text(age(*lock.info)));
  return fmt::format("{} is held for another {}, or longer if its holder extends it", name,
                     format_duration(std::chrono::ceil<std::chrono::seconds>(*lock.time_left)));
}

// Asks the nodes why the lock is not granted yet. This takes seconds if some of them are silent. With
// `advice`, the text also says which command tells more.
std::string reason_to_wait(ClientOptions client, const std::vector<LockName>& locks, bool advice) {
  client.log = nullptr;  // the manager already logs the errors of these nodes
  const auto status = admin::status(client, {.count_locks = false});
  if (status && !status->ready && status->ready_in)
    return fmt::format("the nodes will be ready in {}",
                       format_duration(std::chrono::ceil<std::chrono::seconds>(*status->ready_in)));
  if (status && !status->ready) return "the nodes are not ready; see 'redlock status'";
  std::string names;
  for (const LockName& lock : locks) names += " " + lock.str();
  const std::string who = fmt::format("'redlock inspect{}' shows who", names);
  const auto seen = admin::inspect(client, locks);
  if (!seen) return who + " holds it, and for how long";
  const auto held =
      std::find_if(seen->begin(), seen->end(), [](const admin::Inspection& lock) { return lock.time_left; });
  if (held == seen->end()) return who + " holds it, and for how long";
  const std::string reason = holder_of(*held, locks.size() == 1);
  return advice && !held->info ? reason + "; " + who + " holds it" : reason;
}

}  // namespace

std::optional<int> end_requested(Signals& signals) {
  while (const auto signal = signals.next()) {
    if (meaning(*signal) == SignalMeaning::stop) signals.stop(*signal, false);
    if (meaning(*signal) != SignalMeaning::end) continue;
    signals.end_by(*signal);
    end_hidden_commands();
    return signal;
  }
  return std::nullopt;
}

int run_until_signal(Signals& signals, const std::function<void(const std::stop_token&)>& work,
                     const std::function<void()>& meanwhile) {
  const Descriptor done(::eventfd(0, EFD_CLOEXEC));
  if (!done.valid()) throw std::system_error(errno, std::generic_category(), "eventfd");
  std::jthread worker([&](const std::stop_token& stop) {
    work(stop);
    ::eventfd_write(done.number(), 1);
  });
  int signal = 0;
  pollfd events[] = {{done.number(), POLLIN, 0}, {signals.descriptor(), POLLIN, 0}};
  while (events[0].revents == 0) {
    ::poll(events, 2, meanwhile ? 200 : -1);
    if (const auto ended = end_requested(signals)) {
      signal = *ended;
      worker.request_stop();
    }
    if (meanwhile) meanwhile();
  }
  return signal;
}

Waited wait_for_lock(const ClientOptions& client, LockManager& manager, const AcquireArguments& arguments,
                     Signals& signals, const Output& output) {
  const Descriptor done(::eventfd(0, EFD_CLOEXEC));
  if (!done.valid()) throw std::system_error(errno, std::generic_category(), "eventfd");
  Waited waited;
  std::stop_source stop;
  AcquireOptions options = arguments.options;
  options.stop = stop.get_token();
  if (arguments.try_once) options.wait = std::chrono::milliseconds{0};
  std::vector<std::string> names;
  for (const LockName& name : arguments.names) names.push_back(name.str());
  const std::string title = arguments.title();
  {
    std::jthread worker([&] {
      if (!arguments.shared && !arguments.permits) {
        waited.result = manager.acquire_all(names, options);
      } else {
        auto share = arguments.shared ? manager.acquire_shared(names.front(), options)
                                      : manager.acquire_permit(names.front(), *arguments.permits, options);
        if (share) {
          waited.result = MultiLease(std::move(*share));
        } else {
          waited.result = unexpected<Error>(std::move(share.error()));
        }
      }
      ::eventfd_write(done.number(), 1);
    });
    Progress progress(output);
    using Clock = std::chrono::steady_clock;
    const auto start = Clock::now();
    pollfd events[] = {{done.number(), POLLIN, 0}, {signals.descriptor(), POLLIN, 0}};
    // When to find out next why the call waits, in seconds since its start. On a terminal, the result is shown
    // behind the progress. Elsewhere it gets a line of its own, after 10 s and then each minute.
    std::int64_t next_look = progress.seen() ? 2 : 10;
    const auto reason = std::make_shared<SharedText>();
    while (waited.signal == 0) {
      ::poll(events, 2, 1000);
      if (const auto signal = end_requested(signals)) waited.signal = *signal;
      if ((events[0].revents & POLLIN) != 0) break;
      const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(Clock::now() - start).count();
      if (seconds >= 1)
        progress.show(fmt::format("waiting for '{}' ({} s; ^C to cancel){}", title, seconds, reason->get()));
      if (output.json || seconds < next_look) continue;
      next_look = seconds + (progress.seen() ? 15 : 60);
      // The thread may outlive this call, so it gets copies of the arguments.
      const auto ask = [client, locks = arguments.names, title, &output, seconds, reason,
                        shown = progress.seen()](const std::stop_token& over) {
        const std::string why = reason_to_wait(client, locks, !shown);
        if (shown) return reason->set("; " + why);
        if (over.stop_requested()) return;
        output.note(fmt::format("waiting for '{}' ({} s so far); {}", title, seconds, why));
      };
      try {
        waited.asks = std::jthread(ask);
      } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch): the wait goes on without a reason
      }
    }
    if (waited.signal != 0) stop.request_stop();
    waited.asks.request_stop();
  }
  if (waited.signal != 0 && *waited.result) (*waited.result)->release_now();
  return waited;
}

Failure interrupted(int signal, std::string_view name) {
  return {
      kSignalBase + signal,
      std::string(to_string(ErrorCode::cancelled)),
      fmt::format("interrupted by {} while waiting for '{}'; no locks are held", signal_name(signal), name),
      {}};
}

}  // namespace redlock::cli
