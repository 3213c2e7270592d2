// Supervises the command of `redlock run`. One loop waits for signals, for the loss of the lease and for a timer. It
// always checks the command before the lease, so that a command that ended in time is not reported as late.
#include "cli/run/supervisor.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <stop_token>
#include <system_error>
#include <utility>

#include "cli/system/exit_code.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

// How often to check whether the process group has ended after SIGKILL. No event reports that.
constexpr milliseconds kGroupPoll{5};
// A killed process may be stuck in the kernel for long. After this time, stop waiting for it.
constexpr milliseconds kPatienceAfterKill{5000};
// The time for which the machine was suspended is the difference of two clocks, which are not read at the
// same moment. A difference below this limit means nothing.
constexpr milliseconds kLeastSleep{1000};
// How often to check a process that cannot be ended.
constexpr milliseconds kSurvivorPoll{100};

milliseconds now(clockid_t clock = CLOCK_BOOTTIME) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return std::chrono::duration_cast<milliseconds>(std::chrono::seconds(time.tv_sec) +
                                                  std::chrono::nanoseconds(time.tv_nsec));
}

// Returns how long the machine was suspended since its start. Only CLOCK_BOOTTIME counts that time.
milliseconds slept() {
  return now() - now(CLOCK_MONOTONIC);
}

Descriptor opened(int number, const char* what) {
  if (number < 0) throw std::system_error(errno, std::generic_category(), what);
  return Descriptor(number);
}

}  // namespace

Supervisor::Supervisor(const MultiLease& lease, const Limits& limits, Child& child, Signals& signals,
                       Terminal& terminal, std::function<void(Obstacle)> keeps_lock)
    : lease_(lease),
      limits_(limits),
      plan_(limits_.plan),
      child_(child),
      signals_(signals),
      terminal_(terminal),
      keeps_lock_(std::move(keeps_lock)),
      timer_(opened(::timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK), "timerfd")),
      lost_(opened(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), "eventfd")),
      eager_(Terminal::wanted_at_once()) {}

Supervisor::Outcome Supervisor::run() {
  const auto announce = [fd = lost_.number()] { ::eventfd_write(fd, 1); };
  const std::stop_callback on_lost(lease_.lost(), announce);
  if (eager_) terminal_.hand_to(child_.group());
  if (limits_.max_hold) hold_until_ = now() + *limits_.max_hold;
  slept_ = slept();
  // This process may be stopped at any moment. From here on, the warden ends the command in time even then.
  tell_warden();
  if (plan_.due(left()) != EndPlan::Due::kill) child_.start();
  for (check(); !finished(); check()) {
    wait();
    while (const auto signal = signals_.next()) handle(*signal);
  }
  child_.dismiss_warden();
  const bool had_terminal = had_terminal_ || terminal_.handed_over();
  terminal_.take_back();
  const int signal = outcome_.change.signal;
  if (signal != 0) terminal_.restore_settings();
  // A key such as ^C may have ended the command. Then this program must end by the same signal, so that a
  // shell ends its loop, too. If the signal came from kill(), this program returns an exit code.
  const bool typed = end_asked_ == signal ? signals_.typed(signal) : had_terminal;
  if (typed && (signal == SIGINT || signal == SIGQUIT)) outcome_.interrupt = signal;
  outcome_.lost = outcome_.lost || outcome_.told || outcome_.killed || outcome_.survived;
  if (const milliseconds lately = slept() - slept_; lately >= kLeastSleep) outcome_.slept = lately;
  return outcome_;
}

void Supervisor::check() {
  hear_warden();
  check_command();
  hear_warden();  // the warden may have ended the command just now
  check_lease();
  tell_warden();
}

void Supervisor::hear_warden() {
  if (child_.warden() == nullptr) return;
  const Warden::Sent sent = child_.warden()->sent();
  if (sent.term && !std::exchange(outcome_.told, true)) kill_at_ = now() + plan_.grace;
  if (sent.kill && !outcome_.killed && !command_over()) kill_group();
  outcome_.lost = outcome_.lost || sent.kill;
}

// Sets the warden's timers. Its SIGTERM is due a little later than ours, and is cancelled once we have sent ours. So
// the command gets only one.
void Supervisor::tell_warden() const {
  if (child_.warden() == nullptr) return;
  // Read the clock before left(). If this process is stopped in between, `end` is then too early, not too late.
  const Clock before = now();
  const Clock end = before + left();
  const Clock kill_at = end - plan_.kill_margin;
  if (outcome_.told) return child_.warden()->set(std::nullopt, std::min(kill_at, kill_at_));
  child_.warden()->set(end - plan_.term_at() + std::min(plan_.kill_margin, plan_.grace / 2), kill_at);
}

// Returns the time until the command must have ended.
milliseconds Supervisor::left() const {
  const milliseconds valid = lease_.lost().stop_requested() ? milliseconds(0) : lease_.valid_for();
  return std::clamp(hold_until_ - now(), milliseconds(0), valid);
}

bool Supervisor::lease_valid() const {
  return !lease_.lost().stop_requested() && lease_.valid_for() > milliseconds(0);
}

// Whether the command has ended, and with --background also all processes that it started. After SIGTERM, a shell
// ends at once, while the programs of its group may still tidy up.
bool Supervisor::command_over() const {
  if (!child_.ended() || (end_asked_ == SIGTERM && !child_.group_gone())) return false;
  return !limits_.background || !child_.left_processes();
}

// Whether the loop in run() can end. If the command cannot be ended, the loop goes on while the command lives
// and the lease is valid. The lease is extended meanwhile, so no other client gets the lock.
bool Supervisor::finished() {
  const bool told = outcome_.told || outcome_.killed;
  if (child_.ended() && child_.group_gone()) {
    // Only background processes outside the group may be left. Signals do not reach them, so do not wait for
    // them once the command was asked to end.
    if (told || command_over()) return true;
    if (end_asked_ == 0) return false;
    outcome_.change.exit_code = kSignalBase + end_asked_;
    return true;
  }
  const bool foreign = !child_.signal(0);
  const bool was_to_end =
      (child_.ended() && end_asked_ != 0 && foreign) || (outcome_.killed && now() >= give_up_at_);
  if (!told && !was_to_end) return command_over();
  if (!was_to_end) return false;
  outcome_.survived = !lease_valid();
  if (!outcome_.survived) keep_lock();
  return outcome_.survived;
}

void Supervisor::keep_lock() {
  outcome_.outlasted = true;
  if (keeps_lock_)
    std::exchange(keeps_lock_, nullptr)(child_.signal(0) ? Obstacle::stuck : Obstacle::another_user);
}

milliseconds Supervisor::next_check() const {
  if (outcome_.outlasted) return kSurvivorPoll;
  if (outcome_.killed) return kGroupPoll;
  // No event reports that the lease was extended. So wake up often enough to move the warden's timers forward.
  if (!outcome_.told) return std::min(left() - plan_.term_at(), left() / 8);
  const milliseconds kill_in = std::min(kill_at_ - now(), left() - plan_.kill_margin);
  return child_.ended() ? std::min(kill_in, kGroupPoll) : kill_in;
}

void Supervisor::wait() {
  const milliseconds time = std::max(next_check(), milliseconds(1));
  itimerspec spec{};
  spec.it_value.tv_sec = time.count() / 1000;
  spec.it_value.tv_nsec = time.count() % 1000 * 1000000;
  ::timerfd_settime(timer_.number(), 0, &spec, nullptr);
  pollfd events[] = {
      {signals_.descriptor(), POLLIN, 0}, {lost_.number(), POLLIN, 0}, {timer_.number(), POLLIN, 0}};
  ::poll(events, 3, -1);
  eventfd_t ignored = 0;
  ::eventfd_read(lost_.number(), &ignored);
}

void Supervisor::handle(int signal) {
  switch (meaning(signal)) {
    case SignalMeaning::child:
      return;  // check_command() follows in any case
    case SignalMeaning::proceed:
      return proceed();
    case SignalMeaning::end:
      end_asked_ = outcome_.asked_to_end = signal;
      if (!child_.signal(signal) && lease_valid()) keep_lock();
      return;
    case SignalMeaning::stop:
    case SignalMeaning::information:
      child_.signal(signal);  // if the command stops, this process stops too, see stopped()
      return;
  }
}

void Supervisor::check_command() {
  while (const auto change = child_.change()) {
    if (change->stopped) {
      command_stopped_ = true;
      stopped(change->signal);
    } else {
      outcome_.change = *change;
      outcome_.lost = left() == milliseconds(0);
      if (!limits_.background) continue;
      had_terminal_ = terminal_.handed_over();
      terminal_.take_back();  // ^C must reach this process, which still waits
    }
  }
  child_.reap_orphans();
}

void Supervisor::stopped(int signal) {
  if (outcome_.told) {
    child_.signal(SIGCONT);  // the command must end, so it may not stay stopped
    return;
  }
  const bool wants_terminal = signal == SIGTTIN || signal == SIGTTOU;
  eager_ = eager_ || wants_terminal;
  if (wants_terminal && !terminal_.handed_over() && terminal_.ours()) return proceed();
  // Somebody sent SIGSTOP to the command alone, and the command does not have the terminal. So no shell waits
  // until this process stops, too. Do not stop it: it must go on extending the lease.
  if (signal == SIGSTOP && !terminal_.handed_over()) return;
  const bool whole_group = terminal_.handed_over() || wants_terminal;  // a terminal stops whole groups
  terminal_.take_back();
  signals_.stop(signal, whole_group);
  proceed();
}

void Supervisor::proceed() {
  // The lease may have ended while this process was stopped. Then do not continue the command: check_lease()
  // ends it.
  if (command_over() || plan_.due(left()) != EndPlan::Due::nothing) return;
  if (eager_) terminal_.hand_to(child_.group());
  // This function is called again when this process reads its own SIGCONT. By then a second ^Z may have
  // stopped the command again, and that stop must last. So continue the command only once per stop.
  if (std::exchange(command_stopped_, false)) child_.signal(SIGCONT);
}

void Supervisor::check_lease() {
  if (outcome_.killed || (command_over() && !outcome_.told)) return;
  const EndPlan::Due due = plan_.due(left());
  if (due == EndPlan::Due::nothing && !outcome_.told) slept_ = slept();
  if (due == EndPlan::Due::kill || (outcome_.told && now() >= kill_at_)) return kill_group();
  // SIGTERM is final: the command is ending, even if an extension succeeds now.
  if (due == EndPlan::Due::nothing || outcome_.told) return;
  outcome_.told = true;
  kill_at_ = now() + plan_.grace;
  child_.signal(SIGTERM);
  child_.signal(SIGCONT);  // a stopped process handles SIGTERM only once it continues
}

void Supervisor::kill_group() {
  outcome_.killed = true;
  give_up_at_ = now() + kPatienceAfterKill;
  if (!child_.signal(SIGKILL)) give_up_at_ = now();
}

}  // namespace redlock::cli
