#include "lock/api/blocking/mailbox.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <cerrno>

#include "lock/api/blocking/happens_before.h"

namespace redlock::detail {

int Mailbox::open() {
  descriptor_ = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  return descriptor_ < 0 ? errno : 0;
}

Mailbox::~Mailbox() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

bool Mailbox::push(Command& command) noexcept {
  happens_before(this);
  Command* head = newest_.load(std::memory_order_relaxed);
  do {
    if (head == &closed_mark_) return false;
    command.next = head;
  } while (
      !newest_.compare_exchange_weak(head, &command, std::memory_order_seq_cst, std::memory_order_relaxed));
  // Do not use the command from here on: the loop may have executed and freed it. Only the thread that found
  // the mailbox empty wakes the loop. The loop then takes all commands, including those that other threads
  // have added meanwhile.
  if (head == nullptr) {
    const std::uint64_t one = 1;
    while (::write(descriptor_, &one, sizeof one) < 0 && errno == EINTR) {
    }
  }
  return true;
}

Command* Mailbox::take() noexcept {
  std::uint64_t count = 0;
  while (::read(descriptor_, &count, sizeof count) < 0 && errno == EINTR) {
  }
  // Only the thread that runs the loop closes the mailbox, and that is this one. So the mailbox cannot be closed
  // between this check and the next line.
  if (newest_.load(std::memory_order_relaxed) == &closed_mark_) return nullptr;
  return take_and_leave(nullptr);
}

Command* Mailbox::close() noexcept {
  return take_and_leave(&closed_mark_);
}

Command* Mailbox::take_and_leave(Command* mark) noexcept {
  Command* newest = newest_.exchange(mark, std::memory_order_acquire);
  happens_after(this);
  if (newest == &closed_mark_) return nullptr;
  Command* oldest = nullptr;
  while (newest != nullptr) {
    Command* const older = newest->next;
    newest->next = oldest;
    oldest = newest;
    newest = older;
  }
  return oldest;
}

}  // namespace redlock::detail
