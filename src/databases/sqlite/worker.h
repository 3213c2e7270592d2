// The thread of one connection, which makes all its calls of SQLite. It owns what it uses, so the connection
// can end while the thread hangs in a file system.
//
// A sleeping thread needs as long to wake up as SQLite needs for a statement. So both threads spin for a
// moment, yielding the processor: the loop's thread until the outcome is there, and the worker until the next
// statement comes. Many statements come in pairs, since the caller reacts to an outcome.
#pragma once

#include <atomic>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "databases/sql/driver/driver.h"
#include "databases/sqlite/database.h"
#include "lock/os/bell.h"

namespace redlock::sqlite {

// On a single processor, spinning would only keep the other thread from running.
bool several_processors();

class Worker {
 public:
  struct Job {
    const sql::Statement* statement = nullptr;
    sql::Parameters parameters;
  };
  // What has happened since the last take_news(), in the order of the members.
  struct News {
    std::optional<std::string> opened;   // Database::identity()
    std::vector<sql::Outcome> outcomes;  // in the order of the jobs
    std::optional<Failure> failure;      // no further job gets an outcome
    bool closed = false;                 // the thread uses the file no more
  };

  // Opens the file. Rings `bell` whenever there is news.
  static std::shared_ptr<Worker> start(const std::string& path, bool read_only,
                                       std::shared_ptr<os::Bell> bell);
  Worker(const std::string& path, bool read_only, std::shared_ptr<os::Bell> bell);

  // ---- on the loop's thread
  void add(Job job);
  [[nodiscard]] bool has_news() const { return has_news_; }
  News take_news();
  // While the loop spins, it polls has_news(), and the bell does not ring. After setting this to false, call
  // has_news() once more.
  void set_loop_awake(bool awake) { loop_awake_ = awake; }
  // Drops the jobs that wait, and closes the file.
  void close();
  // Call this if the thread does not close the file in time.
  void abandon();

 private:
  void run();
  std::vector<Job> next_jobs();
  std::optional<Failure> execute(const std::vector<Job>& jobs);
  template <class Change>
  void tell(Change&& change);

  const std::shared_ptr<os::Bell> bell_;
  std::atomic<int>& hanging_;  // how many abandoned threads there are for this file
  Database database_;

  std::mutex mutex_;  // for the next four
  std::vector<Job> waiting_;
  News news_;
  bool abandoned_ = false;
  bool ended_ = false;
  std::condition_variable changed_;
  std::atomic<bool> some_wait_ = false;
  std::atomic<bool> has_news_ = false;
  std::atomic<bool> loop_awake_ = false;
};

}  // namespace redlock::sqlite
