// Fifty processes want the same lock again and again. Meanwhile, the server is killed and started again, and
// holders are killed. No two of them may have the lock at once, and all must be served.
//
// Each process writes the begin and the end of its critical sections to a file that all share.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "tests/databases/locks/lock_server.h"
#include "tests/databases/sqlite_directory.h"
#include "tests/support/five_masters.h"

namespace redlock::test {
namespace {

constexpr int kProcesses = 50;
constexpr int kSectionsOfEach = 3;
constexpr auto kTtl = 3000ms;

struct Event {
  enum class Kind : std::int32_t { begin, end, late };  // late: the lease was over before the section
  std::int32_t process;
  Kind kind;
  std::int64_t at;  // in ns; all processes of the machine have the same clock
};

std::int64_t now() {
  timespec time{};
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * std::int64_t{1'000'000'000} + time.tv_nsec;
}

class Log {
 public:
  // The file is opened for appending, so no event overwrites another one.
  explicit Log(const std::string& file) : file_(open(file.c_str(), O_RDWR | O_CREAT | O_APPEND, 0600)) {}
  ~Log() { close(file_); }
  Log(const Log&) = delete;
  Log& operator=(const Log&) = delete;

  void add(const Event& event) const {
    if (write(file_, &event, sizeof event) != sizeof event) _exit(3);
  }
  [[nodiscard]] std::vector<Event> events() const {
    std::vector<Event> found(static_cast<std::size_t>(lseek(file_, 0, SEEK_END)) / sizeof(Event));
    const std::size_t size = found.size() * sizeof(Event);
    EXPECT_EQ(pread(file_, found.data(), size, 0), static_cast<ssize_t>(size));
    return found;
  }

 private:
  int file_;
};

// The whole TTL of one process. Returns its exit code.
int work(const ClientOptions& options, const Log& log) {
  auto locks = LockManager::create(options);
  if (!locks) return 1;
  for (int i = 0; i < kSectionsOfEach; ++i) {
    auto lease = locks->acquire("crowd", {.ttl = kTtl, .wait = 200s});
    if (!lease) {
      std::cerr << lease.error().message() << '\n';
      return 2;
    }
    log.add({getpid(), Event::Kind::begin, now()});
    std::this_thread::sleep_for(1ms);  // the work
    const std::int64_t end = now();
    log.add({getpid(), lease->valid_for() > 0ms ? Event::Kind::end : Event::Kind::late, end});
  }
  return 0;
}

pid_t start_process(const ClientOptions& options, const Log& log) {
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child != 0) return child;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  _exit(getppid() == parent ? work(options, log) : 1);
}

class Crowd : public ::testing::TestWithParam<LockServerKind> {
 protected:
  // Each section costs about three commits, so the disk decides how long all of them take. But they must not
  // stop.
  void wait_for_events(std::size_t count, const LockServer& server) {
    for (std::size_t seen = 0; (seen = log_.events().size()) < count;)
      ASSERT_TRUE(eventually([&] { return log_.events().size() > seen; }, 60s))
          << "nobody is served after " << seen << " events\n"
          << server.run("SELECT * FROM redlock_locks");
  }

  // Kills a process inside its critical section. A stopped process does not leave it meanwhile.
  void kill_a_holder() {
    const auto killed = [&] {
      const Event last = log_.events().back();
      if (last.kind != Event::Kind::begin || killed_.contains(last.process)) return false;
      kill(last.process, SIGSTOP);
      const bool holds =
          log_.events().back().process == last.process && log_.events().back().kind == Event::Kind::begin;
      if (holds) {
        log_.add({last.process, Event::Kind::end, now()});
        killed_.insert(last.process);
      }
      kill(last.process, holds ? SIGKILL : SIGCONT);
      return holds;
    };
    ASSERT_TRUE(eventually(killed, 120s)) << "no process was met inside its critical section";
  }

  // Two sections overlap if both were covered by a valid lease until their end.
  void check_sections() const {
    std::map<std::int32_t, std::int64_t> begun;
    std::vector<std::pair<std::int64_t, std::int64_t>> sections;
    for (const Event& event : log_.events()) {
      if (event.kind == Event::Kind::begin) begun[event.process] = event.at;
      if (event.kind == Event::Kind::end) sections.emplace_back(begun.at(event.process), event.at);
    }
    std::sort(sections.begin(), sections.end());
    int overlaps = 0;
    for (std::size_t i = 1; i < sections.size(); ++i)
      overlaps += sections[i].first < sections[i - 1].second ? 1 : 0;
    EXPECT_EQ(overlaps, 0);
    EXPECT_GE(sections.size(), kProcesses) << "hardly a lease was valid, so this proves nothing";
  }

  SqliteDirectory directory_;
  Log log_{directory_.file("events")};
  std::set<pid_t> killed_;
};

TEST_P(Crowd, IsServedOneByOneWhileServerAndHoldersAreKilled) {
  const auto server = GetParam().start(GetParam().serializable);
  const ClientOptions options = lock_options(server->url(), kTtl);
  std::vector<pid_t> processes;
  for (int i = 0; i < kProcesses; ++i) processes.push_back(start_process(options, log_));

  constexpr std::size_t kAll = std::size_t{2} * kProcesses * kSectionsOfEach;
  wait_for_events(kAll / 4, *server);
  server->kill();
  server->start();
  wait_for_events(kAll / 2, *server);
  kill_a_holder();
  wait_for_events(kAll * 3 / 4, *server);
  server->kill();
  server->start();

  for (const pid_t process : processes) {
    int status = 0;
    ASSERT_EQ(waitpid(process, &status, 0), process);
    if (killed_.contains(process)) continue;
    EXPECT_TRUE(WIFEXITED(status) && WEXITSTATUS(status) == 0) << "a process was not served: " << status;
  }
  check_sections();
}

INSTANTIATE_TEST_SUITE_P(Tables, Crowd, ::testing::Values(postgresql_kind(), mariadb_kind(), sqlite_kind()),
                         [](const auto& info) { return std::string(info.param.name); });

}  // namespace
}  // namespace redlock::test
