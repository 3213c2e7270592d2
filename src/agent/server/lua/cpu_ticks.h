// Measures the CPU time of the calling thread, and interrupts code that uses too much of it. This bounds
// Lua's interpreter, compiler, collector and libraries alike, without knowing what any of them costs.
//
// A timer on the thread's CPU clock sends SIGVTALRM, and each signal is one *tick*. Ticks that the thread
// misses are not made up for. So a stall counts as one tick at most, even if the kernel mistakes it for CPU
// time, as it may in a virtual machine. Reading the count needs no system call.
#pragma once

#include <chrono>
#include <cstdint>

namespace redlock::agent {

using Ticks = std::int64_t;
// The kernel checks CPU timers in its own timer interrupt, so a tick lasts 10 ms if CONFIG_HZ is 100.
constexpr std::chrono::microseconds kTick{4000};

// Starts the calling thread's timer, unless it is running. Returns false if the system has none to spare.
bool start_ticks();
constexpr const char* kNoTimer = "ERR cannot create a CPU timer; raise the agent's ulimit -i";
Ticks cpu_ticks();

// Calls `work`, and returns false if it was interrupted because cpu_ticks() exceeded `last`. Calls must not
// be nested.
//
// The interruption is a longjmp() from any instruction. So `work` must not hold an object with a destructor,
// and may allocate memory, take a lock or change data that is used afterwards only inside uninterrupted().
bool run_until(Ticks last, void (*work)(void*), void* argument);
// Interrupts the work of run_until() at once.
[[noreturn]] void interrupt();

void defer_interruption();
void allow_interruption();

// An interruption that falls into `work` happens when it has returned. `work` must not raise a Lua error.
template <class Work>
void uninterrupted(const Work& work) {
  defer_interruption();
  work();
  allow_interruption();
}

}  // namespace redlock::agent
