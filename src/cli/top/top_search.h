// Searches for locks again and again, for `redlock top`. A search reads all keys of some nodes. If it finds
// many locks, it also asks who holds them. That is slow and loads the nodes. So it runs in a thread of its
// own, and pauses for ten times as long as each search took.
#pragma once

#include <chrono>
#include <future>
#include <optional>
#include <stop_token>
#include <string>

#include "cli/list/list_locks.h"
#include "cli/system/synchronized.h"
#include "redlock/admin.h"
#include "redlock/options.h"

namespace redlock::cli {

struct Searched {
  admin::FoundLocks found;
  std::optional<HeldLocks> locks{};  // only if there are more than kFewLocks; `found` has no names then
};

class LockSearch {
 public:
  LockSearch(const ClientOptions& client, std::string pattern)
      : client_(client), pattern_(std::move(pattern)) {}
  ~LockSearch() { stop_.request_stop(); }  // the destructor of `running_` waits for the thread
  LockSearch(const LockSearch&) = delete;
  LockSearch& operator=(const LockSearch&) = delete;

  // Begins a search if one is due, and waits for its end for at most `timeout`. Returns each result once.
  std::optional<expected<Searched, Error>> next(std::chrono::milliseconds timeout);

  // Says how far the running search is. Any thread may call this.
  [[nodiscard]] std::string progress() const { return progress_.get(); }

 private:
  using Clock = std::chrono::steady_clock;

  expected<Searched, Error> search();

  const ClientOptions& client_;
  std::string pattern_;
  Clock::time_point due_;
  Synchronized<std::string> progress_{"searching for locks"};
  std::stop_source stop_;
  std::future<expected<Searched, Error>> running_;
};

}  // namespace redlock::cli
