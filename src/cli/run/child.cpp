// Starts the command of `redlock run`. The new process must wait for start() before it runs the command.
// posix_spawn cannot do that, so this file uses fork and exec. This process has several threads. So between
// fork and exec, the child may only make system calls. All memory that it needs is allocated before fork().
#include "cli/run/child.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <cerrno>

#include "cli/system/exit_code.h"
#include "cli/system/fork.h"

namespace redlock::cli {

namespace {

struct Pipe {
  Descriptor read;
  Descriptor write;
};

expected<Pipe, int> make_pipe() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return unexpected<int>(errno);
  return Pipe{Descriptor(ends[0]), Descriptor(ends[1])};
}

std::vector<char*> pointers(const std::vector<std::string>& strings) {
  std::vector<char*> result;
  for (const std::string& string : strings) result.push_back(const_cast<char*>(string.c_str()));
  result.push_back(nullptr);
  return result;
}

[[noreturn]] void become(char* const* argv, char* const* envp, Pipe& go, Pipe& status,
                         const Signals& signals) {
  ::setpgid(0, 0);
  go.write.close();  // otherwise the read() below would never see the end of the pipe
  char byte = 0;
  ssize_t got = 0;
  do got = ::read(go.read.number(), &byte, 1);
  while (got < 0 && errno == EINTR);
  if (got != 1) ::_exit(0);
  signals.restore();
  ::execvpe(argv[0], argv, envp);
  const int error = errno;
  if (::write(status.write.number(), &error, sizeof error) < 0) ::_exit(number(Exit::internal));
  ::_exit(kNotFound);
}

}  // namespace

expected<Child, int> Child::prepare(const std::vector<std::string>& command,
                                    const std::vector<std::string>& environment, const Signals& signals,
                                    const Warden::Setup& warden) {
  auto go = make_pipe();
  auto status = make_pipe();
  if (!go) return unexpected<int>(go.error());
  if (!status) return unexpected<int>(status.error());
  const auto argv = pointers(command);
  const auto envp = pointers(environment);
  // If the command leaves processes behind, make them children of this process, which reaps them after their
  // end. Until a dead process is reaped, it counts as a member of its group, and the group seems to live on.
  // In a container, nobody else might reap it.
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  siginfo_t none{};
  const bool has_siblings = ::waitid(P_ALL, 0, &none, WEXITED | WNOHANG | WNOWAIT) == 0;
  ProcessTree tree;
  const pid_t pid = fork_at_once();
  if (pid < 0) return unexpected<int>(errno);
  if (pid == 0) become(argv.data(), envp.data(), *go, *status, signals);
  ::setpgid(pid, pid);  // parent and child both call it, so neither has to wait for the other
  go->read.close();
  status->write.close();
  Child child(pid, std::move(go->write), std::move(status->read), has_siblings, std::move(tree));
  auto started = Warden::start(pid, warden, child.go_.number(), child.tree_);
  if (!started) return unexpected<int>(started.error());
  child.warden_ = std::move(*started);
  return child;
}

Child::Child(pid_t pid, Descriptor go, Descriptor status, bool has_siblings, ProcessTree tree)
    : pid_(pid),
      go_(std::move(go)),
      status_(std::move(status)),
      has_siblings_(has_siblings),
      tree_(std::move(tree)) {}

Child::Child(Child&& other) noexcept
    : pid_(std::exchange(other.pid_, -1)),
      go_(std::move(other.go_)),
      status_(std::move(other.status_)),
      has_siblings_(other.has_siblings_),
      tree_(std::move(other.tree_)),
      warden_(std::move(other.warden_)),
      ended_(std::exchange(other.ended_, true)),
      group_gone_(other.group_gone_) {}

Child::~Child() {
  if (ended_) return;
  signal_all(SIGKILL);  // the lease is about to be released, so the command must not go on
  if (!go_.valid()) return;
  go_.close();
  while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

void Child::start() {
  const char byte = 1;
  // The write fails only if the child was killed meanwhile. change() reports that.
  [[maybe_unused]] const ssize_t written = ::write(go_.number(), &byte, 1);
  go_.close();
}

std::optional<Child::Change> Child::change() {
  int status = 0;
  if (ended_ || ::waitpid(pid_, &status, WNOHANG | WUNTRACED) != pid_) return std::nullopt;
  Change change;
  if (WIFSTOPPED(status)) {
    change.stopped = true;
    change.signal = WSTOPSIG(status);
    return change;
  }
  ended_ = true;
  if (WIFSIGNALED(status)) change.signal = WTERMSIG(status);
  change.exit_code = WIFSIGNALED(status) ? kSignalBase + change.signal : WEXITSTATUS(status);
  int error = 0;
  if (::read(status_.number(), &error, sizeof error) == static_cast<ssize_t>(sizeof error)) {
    change.exec_error = error;
    change.exit_code = error == ENOENT ? kNotFound : number(Exit::not_executable);
  }
  return change;
}

bool Child::signal(int number) const {
  return group_gone_ || ::kill(-pid_, number) == 0 || errno != EPERM;
}

void Child::signal_leader(int number) const {
  if (!ended_) ::kill(pid_, number);
}

// The tree is read first, since it falls apart as its processes exit.
void Child::signal_all(int number) const {
  tree_.signal(number, pid_);
  signal(number);
}

bool Child::has_other_groups() const {
  if (!tree_.groups().empty()) return true;
  warden_.reset();  // it has nothing left to guard, and left_processes() would count it
  return false;
}

void Child::reap_orphans() const {
  siginfo_t next{};
  while (::waitid(P_ALL, 0, &next, WEXITED | WNOHANG | WNOWAIT) == 0 && next.si_pid > 0 &&
         next.si_pid != pid_) {
    ::waitpid(next.si_pid, nullptr, WNOHANG);
    if (warden_) warden_->reaped(next.si_pid);
    next.si_pid = 0;
  }
}

bool Child::left_processes() const {
  if (!group_gone() || has_other_groups()) return true;
  if (has_siblings_) return false;
  siginfo_t next{};
  return ::waitid(P_ALL, 0, &next, WEXITED | WNOHANG | WNOWAIT) == 0;
}

// The group also shows processes that /proc hides. But it never ends if a daemon does not reap its child.
bool Child::left_workers() const {
  tree_.groups();
  const ProcessTree::Session found = tree_.own_session();
  return found.has_processes || (!found.has_zombies && !group_gone());
}

bool Child::group_gone() const {
  group_gone_ = group_gone_ || (::kill(-pid_, 0) != 0 && errno == ESRCH);
  return group_gone_;
}

}  // namespace redlock::cli
