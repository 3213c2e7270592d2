// The warden is forked from a process with several threads, so it may only make system calls.
#include "cli/run/warden.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <new>

#include "cli/run/clock.h"
#include "cli/system/fork.h"
#include "lock/os/thread.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

// How often to check whether the process group has ended. No event reports that.
constexpr int kGroupPollMs = 5;
// How often to note the orphans that `run` has adopted, in case it is killed.
constexpr int kOrphanPollMs = 200;
// How many such checks to make after SIGKILL before giving up. The group may never become empty: dead
// processes stay in it until somebody reaps them.
constexpr int kLooksAfterKill = 1000;

// A time of 0 stops the timer.
void set_timer(const Descriptor& timer, milliseconds time, int flags) {
  itimerspec spec{};
  spec.it_value.tv_sec = time.count() / 1000;
  spec.it_value.tv_nsec = time.count() % 1000 * 1000000;
  ::timerfd_settime(timer.number(), flags, &spec, nullptr);
}

// Returns 0 if the timer is stopped or has fired.
milliseconds left_on(const Descriptor& timer) {
  itimerspec spec{};
  ::timerfd_gettime(timer.number(), &spec);
  return std::chrono::ceil<milliseconds>(std::chrono::seconds(spec.it_value.tv_sec) +
                                         std::chrono::nanoseconds(spec.it_value.tv_nsec));
}

milliseconds raw_time_until(milliseconds deadline) {
  return std::max(deadline - now(CLOCK_MONOTONIC_RAW), milliseconds(0));
}

bool is_due(const pollfd& timer, milliseconds raw_deadline) {
  return timer.revents != 0 || raw_time_until(raw_deadline) == milliseconds(0);
}

bool group_lives(pid_t group) {
  return ::kill(-group, 0) == 0 || errno != ESRCH;
}

}  // namespace

expected<std::unique_ptr<Warden>, int> Warden::start(pid_t group, const Setup& setup, int unwanted,
                                                     ProcessTree& tree) {
  std::unique_ptr<Warden> warden(new Warden);
  for (Descriptor* timer : {&warden->term_timer_, &warden->kill_timer_}) {
    *timer = Descriptor(::timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC));
    if (!timer->valid()) return unexpected<int>(errno);
  }
  void* const shared =
      ::mmap(nullptr, sizeof(RawDeadlines), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (shared == MAP_FAILED) return unexpected<int>(errno);
  static_assert(std::atomic<milliseconds>::is_always_lock_free);
  warden->raw_deadlines_ = new (shared) RawDeadlines;
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends) != 0)
    return unexpected<int>(errno);
  for (const int end : {0, 1}) warden->channel_[end] = Descriptor(ends[end]);
  if (::pipe2(ends, O_CLOEXEC) != 0) return unexpected<int>(errno);
  // When one end of the pipe is closed, the kernel sends SIGKILL to the owner of the other end. The order of
  // closing is unknown, so make the command's group the owner of both.
  for (const int end : {0, 1}) {
    warden->kill_on_close_[end] = Descriptor(ends[end]);
    ::fcntl(ends[end], F_SETOWN, -group);
    ::fcntl(ends[end], F_SETSIG, SIGKILL);
    ::fcntl(ends[end], F_SETFL, O_ASYNC);
  }
  tree.remember_children();
  const os::SignalsBlocked blocked;
  warden->pid_ = fork_at_once();
  if (warden->pid_ < 0) return unexpected<int>(errno);
  if (warden->pid_ == 0) {
    ::close(unwanted);
    ::close(setup.listener);
    warden->watch(group, setup, tree);
  }
  // Give the warden a process group of its own, since `timeout` and shells signal the whole group of `run`.
  ::setpgid(warden->pid_, warden->pid_);
  tree.ignore(warden->pid_);
  warden->channel_[1].close();
  return warden;
}

Warden::~Warden() {
  for (const Descriptor& end : kill_on_close_) ::fcntl(end.number(), F_SETFL, 0);
  if (raw_deadlines_ != nullptr) ::munmap(raw_deadlines_, sizeof(RawDeadlines));
  if (pid_ <= 0) return;
  ::kill(pid_, SIGKILL);
  while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

void Warden::set(std::optional<milliseconds> term_at, milliseconds kill_at) const {
  const milliseconds raw_now =
      now(CLOCK_MONOTONIC_RAW);  // read first, so that a pause makes no deadline late
  const milliseconds offset = raw_now - now(CLOCK_BOOTTIME);
  raw_deadlines_->kill = kill_at + offset;
  raw_deadlines_->term = term_at ? *term_at + offset : milliseconds::max();
  set_timer(kill_timer_, std::max(kill_at, milliseconds(1)), TFD_TIMER_ABSTIME);
  set_timer(term_timer_, term_at ? std::max(*term_at, milliseconds(1)) : milliseconds(0), TFD_TIMER_ABSTIME);
}

Warden::Sent Warden::sent() {
  for (char signal = 0; ::read(channel_[0].number(), &signal, 1) == 1;)
    (signal == SIGKILL ? sent_.kill : sent_.term) = true;
  return sent_;
}

// ---- in the warden

void Warden::close_other_descriptors(bool keeps_connections) const {
  const std::array own{term_timer_.number(), kill_timer_.number(), channel_[1].number(),
                       kill_on_close_[0].number(), kill_on_close_[1].number()};
  ::close(channel_[0].number());
  const int last = keeps_connections ? STDERR_FILENO : *std::max_element(own.begin(), own.end());
  for (int number = 0; number <= last; ++number)
    if (std::find(own.begin(), own.end(), number) == own.end()) ::close(number);
#ifdef SYS_close_range
  if (!keeps_connections) ::syscall(SYS_close_range, last + 1, ~0U, 0);
#endif
}

void Warden::watch(pid_t group, const Setup& setup, ProcessTree& tree) {
  tree.ignore(::getpid());
  ::prctl(PR_SET_NAME, "lease-warden");  // so that `killall redlock` does not hit it
  close_other_descriptors(setup.keeps_connections);
  std::array<pollfd, 3> events{{{term_timer_.number(), POLLIN, 0},
                                {kill_timer_.number(), POLLIN, 0},
                                {channel_[1].number(), POLLIN, 0}}};
  auto& [term, kill, line] = events;
  bool has_group = true;  // once it is gone, its id may go to another group
  // The tree is read first, since it falls apart as its processes exit.
  const auto signal_all = [&](int signal) {
    tree.signal(signal, group);
    if (has_group) ::kill(-group, signal);
  };
  // Each signal is sent once. `run` is told first, so that it knows why its command has ended.
  const auto send = [&, to_run = line.fd](pollfd& timer, char signal) {
    if (timer.fd < 0) return;
    timer.fd = -1;
    ::send(to_run, &signal, 1, MSG_NOSIGNAL);
    signal_all(signal);
    signal_all(SIGCONT);  // a stopped process handles SIGTERM only once it continues
  };
  for (int looks = 0; line.fd >= 0 || ((!tree.groups().empty() || has_group) && looks < kLooksAfterKill);) {
    milliseconds timeout{line.fd >= 0 ? kOrphanPollMs : kGroupPollMs};
    if (term.fd >= 0) timeout = std::min(timeout, raw_time_until(raw_deadlines_->term));
    if (kill.fd >= 0) timeout = std::min(timeout, raw_time_until(raw_deadlines_->kill));
    if (::poll(events.data(), events.size(), static_cast<int>(timeout.count())) < 0) continue;
    tree.remember_children();
    has_group = has_group && group_lives(group);
    if (kill.fd < 0) {
      tree.signal(SIGKILL, group);  // a process may have left its group just before the signal
      ++looks;
    }
    if (is_due(kill, raw_deadlines_->kill)) send(kill, SIGKILL);
    if (is_due(term, raw_deadlines_->term) && kill.fd >= 0) send(term, SIGTERM);
    if (kill.fd < 0) term.fd = -1;
    if (line.revents == 0) continue;
    line.fd = -1;
    if (left_on(term_timer_) > milliseconds(0)) send(term, SIGTERM);
    if (left_on(kill_timer_) > setup.grace) set_timer(kill_timer_, std::max(setup.grace, milliseconds(1)), 0);
  }
  ::_exit(0);
}

}  // namespace redlock::cli
