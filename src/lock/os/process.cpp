#include "lock/os/process.h"

#include <pthread.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <climits>
#include <new>

namespace redlock::os {
namespace {

// Returns a page of memory that the kernel clears in every forked child. So a child finds 0 there, and not
// the id of its parent. Returns null if the kernel has no MADV_WIPEONFORK (before Linux 4.14). The page is
// never unmapped, since destructors of static objects also need the process id.
std::atomic<pid_t>* wiped_in_children() noexcept {
  const auto size = static_cast<std::size_t>(sysconf(_SC_PAGESIZE));
  void* const page = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (page == MAP_FAILED) return nullptr;
  if (madvise(page, size, MADV_WIPEONFORK) != 0) {
    munmap(page, size);
    return nullptr;
  }
  return ::new (page) std::atomic<pid_t>(0);
}

std::atomic<unsigned> forks_begun{0};
std::atomic<unsigned> forks_finished{0};

// If the handlers cannot be installed, a fork seems to be in progress for ever. Only the forking thread
// exists in a child, so no other fork is in progress there.
bool count_forks() noexcept {
  const auto in_child = [] { forks_finished = forks_begun.load(); };
  if (pthread_atfork([] { ++forks_begun; }, [] { ++forks_finished; }, in_child) != 0) ++forks_begun;
  return true;
}

// Not on first use: a child that was forked meanwhile would wait for ever for that initialization to end.
[[maybe_unused]] const bool counts_forks = count_forks();

}  // namespace

ForkWatch::ForkWatch() noexcept : finished_(forks_finished) {}

bool ForkWatch::happened() const noexcept {
  return forks_begun != finished_;
}

pid_t process_id() noexcept {
  static std::atomic<pid_t>* const known = wiped_in_children();
  if (known == nullptr) return ::getpid();
  pid_t id = known->load(std::memory_order_relaxed);
  if (id == 0) {
    id = ::getpid();
    known->store(id, std::memory_order_relaxed);
  }
  return id;
}

std::string program_name() {
  return program_invocation_short_name;
}

std::string machine_name() {
  std::array<char, HOST_NAME_MAX + 1> name{};
  ::gethostname(name.data(), name.size() - 1);
  return name.data();
}

}  // namespace redlock::os
