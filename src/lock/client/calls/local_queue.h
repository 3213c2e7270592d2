// Queues the callers of one client that want the same lock, in order of arrival. Only the first caller, the
// head, sends requests. So a process competes for each lock only once, however many of its callers want it.
// After a release, the next caller becomes the head within the same loop iteration.
//
// Most names have only one caller at a time. So an empty queue is kept and reused for another name, which
// saves allocations.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "lock/client/interface/types.h"

namespace redlock::client {

class LocalQueue {
 public:
  enum class Admission : std::uint8_t { head, waiting, full };

  // `limit` is the number of callers that may wait behind the head.
  Admission enter(std::string_view name, CallId call, std::size_t limit) {
    Queue& queue = queue_of(name);
    if (!queue.head) {
      queue.head = call;
      return Admission::head;
    }
    if (queue.waiting.size() - queue.served >= limit) return Admission::full;
    queue.waiting.push_back(call);
    return Admission::waiting;
  }

  [[nodiscard]] std::optional<CallId> head(std::string_view name) const {
    const auto it = queues_.find(name);
    return it == queues_.end() ? std::nullopt : it->second.head;
  }

  // The call that becomes the head next, if any waits.
  [[nodiscard]] std::optional<CallId> first_waiting(std::string_view name) const {
    const auto it = queues_.find(name);
    if (it == queues_.end() || it->second.served == it->second.waiting.size()) return std::nullopt;
    return it->second.waiting[it->second.served];
  }

  [[nodiscard]] std::size_t waiting(std::string_view name) const {
    const auto it = queues_.find(name);
    return it == queues_.end() ? 0 : it->second.waiting.size() - it->second.served;
  }

  // Makes the first waiting call the head, under the id `lease`.
  void replace_next(std::string_view name, CallId lease) {
    Queue& queue = queues_.find(name)->second;
    queue.next();
    queue.head = lease;
  }

  // Moves the call that entered last towards the front. It passes each call for which `came_later` returns
  // true, and stops behind the first call for which it returns false.
  template <class Fn>
  void move_forward(std::string_view name, Fn&& came_later) {
    Queue& queue = queues_.find(name)->second;
    for (std::size_t at = queue.waiting.size() - 1; at > queue.served; --at) {
      if (!came_later(queue.waiting[at - 1])) return;
      std::swap(queue.waiting[at - 1], queue.waiting[at]);
    }
  }

  // Removes `call` from the queue. If it was the head and other callers wait, returns the new head.
  std::optional<CallId> leave(std::string_view name, CallId call) {
    const auto it = queues_.find(name);
    if (it == queues_.end()) return std::nullopt;
    Queue& queue = it->second;
    if (queue.head != call) {
      const auto waiting = queue.waiting.begin() + static_cast<std::ptrdiff_t>(queue.served);
      queue.waiting.erase(std::remove(waiting, queue.waiting.end(), call), queue.waiting.end());
      return std::nullopt;
    }
    queue.head = queue.next();
    if (queue.head) return queue.head;
    auto emptied = queues_.extract(it);
    if (spare_.size() < kSpare) spare_.push_back(std::move(emptied));
    return std::nullopt;
  }

 private:
  // How many empty queues are kept for reuse. One loop iteration rarely needs more. Even with long names,
  // they take less than a megabyte.
  static constexpr std::size_t kSpare = 256;

  struct Queue {
    std::optional<CallId> head;
    std::vector<CallId> waiting;  // only the elements from index `served` on still wait
    std::size_t served = 0;

    std::optional<CallId> next() {
      if (served == waiting.size()) return std::nullopt;
      const CallId first = waiting[served++];
      // The first `served` callers in the list no longer wait. Erasing them moves all others, so erase them
      // only when they are more than half of the list.
      if (served > waiting.size() / 2) {
        waiting.erase(waiting.begin(), waiting.begin() + static_cast<std::ptrdiff_t>(served));
        served = 0;
      }
      return first;
    }
  };
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view name) const { return std::hash<std::string_view>()(name); }
  };
  using Queues = std::unordered_map<std::string, Queue, Hash, std::equal_to<>>;

  Queue& queue_of(std::string_view name) {
    if (const auto it = queues_.find(name); it != queues_.end()) return it->second;
    if (spare_.empty()) return queues_[std::string(name)];
    auto node = std::move(spare_.back());
    spare_.pop_back();
    node.key() = name;
    return queues_.insert(std::move(node)).position->second;
  }

  Queues queues_;
  std::vector<Queues::node_type> spare_;
};

}  // namespace redlock::client
