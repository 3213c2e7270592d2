// How threads ask the one that runs the event loop (loop_turns.h) to do something. Each command is a part of
// the caller's own object. So posting a command allocates nothing, and a destructor can always do it.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>

#include "lock/os/system.h"

namespace redlock::detail {

struct ThreadCall;
struct LeaseState;

struct Command {
  enum class Kind : std::uint8_t {
    acquire,    // uses `call`
    cancel,     // uses `lease`, which the acquire to be cancelled would get
    submit,     // it is a QueuedAcquire
    withdraw,   // it is a Withdrawal
    extend,     // uses `call` and `lease`
    release,    // uses `lease`, and `call` if a thread waits for the result
    detach,     // likewise
    shut_down,  // ends the loop
  };
  Kind kind = Kind::acquire;
  Command* next = nullptr;
  ThreadCall* call = nullptr;  // on the stack of the thread that waits for the answer; may be null
  // Keeps the lease while the command is queued, since the command may be a part of it.
  std::shared_ptr<LeaseState> lease{};
};

// The commands that wait for the loop, as a lock-free linked stack. The loop takes all of them at once.
class CommandStack {
 public:
  enum class Pushed : std::uint8_t { first, later, refused };

  // Any thread may call this. Do not use the command afterwards, unless it was refused: the loop may have
  // executed and freed it.
  Pushed push(Command& command) noexcept {
    os::happens_before(this);
    Command* head = newest_.load(std::memory_order_relaxed);
    do {
      if (head == &closed_mark_) return Pushed::refused;
      command.next = head;
    } while (
        !newest_.compare_exchange_weak(head, &command, std::memory_order_seq_cst, std::memory_order_relaxed));
    return head == nullptr ? Pushed::first : Pushed::later;
  }
  // Any thread may call this.
  [[nodiscard]] bool empty() const noexcept {
    const Command* const newest = newest_.load(std::memory_order_seq_cst);
    return newest == nullptr || newest == &closed_mark_;
  }

  // Only the thread that runs the loop may call these two. take() returns all commands, the oldest first,
  // linked by `next`. close() also refuses later ones.
  Command* take() noexcept { return empty() ? nullptr : take_and_leave(nullptr); }
  Command* close() noexcept { return take_and_leave(&closed_mark_); }

 private:
  Command* take_and_leave(Command* mark) noexcept {
    Command* newest = newest_.exchange(mark, std::memory_order_acquire);
    os::happens_after(this);
    if (newest == &closed_mark_) return nullptr;
    Command* oldest = nullptr;
    while (newest != nullptr) {
      os::prefetch(newest, -256, 128);  // the record of which the command is a part
      Command* const older = std::exchange(newest->next, oldest);
      oldest = std::exchange(newest, older);
    }
    return oldest;
  }

  std::atomic<Command*> newest_{nullptr};
  Command closed_mark_;
};

}  // namespace redlock::detail
