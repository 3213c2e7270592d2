// Looks at the nodes and the locks for `redlock exporter`. A look costs every node some work, and takes
// seconds if a node is silent or has many keys. So Prometheus starts a look, but does not always wait for its
// end.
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

#include "redlock/admin.h"
#include "redlock/guard_admin.h"
#include "redlock/options.h"

namespace redlock::cli {

// All locks of one kind.
struct KindSurvey {
  std::size_t held = 0;
  std::size_t waiting = 0;                  // clients that wait for one of them
  std::size_t faults = 0;                   // locks with a fault
  std::chrono::duration<double> oldest{0};  // the age of the lock that is held longest
};

struct Survey {
  std::optional<admin::Status> status;      // empty before the first look, and if it failed
  std::map<std::string, KindSurvey> kinds;  // also kinds of former looks, which may have no locks now
  bool complete = false;                    // the latest count saw every lock
  std::chrono::duration<double> took{0};
  std::optional<std::chrono::steady_clock::time_point> counted;  // the end of the latest count
};

class Surveyor {
 public:
  // `warn` is called once whenever the user turns out to lack a right for counting locks.
  Surveyor(ClientOptions client, std::function<void(const std::string&)> warn);
  Surveyor(const Surveyor&) = delete;
  Surveyor& operator=(const Surveyor&) = delete;
  // Waits for a look that has begun. That takes about twice the connect timeout if a node is silent.
  ~Surveyor();

  // Returns a survey that is a few seconds old at most. Waits for it for 6 s at most: after that, the result
  // is what is known until then. The numbers of many locks are older (rest_after()). Any thread may call this.
  Survey latest();
  // Makes latest() return at once from now on.
  void stop();

 private:
  void run(const std::stop_token& stop);
  void look(const std::stop_token& stop);
  void count_locks(const std::stop_token& stop);

  const ClientOptions client_;
  const std::function<void(const std::string&)> warn_;
  bool denied_ = false;  // the latest count of locks
  std::chrono::steady_clock::time_point
      locks_due_{};   // until then, a look asks only for the state of the nodes
  std::mutex mutex_;  // protects the members below
  std::condition_variable_any changed_;
  Survey survey_;
  bool looking_ = false;
  std::chrono::steady_clock::time_point began_{};  // the latest look
  std::chrono::steady_clock::time_point next_{};   // no look begins before this time
  std::jthread worker_;                            // the last member, since it uses the others
};

}  // namespace redlock::cli
