// Keeps connections to the database for reuse. There are at most as many as threads that use them.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "database.h"

namespace shop {

class Connections {
 public:
  explicit Connections(std::string url) : url_(std::move(url)) {}

  // Returns work(database), with a connection that no other thread uses meanwhile.
  template <class Work>
  auto use(const Work& work) {
    Loan loan{*this, take()};
    try {
      return work(*loan.database);
    } catch (const Interrupted&) {
      loan.database.reset();
      forget_idle();  // the other connections are probably dead, too
      throw;
    }
  }

  // The same for work that only reads. It runs again if the connection was dead.
  template <class Work>
  auto read(const Work& work) {
    try {
      return use(work);
    } catch (const Interrupted&) {
      return use(work);
    }
  }

 private:
  struct Loan {
    ~Loan() {
      if (database) lender.keep(std::move(database));
    }
    Connections& lender;
    std::unique_ptr<Database> database;
  };

  std::unique_ptr<Database> take() {
    {
      const std::lock_guard guard(mutex_);
      if (!idle_.empty()) {
        auto last = std::move(idle_.back());
        idle_.pop_back();
        return last;
      }
    }
    return connect(url_);
  }
  void keep(std::unique_ptr<Database> database) {
    const std::lock_guard guard(mutex_);
    idle_.push_back(std::move(database));
  }
  void forget_idle() {
    const std::lock_guard guard(mutex_);
    idle_.clear();
  }

  const std::string url_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<Database>> idle_;
};

}  // namespace shop
