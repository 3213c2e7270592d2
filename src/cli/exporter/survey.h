// Surveys the nodes and the locks for `redlock exporter`. A survey costs every node some work, and takes
// seconds if a node is silent or has many keys. So it runs in a worker thread: a scrape starts it, but does
// not always wait for its end.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>

#include "admin/nodes/full_status.h"
#include "redlock/admin.h"
#include "redlock/guard_admin.h"
#include "redlock/options.h"

namespace redlock::cli {

// The totals for all locks of one kind. prometheus::kind_of() derives the kind from a lock's name.
struct KindSurvey {
  std::size_t held = 0;
  std::size_t waiting = 0;                  // clients that wait for one of them
  std::size_t faults = 0;                   // locks with a fault
  std::chrono::duration<double> oldest{0};  // the age of the lock that is held longest
};

struct Survey {
  std::optional<admin::FullStatus> status;  // empty before the first survey, and if it failed
  std::map<std::string, KindSurvey> kinds;  // keeps the kinds of earlier surveys, even without locks
  admin::LongLocks long_locks;              // they are counted as often as the other locks
  bool complete = false;                    // the latest count saw every lock
  std::chrono::duration<double> took{0};
  std::optional<std::chrono::steady_clock::time_point> counted;  // the end of the latest count
};

class Surveyor {
 public:
  // `warn` is called once whenever the user turns out to lack a permission for counting locks.
  Surveyor(ClientOptions client, std::function<void(const std::string&)> warn);
  Surveyor(const Surveyor&) = delete;
  Surveyor& operator=(const Surveyor&) = delete;
  // Waits for a running survey. That takes about twice the connect timeout if a node is silent.
  ~Surveyor();

  // Starts a survey unless the last one ended only a few seconds ago. Waits for it for at most 6 s, and then
  // returns what is known. If there are many locks, they are counted less often (rest_after()), so their
  // numbers may be older. Any thread may call this.
  Survey latest();
  // Makes latest() return at once from now on.
  void stop();

 private:
  void run(const std::stop_token& stop);
  void look(const std::stop_token& stop);
  void count_locks(const std::stop_token& stop);

  const ClientOptions client_;
  const std::function<void(const std::string&)> warn_;
  bool denied_ = false;  // the latest count of locks failed for lack of permissions
  std::chrono::steady_clock::time_point locks_due_{};  // until then, surveys skip counting the locks
  std::mutex mutex_;                                   // protects the members below
  std::condition_variable_any changed_;
  Survey survey_;
  bool looking_ = false;
  std::chrono::steady_clock::time_point began_{};  // when the latest survey began
  std::chrono::steady_clock::time_point next_{};   // no survey begins before this time
  std::jthread worker_;                            // the last member, since it uses the others
};

}  // namespace redlock::cli
