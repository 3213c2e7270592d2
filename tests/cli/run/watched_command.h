// A real warden alongside a process that reports the signals that it gets.
#pragma once

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <map>
#include <stdexcept>
#include <thread>

#include "cli/run/warden.h"

namespace redlock::cli {

using namespace std::chrono_literals;

// The descriptors of a process, with texts such as "pipe:[123]".
inline std::map<int, std::string> descriptors_of(pid_t process) {
  const std::filesystem::path directory = "/proc/" + std::to_string(process) + "/fd";
  std::map<int, std::string> found;
  for (const auto& entry : std::filesystem::directory_iterator(directory))
    if (const auto target = std::filesystem::read_symlink(entry); target != directory)
      found[std::stoi(entry.path().filename())] = target;
  return found;
}

struct ProcessStatus {
  std::string name;
  char state = 0;
  pid_t parent = 0;
};
inline ProcessStatus status_of(pid_t process) {
  ProcessStatus status;
  std::ifstream("/proc/" + std::to_string(process) + "/stat") >> process >> status.name >> status.state >>
      status.parent;
  return status;
}

// Throws, so that the first timeout ends the test and its processes.
template <class Condition>
void wait_until(const char* what, Condition condition, std::chrono::seconds timeout = 10s) {
  const auto limit = std::chrono::steady_clock::now() + timeout;
  for (; !condition(); std::this_thread::sleep_for(1ms))
    if (std::chrono::steady_clock::now() > limit)
      throw std::runtime_error(std::string("timed out until ") + what);
}

// The test process plays `run`.
class WatchedCommand {
 public:
  using Time = std::chrono::milliseconds;

  explicit WatchedCommand(Warden::Setup setup, int unwanted = -1,
                          void (*prepare)(WatchedCommand&) = nullptr) {
    start_command();
    const pid_t group = command;
    if (prepare != nullptr) prepare(*this);
    const auto before = descriptors_of(::getpid());
    const pid_t test = ::getpid();
    auto started = Warden::start(group, setup, unwanted, tree);
    if (::getpid() != test) ::_exit(1);
    warden = std::move(started.value());
    for (const auto& [number, target] : descriptors_of(test))
      if (!before.contains(number)) opened[target.substr(0, target.find(':'))].push_back(number);
    wait_until("the warden runs", [&] { return find_warden(); });
    rest();
  }
  WatchedCommand(const WatchedCommand&) = delete;
  ~WatchedCommand() {
    warden.reset();
    if (::waitpid(pid, nullptr, WNOHANG) == 0)
      ::kill(pid, SIGKILL);  // a faulty warden must not outlive the test
    reap();
  }

  // Sets the timers to so long from now.
  void set(std::optional<Time> term_in, Time kill_in) {
    const Time from = now();
    warden->set(term_in ? std::optional(from + *term_in) : std::nullopt, from + kill_in);
    if (kill_in <= 0s) await(1);
    if (term_in && *term_in <= 0s) await(0);
    rest();
  }
  static Time now() {
    timespec time{};
    ::clock_gettime(CLOCK_BOOTTIME, &time);
    return Time(time.tv_sec * 1000 + time.tv_nsec / 1000000);
  }
  [[nodiscard]] int timer(std::size_t which) const { return opened.at("anon_inode").at(which); }
  [[nodiscard]] Time left_on(std::size_t which) const {
    itimerspec spec{};
    ::timerfd_gettime(timer(which), &spec);
    return Time(spec.it_value.tv_sec * 1000 + spec.it_value.tv_nsec / 1000000);
  }
  void await(std::size_t which) const {
    pollfd event{timer(which), POLLIN, 0};
    wait_until("the timer fires", [&] { return ::poll(&event, 1, 0) == 1; });
  }
  // To the warden this looks like the death of `run`, but its reports can still be read.
  void hang_up() {
    ::shutdown(opened.at("socket").at(0), SHUT_WR);
    rest();
  }
  // Waits until the warden has handled all events.
  void rest() const {
    wait_until("the warden rests",
               [&] { return std::string_view("SZT").find(status_of(pid).state) != std::string::npos; });
  }
  // The signals that the command got since the last call.
  std::vector<int> signals() {
    ::kill(command, SIGWINCH);  // it is delivered last, because it has the highest number
    std::vector<int> got;
    for (char signal = 0; ::read(reports_.number(), &signal, 1) == 1; got.push_back(signal))
      if (signal == SIGWINCH) return got;
    got.push_back(SIGKILL);
    return got;
  }
  void reap() {
    if (command == 0) return;
    ::kill(command, SIGKILL);
    ::waitpid(std::exchange(command, 0), nullptr, 0);
  }
  // The command exits, and leaves a process in another group, which takes its place here.
  void leave_orphan() {
    reap();
    start_command();
  }
  [[nodiscard]] std::string wakeups() const {
    std::ifstream status("/proc/" + std::to_string(pid) + "/status");
    std::string line;
    while (std::getline(status, line) && !line.starts_with("voluntary_ctxt_switches")) continue;
    return line;
  }
  [[nodiscard]] bool has_exited() const { return status_of(pid).state == 'Z'; }

  ProcessTree tree;
  pid_t command = 0;
  pid_t pid = 0;  // of the warden
  std::unique_ptr<Warden> warden;
  std::map<std::string, std::vector<int>> opened;  // the descriptors that start() left open, by kind

 private:
  void start_command() {
    int ends[2];
    ASSERT_EQ(::pipe(ends), 0);
    reports_ = Descriptor(ends[0]);
    const Descriptor writer(ends[1]);
    sigset_t all, before;
    ::sigfillset(&all);
    ::sigprocmask(SIG_BLOCK, &all, &before);
    const pid_t test = ::getpid();
    if ((command = ::fork()) == 0) {
      ::prctl(PR_SET_PDEATHSIG, SIGKILL);
      if (::getppid() != test) ::_exit(1);
      for (char signal = 0; signal <= 0 || ::write(ends[1], &signal, 1) == 1;)
        signal = static_cast<char>(::sigwaitinfo(&all, nullptr));
      ::_exit(1);
    }
    ::sigprocmask(SIG_SETMASK, &before, nullptr);
    ::setpgid(command, command);
  }
  // It is the only child with this name that holds the new pipe.
  bool find_warden() {
    const std::string pipe = "/fd/" + std::to_string(opened.at("pipe").at(0));
    std::error_code gone;
    for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
      pid = std::atoi(entry.path().filename().c_str());
      const ProcessStatus status = status_of(pid);
      if (status.parent == ::getpid() && status.name == "(lease-warden)" &&
          std::filesystem::read_symlink(entry.path().string() + pipe, gone) ==
              std::filesystem::read_symlink("/proc/self" + pipe))
        return true;
    }
    return false;
  }

  Descriptor reports_;
};

}  // namespace redlock::cli
