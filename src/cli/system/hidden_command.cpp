// The shell is the child of a *keeper*, a process that is cloned without an exit signal. The kernel sends no
// SIGCHLD for such a child, and wait() ignores it unless it is called with __WCLONE. exec() restores the
// signal, so the keeper starts no program. The keeper also adopts what the shell leaves behind, such as
// gpg-agent, and lasts until that has ended.
//
// The keeper is cloned from a process with several threads, so it may only make system calls. Some go through
// syscall(), since ThreadSanitizer's versions of them wait for a mutex that nobody in the keeper unlocks.
// Other children of this process may inherit the pipes, so nothing here waits for their end.
#include "cli/system/hidden_command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <mutex>
#include <system_error>

#include "cli/system/descriptor.h"
#include "lock/os/thread.h"
#include "redlock/duration.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kMaxOutput = 64U << 10;
constexpr int kKeeperStatus = 3;  // the keeper's descriptor for the shell's wait status

// Like fork(), but without the handlers of pthread_atfork().
pid_t clone_process(long exit_signal) {
#ifdef __s390__
  return static_cast<pid_t>(::syscall(SYS_clone, 0L, exit_signal, 0L, 0L, 0L));
#else
  return static_cast<pid_t>(::syscall(SYS_clone, exit_signal, 0L, 0L, 0L, 0L));
#endif
}

[[noreturn]] void end_clone(int code) {
  for (;;) ::syscall(SYS_exit_group, code);
}

struct ShellSetup {
  std::array<const char*, 4> argv;
  std::vector<char*> environment;
  pid_t parent;
  long descriptors;  // the limit of their numbers
  int output;
  int status;
};

[[noreturn]] void become_shell(const ShellSetup& setup) {
  ::setpgid(0, 0);
  ::syscall(SYS_close, kKeeperStatus);
  ::signal(SIGPIPE, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::execve("/bin/sh", const_cast<char* const*>(setup.argv.data()), setup.environment.data());
  end_clone(127);
}

void arrange_descriptors(const ShellSetup& setup) {
  ::dup2(setup.output, STDOUT_FILENO);
  ::dup2(setup.status, kKeeperStatus);
  for (const int number : {STDIN_FILENO, STDERR_FILENO}) {
    ::syscall(SYS_close, number);
    ::syscall(SYS_openat, AT_FDCWD, "/dev/null", O_RDWR);  // gets the lowest free number
  }
#ifdef SYS_close_range
  if (::syscall(SYS_close_range, kKeeperStatus + 1, ~0U, 0) == 0) return;
#endif
  for (int number = kKeeperStatus + 1; number < setup.descriptors; ++number) ::close(number);
}

// All signals are blocked. SIGTERM comes after the timeout, and whenever the thread that is this process's
// parent ends.
[[noreturn]] void keep_shell(const ShellSetup& setup) {
  ::setsid();
  ::syscall(SYS_prctl, PR_SET_NAME, "login-keeper");  // so that `killall -9 redlock` leaves it to clean up
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  if (::getppid() != setup.parent) end_clone(0);
  ::signal(SIGCHLD, SIG_DFL);
  arrange_descriptors(setup);
  pid_t shell = clone_process(SIGCHLD);
  if (shell == 0) become_shell(setup);
  const auto report = [&shell](int status) {
    shell = -1;
    [[maybe_unused]] const ssize_t written = ::write(kKeeperStatus, &status, sizeof status);
  };
  shell < 0 ? report(-1) : static_cast<void>(::setpgid(shell, shell));
  sigset_t awaited;
  ::sigemptyset(&awaited);
  for (const int signal : {SIGTERM, SIGCHLD}) ::sigaddset(&awaited, signal);
  for (;;) {
    int status = 0;
    const pid_t ended = ::waitpid(-1, &status, WNOHANG);
    if (ended < 0) end_clone(0);
    if (ended == shell) report(status);
    if (ended > 0 || ::sigwaitinfo(&awaited, nullptr) != SIGTERM) continue;
    if (shell > 0) ::kill(-shell, SIGKILL);
    if (::getppid() != setup.parent) end_clone(0);
  }
}

bool reap_keeper(pid_t keeper) {
  return ::waitpid(keeper, nullptr, static_cast<int>(WNOHANG | __WCLONE)) != 0;
}

// A keeper usually ends right after its shell. One that lasts is reaped by a later call. Their list is never
// destroyed, since a thread may get here while the CLI exits.
void reap_keepers(pid_t keeper) {
  bool reaped = false;
  for (int looks = 0; !reaped && looks < 50; ++looks) {
    ::poll(nullptr, 0, 1);
    reaped = reap_keeper(keeper);
  }
  static std::mutex mutex;
  static auto* const lasting = new std::vector<pid_t>;
  const std::lock_guard lock(mutex);
  std::erase_if(*lasting, reap_keeper);
  if (!reaped) lasting->push_back(keeper);
}

// A process without a password command makes no descriptor for its end. ThreadSanitizer would take that for a
// race with another thread's loop, since it does not see libuv close descriptors. Each side sets its flag
// before it reads the other one, so no command misses the end.
struct EndFlags {
  std::atomic<bool> ending{false};
  std::atomic<bool> awaited{false};
};
EndFlags& end_flags() {
  static EndFlags flags;
  return flags;
}

// Becomes readable by end_hidden_commands(). It is -1 if there was no descriptor left; poll() ignores that.
int ending_event() {
  static const int event = ::eventfd(0, EFD_CLOEXEC);
  return event;
}

// Returns the shell's wait status.
expected<int, std::string> collect_output(int from, int status_from, std::chrono::milliseconds timeout,
                                          std::string& output) {
  const auto end = std::chrono::steady_clock::now() + timeout;
  end_flags().awaited = true;
  for (;;) {
    int status = 0;
    const bool ended = ::read(status_from, &status, sizeof status) == sizeof status;
    std::array<char, 4096> bytes{};
    for (ssize_t got = 0; (got = ::read(from, bytes.data(), bytes.size())) > 0;)
      if (output.append(bytes.data(), static_cast<std::size_t>(got)).size() > kMaxOutput)
        return unexpected<std::string>("it printed more than 64 KiB");
    if (ended) return status;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - std::chrono::steady_clock::now());
    if (left.count() <= 0) return unexpected<std::string>("it timed out after " + format_duration(timeout));
    if (end_flags().ending) return unexpected<std::string>("redlock is shutting down");
    std::array<pollfd, 3> events{{{from, POLLIN, 0}, {status_from, POLLIN, 0}, {ending_event(), POLLIN, 0}}};
    ::poll(events.data(), events.size(), static_cast<int>(std::min<std::int64_t>(left.count(), 60000)));
  }
}

std::string failure_of_shell(int status) {
  if (status == -1) return os::kThreadLimit;
  if (WIFSIGNALED(status)) return fmt::format("it was killed by signal {}", WTERMSIG(status));
  const int code = WEXITSTATUS(status);
  return fmt::format("exit code {}{}", code,
                     code == 127   ? ", command not found"
                     : code == 126 ? ", not executable"
                                   : "");
}

}  // namespace

void end_hidden_commands() {
  end_flags().ending = true;
  if (end_flags().awaited) ::eventfd_write(ending_event(), 1);
}

expected<std::string, std::string> run_hidden(const std::string& command,
                                              std::vector<std::string> environment,
                                              std::chrono::milliseconds timeout) {
  const auto not_started = [] {
    return unexpected<std::string>(
        "cannot start it: " + (errno == EAGAIN ? os::kThreadLimit : std::generic_category().message(errno)));
  };
  std::array<std::array<Descriptor, 2>, 2> pipes;
  for (auto& pipe : pipes) {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return not_started();
    pipe = {Descriptor(ends[0]), Descriptor(ends[1])};
    ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
  }
  auto& [output_pipe, status_pipe] = pipes;
  ShellSetup setup{{"sh", "-c", command.c_str(), nullptr},
                   {},
                   ::getpid(),
                   ::sysconf(_SC_OPEN_MAX),
                   output_pipe[1].number(),
                   status_pipe[1].number()};
  for (std::string& entry : environment) setup.environment.push_back(entry.data());
  setup.environment.push_back(nullptr);

  const os::SignalsBlocked blocked;
  const pid_t keeper = clone_process(0);
  if (keeper < 0) return not_started();
  if (keeper == 0) keep_shell(setup);
  std::string output;
  const auto status = collect_output(output_pipe[0].number(), status_pipe[0].number(), timeout, output);
  if (!status) ::kill(keeper, SIGTERM);
  reap_keepers(keeper);
  if (!status) return unexpected<std::string>(status.error());
  if (*status != 0) return unexpected<std::string>(failure_of_shell(*status));
  return output;
}

}  // namespace redlock::cli
