// Stores work that is done later, in the order in which it was added. Work that is added during work_off()
// waits for the next call of work_off(). So work that adds more work cannot keep the event loop from its
// input and output. The list reuses its memory, so that adding work normally allocates nothing.
#pragma once

#include <utility>
#include <vector>

namespace redlock::client {

template <class T>
class WorkList {
 public:
  template <class... Arguments>
  void add(Arguments&&... arguments) {
    waiting_.emplace_back(std::forward<Arguments>(arguments)...);
  }
  // True if no work waits. Work that work_off() is processing does not count.
  [[nodiscard]] bool empty() const { return waiting_.empty(); }
  [[nodiscard]] int size() const { return static_cast<int>(waiting_.size()); }

  template <class Fn>
  void work_off(Fn&& fn) {
    begun_.swap(waiting_);
    for (T& work : begun_) fn(work);
    begun_.clear();
  }

 private:
  std::vector<T> waiting_;
  std::vector<T> begun_;
};

}  // namespace redlock::client
