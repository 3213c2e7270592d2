// Threads pass commands to the one that runs the event loop (loop_turns.h) through a mailbox. It is a linked
// stack, and each command in it is a part of the caller's own object. So posting a command allocates nothing,
// and a destructor can always do it. The loop takes all waiting commands at once. Only the first command in
// an empty mailbox wakes the loop.
//
// The loop is woken by an eventfd of the mailbox, not by a uv_async_t: a lease may outlive the loop, and
// uv_async_send on a closed loop aborts. Writing to the eventfd is harmless as long as the mailbox exists.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

namespace redlock::detail {

struct Call;
struct LeaseState;

struct Command {
  enum class Kind : std::uint8_t {
    acquire,    // uses `call`
    cancel,     // uses `lease`, which the acquire to be cancelled would get
    extend,     // uses `call` and `lease`
    release,    // uses `lease`, and `call` if a thread waits for the result
    detach,     // uses `lease`
    shut_down,  // ends the loop
  };
  Kind kind = Kind::acquire;
  Command* next = nullptr;
  Call* call = nullptr;  // on the stack of the thread that waits for the answer; may be null
  // Keeps the lease while the command is queued, since the command may be a part of it.
  std::shared_ptr<LeaseState> lease;
};

class Mailbox {
 public:
  // Call this first. Returns zero, or the error number (errno) of the failure. After a failure the mailbox
  // cannot be used.
  int open();
  Mailbox() = default;
  ~Mailbox();
  Mailbox(const Mailbox&) = delete;
  Mailbox& operator=(const Mailbox&) = delete;

  // Any thread may call this. Returns false, without effect, once the mailbox is closed.
  bool push(Command& command) noexcept;
  // Only the thread that runs the loop may call this. Returns all waiting commands, the oldest first, linked by
  // `next`.
  Command* take() noexcept;
  // Returns all waiting commands like take(), and refuses later ones.
  Command* close() noexcept;
  // Any thread may call this.
  [[nodiscard]] bool has_commands() const noexcept {
    const Command* const newest = newest_.load(std::memory_order_seq_cst);
    return newest != nullptr && newest != &closed_mark_;
  }
  // This file descriptor becomes readable when commands are waiting.
  [[nodiscard]] int descriptor() const { return descriptor_; }

 private:
  Command* take_and_leave(Command* mark) noexcept;

  std::atomic<Command*> newest_{nullptr};
  Command closed_mark_;
  int descriptor_ = -1;
};

}  // namespace redlock::detail
