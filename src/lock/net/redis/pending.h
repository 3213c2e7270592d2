// The requests of one connection that wait for their replies, oldest first. They are stored in a ring buffer.
// It reuses its slots and the memory of their keys, so that a busy connection allocates nothing.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "lock/client/interface/host.h"
#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"
#include "lock/net/link/raw_answer.h"
#include "lock/redis/scripts.h"

namespace redlock::net {

struct RawCall {
  RawAnswer answer;
  std::function<void(RawAnswer)> done;  // empty after its last call
  LateAnswer late = LateAnswer::dropped;
  bool is_auth = false;  // see Pipeline::push_auth()
  // Set if the call is a single EVAL of this script, which is then sent by its hash where possible. After
  // NOSCRIPT it is repeated behind later requests, unless it has timed out. So send what must follow it only
  // once `done` was called.
  const redis::Script* script = nullptr;
  std::string eval{};  // that command
};

struct Pending {
  enum class Kind : std::uint8_t {
    request,
    // The guard's check whether the node may have forgotten locks. The client appends it to each write that
    // asks for votes. The votes are held back until the node has answered the check.
    check,
    barrier,    // takes the place of the check if the guard is off (barrier.h)
    separator,  // a barrier for which no vote waits
    raw,        // commands that the caller encoded itself, for instance for administration
    silent      // the connection's own command; nobody waits for the reply
  };

  Kind kind = Kind::request;
  bool full_script = false;
  bool timed_out = false;
  bool is_repeat = false;  // repeats.h
  int replies = 1;
  std::size_t batch = 1;  // how many requests, starting with this one, share one command and its reply
  std::size_t begin = 0, end = 0;  // for a request that is not sent yet: its bytes in Pipeline::out()
  client::RequestTag tag{};
  core::Request request{};
  core::Micros sent{0};  // on the transport clock; 0: not sent yet
  core::Micros timeout{0};
  core::Instant asked;  // for a check: the time just before it was written
  std::string key;      // of a request, which may have to be repeated
  std::unique_ptr<RawCall> raw;

  [[nodiscard]] core::Micros deadline() const { return sent + timeout; }
  [[nodiscard]] bool confirms_votes() const { return kind == Kind::check || kind == Kind::barrier; }
};

class PendingRing {
 public:
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool empty() const { return size_ == 0; }
  Pending& operator[](std::size_t i) { return slots_[(head_ + i) & (capacity_ - 1)]; }
  Pending& front() { return (*this)[0]; }
  // How many requests have ever left the ring. Adding an index gives a number that stays with its request.
  [[nodiscard]] std::uint64_t popped() const { return popped_; }

  // Returns the new last slot. The slot still has the values of an old request, so that the memory of its key
  // is reused. Overwrite all of them but `is_repeat`.
  Pending& push_back() {
    if (size_ == capacity_) grow();
    peak_ = std::max(peak_, size_ + 1);
    Pending& slot = (*this)[size_++];
    slot.is_repeat = false;
    return slot;
  }
  void pop_front() {
    head_ = (head_ + 1) & (capacity_ - 1);
    ++popped_;
    if (--size_ > 0) return;
    if (std::exchange(peak_, 0) <= kFirstSlots && capacity_ > kKept) clear();
  }
  // Removes all requests, and frees the memory.
  void clear() {
    slots_ = std::vector<Pending>();
    popped_ += size_;
    capacity_ = head_ = size_ = 0;
  }

 private:
  static constexpr std::size_t kFirstSlots = 16;  // a power of two, since a bit mask computes positions
  // A ring with more slots has grown in a burst of requests. Its memory is freed once it becomes empty after
  // only a few.
  static constexpr std::size_t kKept = 512;

  void grow() {
    std::vector<Pending> slots(slots_.empty() ? kFirstSlots : slots_.size() * 2);
    for (std::size_t i = 0; i < size_; ++i) slots[i] = std::move((*this)[i]);
    slots_.swap(slots);
    capacity_ = slots_.size();
    head_ = 0;
  }

  std::vector<Pending> slots_;
  std::size_t capacity_ = 0;  // slots_.size(), which would cost a division on each access
  std::size_t head_ = 0;
  std::size_t size_ = 0;
  std::uint64_t popped_ = 0;
  std::size_t peak_ = 0;  // since the ring was last empty
};

}  // namespace redlock::net
