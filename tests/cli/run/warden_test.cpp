// What the warden sends, and when. The timers are hours away or already over, so no result depends on the
// speed of the machine.
#include "cli/run/warden.h"

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>

#include <array>
#include <atomic>
#include <csignal>
#include <cstddef>
#include <map>

#include "tests/cli/run/watched_command.h"

namespace {

std::map<int, int> timer_clocks;  // by descriptor
std::vector<pid_t> signalled;
bool groups_are_foreign = false;
bool group_vanishes_once = false;
bool interrupts_wait = false;

template <class T>
std::atomic<T>& shared_with_wardens() {
  return *new (::mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0))
      std::atomic<T>();
}
std::atomic<bool>& run_has_died = shared_with_wardens<bool>();
std::atomic<int>& hours_lost_to_ntp = shared_with_wardens<int>();

int fail_with(int error) {
  errno = error;
  return -1;
}

}  // namespace

// CLOCK_BOOTTIME equals CLOCK_MONOTONIC until a machine is suspended, and only privileged users can simulate
// that. So this replacement of libc's function records which clock a timer uses.
extern "C" int timerfd_create(int clock, int flags) noexcept {
  const int timer = static_cast<int>(::syscall(SYS_timerfd_create, clock, flags));
  timer_clocks[timer] = clock;
  return timer;
}

// A bug or a mutant must not signal every process of the user, or the group of the test runner.
extern "C" int kill(pid_t process, int signal) noexcept {
  if (process >= -1 && process <= 1) std::abort();
  signalled.push_back(process);
  if (signal == 0 && std::exchange(group_vanishes_once, false)) return fail_with(ESRCH);
  if (groups_are_foreign && process < 0) return fail_with(EPERM);
  return static_cast<int>(::syscall(SYS_kill, process, signal));
}

extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
  const int result = static_cast<int>(::syscall(SYS_clock_gettime, clock, time));
  if (clock == CLOCK_MONOTONIC_RAW) time->tv_sec += 3600L * hours_lost_to_ntp;
  return result;
}

extern "C" pid_t getppid() noexcept {
  return run_has_died ? 1 : static_cast<pid_t>(::syscall(SYS_getppid));
}

extern "C" pid_t waitpid(pid_t process, int* status, int options) {
  if (std::exchange(interrupts_wait, false)) return fail_with(EINTR);
  return ::wait4(process, status, options, nullptr);
}

namespace redlock::cli {
namespace {

const std::vector<int> kNoSignal, kTerminated{SIGTERM, SIGCONT}, kKilled{SIGKILL};

TEST(Warden, ItsTimersKeepRunningWhileTheMachineIsSuspended) {
  timer_clocks.clear();
  const WatchedCommand run({});
  EXPECT_EQ(timer_clocks,
            (std::map<int, int>{{run.timer(0), CLOCK_BOOTTIME}, {run.timer(1), CLOCK_BOOTTIME}}));
}

TEST(Warden, SetsItsTimersToTheMillisecond) {
  WatchedCommand run({});
  const auto term_at = std::chrono::floor<std::chrono::seconds>(run.now()) + 1h + 999ms;
  const std::array times{term_at, term_at + 1h - 500ms};
  run.warden->set(times[0], times[1]);
  for (const std::size_t timer : {0U, 1U}) {
    const auto before = run.now();
    const auto left = run.left_on(timer);
    EXPECT_LE(before + left, times.at(timer));
    EXPECT_GE(run.now() + left + 1ms, times.at(timer));
  }
  run.set(std::nullopt, 1h);
  EXPECT_EQ(run.left_on(0), 0ms);
  EXPECT_EQ(run.signals(), kNoSignal);
}

TEST(Warden, SendsEachSignalOnceWhenItIsDueAndReportsIt) {
  WatchedCommand run({.grace = 1h});
  run.set(1h, 2h);
  EXPECT_FALSE(run.warden->sent().term);
  run.set(0s, 2h);
  EXPECT_EQ(run.signals(), kTerminated);
  EXPECT_TRUE(run.warden->sent().term && !run.warden->sent().kill);
  EXPECT_GT(run.left_on(1), 1h) << "run lives, so it decides when SIGKILL is due";
  run.set(1h, 2h);
  run.hang_up();
  EXPECT_EQ(run.signals(), kNoSignal);
  run.set(std::nullopt, 0s);
  EXPECT_EQ(run.signals(), kKilled);
  EXPECT_TRUE(run.warden->sent().term && run.warden->sent().kill);
}

TEST(Warden, ItsSignalsAreOnTimeAlthoughNtpSlowsItsTimers) {
  WatchedCommand run({});
  run.set(1h, 2h);
  ++hours_lost_to_ntp;
  wait_until("SIGTERM is sent", [&] { return run.warden->sent().term; });
  run.rest();
  EXPECT_EQ(run.signals(), kTerminated);
  ++hours_lost_to_ntp;
  wait_until("SIGKILL is sent", [&] { return run.warden->sent().kill; });
  run.rest();
  EXPECT_EQ(run.signals(), kKilled);
}

TEST(Warden, ADeadlineBeforeTheBootIsDueAtOnce) {
  WatchedCommand run({});
  run.warden->set(0ms, run.now() + 1h);
  run.await(0);
  run.rest();
  EXPECT_EQ(run.signals(), kTerminated);
  run.warden->set(std::nullopt, 0ms);
  run.await(1);
  run.rest();
  EXPECT_EQ(run.signals(), kKilled);
}

TEST(Warden, SendsNoSigtermWithOrAfterSigkill) {
  WatchedCommand run({});
  ::kill(run.pid, SIGSTOP);
  wait_until("the warden is stopped", [&] { return status_of(run.pid).state == 'T'; });
  run.set(0s, 0s);
  ::kill(run.pid, SIGCONT);
  run.rest();
  EXPECT_EQ(run.signals(), kKilled);
  EXPECT_FALSE(run.warden->sent().term);
  EXPECT_FALSE(run.has_exited());
}

TEST(Warden, WhenRunDiesSigtermIsSentAtOnceAndSigkillAfterTheGraceOrWithTheLease) {
  for (const auto& [kill_in, expected] : {std::pair(3h + 0ms, 2h), {2h + 900ms, 2h}, {1h, 1h}}) {
    WatchedCommand run({.grace = 2h});
    run.set(30min, kill_in);
    const auto before = run.now();
    EXPECT_GT(run.left_on(1), kill_in - 1min);
    run.hang_up();
    EXPECT_EQ(run.signals(), kTerminated);
    EXPECT_LE(run.left_on(1), expected);
    EXPECT_GT(run.left_on(1), expected - (run.now() - before) - 1min);
    EXPECT_FALSE(run.has_exited());
    run.reap();
    wait_until("the warden exits", [&] { return run.has_exited(); });
    siginfo_t exit{};
    ::waitid(P_PID, static_cast<id_t>(run.pid), &exit, WEXITED | WNOWAIT);
    EXPECT_EQ(exit.si_status, 0);
  }
}

TEST(Warden, WhenRunDiesAfterItsOwnSigtermOnlySigkillFollows) {
  WatchedCommand run({.grace = 0s});
  run.set(std::nullopt, 1h);
  run.hang_up();
  wait_until("SIGKILL is sent", [&] { return run.warden->sent().kill; });
  EXPECT_FALSE(run.warden->sent().term);
}

TEST(Warden, KeepsTheConnectionsOfAGroupThatItMayNotSignal) {
  groups_are_foreign = true;
  const auto hide_in_proc = [](WatchedCommand& run) { run.tree.ignore(run.command); };
  WatchedCommand run({.grace = 1h, .keeps_connections = true}, -1, hide_in_proc);
  groups_are_foreign = false;  // only the warden keeps the old value
  run.set(1h, 2h);
  run.hang_up();
  EXPECT_EQ(run.signals(), kNoSignal);
  EXPECT_FALSE(run.has_exited());
}

TEST(Warden, NeverSignalsTheIdOfAGroupThatHasEnded) {
  group_vanishes_once = true;
  WatchedCommand run({});
  group_vanishes_once = false;
  run.set(0s, 1h);
  run.set(std::nullopt, 0s);
  EXPECT_EQ(run.signals(), kNoSignal);
}

TEST(Warden, KnowsTheChildrenOfARunThatDiesAtOnce) {
  WatchedCommand run({}, -1, [](WatchedCommand& run) {
    run.leave_orphan();
    run.signals();  // waits for its start
    run_has_died = true;
  });
  run.set(0s, 1h);
  run_has_died = false;
  EXPECT_EQ(run.signals(), kTerminated);
}

TEST(Warden, TerminatesAndOutlivesTheOrphansThatRunHadAdopted) {
  WatchedCommand run({.grace = 1h});
  run.set(1h, 2h);
  run.leave_orphan();
  for (int look = 0; look < 2; ++look)
    wait_until("the warden looks", [&, before = run.wakeups()] { return run.wakeups() != before; });
  run_has_died = true;
  run.hang_up();
  run_has_died = false;
  EXPECT_EQ(run.signals(), kTerminated);
  EXPECT_FALSE(run.has_exited());
}

TEST(Warden, KillsAGroupThatAppearsAfterSigkill) {
  WatchedCommand run({});
  run.set(std::nullopt, 0s);
  run.leave_orphan();
  wait_until("the orphan dies", [&] { return status_of(run.command).state == 'Z'; });
  EXPECT_EQ(run.signals(), kKilled);
}

TEST(Warden, SleepsUntilItIsDismissedWhileRunLives) {
  WatchedCommand run({});
  run.reap();
  run.set(0s, 1h);
  wait_until("the warden no longer wakes up", [&] {
    const std::string before = run.wakeups();
    std::this_thread::sleep_for(50ms);
    return run.wakeups() == before && status_of(run.pid).state == 'S';
  });
}

// A dead process stays in its group until it is reaped, and a stuck one may still use the lock.
TEST(Warden, OutlivesAKilledGroupThatNeverEmptiesByFiveSeconds) {
  WatchedCommand patient({.grace = 1h}), killed({.grace = 0s});
  for (WatchedCommand* run : {&patient, &killed}) run->set(1h, 2h);
  patient.hang_up();
  std::this_thread::sleep_for(200ms);
  const auto before = killed.now();
  killed.hang_up();
  wait_until(
      "the warden gives up", [&] { return killed.has_exited(); }, 60s);
  EXPECT_GE(killed.now() - before, 5s);
  EXPECT_FALSE(patient.has_exited());
}

TEST(Warden, TheKernelKillsTheGroupWhicheverEndOfThePipeClosesFirst) {
  const WatchedCommand run({});
  ASSERT_EQ(run.opened.at("pipe").size(), 2U);
  for (const int end : run.opened.at("pipe")) {
    EXPECT_EQ(::fcntl(end, F_GETOWN), -run.command);
    EXPECT_EQ(::fcntl(end, F_GETSIG), SIGKILL);
    EXPECT_NE(::fcntl(end, F_GETFL) & O_ASYNC, 0);
  }
  for (const auto& [kind, numbers] : run.opened)
    for (const int number : numbers) EXPECT_EQ(::fcntl(number, F_GETFD), FD_CLOEXEC) << kind;
}

TEST(Warden, SurvivesSignalsToItselfAndToTheGroupOfRun) {
  WatchedCommand run({});
  EXPECT_EQ(::getpgid(run.pid), run.pid);
  EXPECT_EQ(run.tree.groups(), std::vector{run.command});
  for (const int signal : {SIGTERM, SIGHUP, SIGINT}) ::kill(run.pid, signal);
  run.set(0s, 1h);
  EXPECT_EQ(run.signals(), kTerminated);
}

TEST(Warden, KeepsOnlyItsOwnDescriptorsAndConnectionsThatHoldALock) {
  for (const bool keeps_connections : {false, true}) {
    const Descriptor low(::open("/dev/null", O_RDONLY)), unwanted(::dup(low.number())),
        listener(::dup(low.number()));
    // Leave a gap for the command's pipe and the warden's six descriptors.
    const Descriptor high(::fcntl(low.number(), F_DUPFD, listener.number() + 8));
    const WatchedCommand run({0s, keeps_connections, listener.number()}, unwanted.number());
    const auto kept = descriptors_of(run.pid);
    for (const int closed : {0, 1, 2, unwanted.number(), listener.number(), run.opened.at("socket").at(0)})
      EXPECT_FALSE(kept.contains(closed)) << closed;
    for (const int connection : {low.number(), high.number()})
      EXPECT_EQ(kept.contains(connection), keeps_connections);
    for (const char* kind : {"pipe", "anon_inode"})
      for (const int own : run.opened.at(kind)) EXPECT_TRUE(kept.contains(own)) << kind;
    EXPECT_EQ(run.opened.at("socket").size(), 1U);
  }
}

TEST(Warden, IsDismissedWithoutHarmToTheGroup) {
  WatchedCommand run({});
  run.set(1h, 2h);
  run.warden->reaped(run.command);
  interrupts_wait = true;
  run.warden.reset();
  EXPECT_EQ(status_of(run.pid).state, 0) << "it is reaped";
  EXPECT_EQ(run.signals(), kNoSignal);
}

TEST(Warden, IsDismissedEvenIfTheKernelReapsIt) {
  WatchedCommand run({});
  const auto before = std::signal(SIGCHLD, SIG_IGN);
  run.warden.reset();
  std::signal(SIGCHLD, before);
  EXPECT_EQ(run.signals(), kNoSignal);
}

TEST(Warden, ItsProcessIdIsNotSignalledAfterItWasReaped) {
  WatchedCommand run({});
  ::kill(run.pid, SIGKILL);
  run.warden->reaped(::waitpid(run.pid, nullptr, 0));
  signalled.clear();
  run.warden.reset();
  EXPECT_EQ(signalled, std::vector<pid_t>{});
}

// From now on, this system call fails with ENOMEM in this process.
void refuse(unsigned call) {
  sock_filter rules[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                         BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1),
                         BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOMEM),
                         BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  const sock_fprog program{std::size(rules), rules};
  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

TEST(Warden, DoesNotStartWithoutAllOfItsParts) {
  WatchedCommand run({});
  const auto exit_with_error = [&](unsigned call) {
    refuse(call);
    const auto started = Warden::start(run.command, {}, -1, run.tree);
    ::_exit(started ? 0 : started.error());
  };
  for (const unsigned call :
       std::array<unsigned, 4>{SYS_timerfd_create, SYS_socketpair, SYS_pipe2, SYS_clone})
    EXPECT_EXIT(exit_with_error(call), testing::ExitedWithCode(ENOMEM), "") << call;
  EXPECT_EQ(run.signals(), kNoSignal);
}

}  // namespace
}  // namespace redlock::cli
