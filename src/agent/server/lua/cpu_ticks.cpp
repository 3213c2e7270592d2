#include "agent/server/lua/cpu_ticks.h"

#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <time.h>
#include <unistd.h>

#include <atomic>

namespace redlock::agent {
namespace {

// What a thread shares with its signal handler. The barriers below keep the compiler from moving other code
// across a change.
struct TickState {
  volatile Ticks ticks = 0;
  volatile Ticks last = 0;
  volatile int deferrals = 0;
  sigjmp_buf* volatile exit = nullptr;  // null outside run_until()
};
constinit thread_local TickState tick_state;

void compiler_barrier() {
  std::atomic_signal_fence(std::memory_order_seq_cst);
}

void interrupt_if_due() {
  if (tick_state.exit != nullptr && tick_state.deferrals == 0 && tick_state.ticks > tick_state.last)
    interrupt();
}

void on_tick(int /*signal*/) {
  tick_state.ticks = tick_state.ticks + 1;
  interrupt_if_due();
}

void unblock_ticks() {
  sigset_t one;
  sigemptyset(&one);
  sigaddset(&one, SIGVTALRM);
  pthread_sigmask(SIG_UNBLOCK, &one, nullptr);
}

// It is never stopped, since it costs nothing while the thread is idle.
class TickTimer {
 public:
  TickTimer() = default;
  TickTimer(const TickTimer&) = delete;
  TickTimer& operator=(const TickTimer&) = delete;
  ~TickTimer() {
    if (is_running_) timer_delete(id_);
  }

  bool start() {
    if (is_running_) return true;
    struct sigaction action {};
    action.sa_handler = &on_tick;
    action.sa_flags = SA_RESTART;
    sigaction(SIGVTALRM, &action, nullptr);
    sigevent event{};
    event.sigev_notify = SIGEV_THREAD_ID;
    event.sigev_signo = SIGVTALRM;
#ifdef sigev_notify_thread_id
    event.sigev_notify_thread_id = gettid();
#else
    event._sigev_un._tid = gettid();  // glibc 2.36 lacks that name
#endif
    if (timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &id_) != 0) return false;
    unblock_ticks();
    const timespec period{0, std::chrono::nanoseconds(kTick).count()};
    const itimerspec times{period, period};
    timer_settime(id_, 0, &times, nullptr);
    return is_running_ = true;
  }

 private:
  timer_t id_{};
  bool is_running_ = false;
};

}  // namespace

bool start_ticks() {
  thread_local TickTimer timer;
  return timer.start();
}

Ticks cpu_ticks() {
  return tick_state.ticks;
}

bool run_until(Ticks last, void (*work)(void*), void* argument) {
  sigjmp_buf exit;
  // Saving the signal mask would cost a system call in every run. A jump out of the handler leaves only our
  // own signal blocked.
  if (sigsetjmp(exit, 0) != 0) {
    tick_state.deferrals = 0;
    unblock_ticks();
    return false;
  }
  tick_state.last = last;
  tick_state.exit = &exit;
  compiler_barrier();
  work(argument);
  compiler_barrier();
  tick_state.exit = nullptr;
  return true;
}

void interrupt() {
  sigjmp_buf& exit = *tick_state.exit;
  tick_state.exit = nullptr;
  siglongjmp(exit, 1);
}

void defer_interruption() {
  tick_state.deferrals = tick_state.deferrals + 1;
  compiler_barrier();
}

void allow_interruption() {
  compiler_barrier();
  tick_state.deferrals = tick_state.deferrals - 1;
  interrupt_if_due();
}

}  // namespace redlock::agent
