// A value that one thread writes and another one reads.
#pragma once

#include <mutex>
#include <utility>

namespace redlock::cli {

template <class T>
class Synchronized {
 public:
  explicit Synchronized(T value = {}) : value_(std::move(value)) {}

  void set(T value) {
    const std::lock_guard lock(mutex_);
    value_ = std::move(value);
  }
  [[nodiscard]] T get() const {
    const std::lock_guard lock(mutex_);
    return value_;
  }

 private:
  mutable std::mutex mutex_;
  T value_;
};

}  // namespace redlock::cli
