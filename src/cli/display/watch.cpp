#include "cli/display/watch.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <exception>
#include <thread>

#include "cli/system/descriptor.h"
#include "cli/system/exit_code.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;
using Clock = std::chrono::steady_clock;

class Loop {
 public:
  Loop(Watched& watched, Screen& screen, Signals& signals)
      : watched_(watched), screen_(screen), signals_(signals) {}

  int run(milliseconds interval) {
    while (true) {
      const auto next = Clock::now() + interval;
      look();
      if (const auto code = watched_.show()) return *code;
      if (const auto code = wait(-1, next)) return *code;
    }
  }

 private:
  void look() {
    const Descriptor done = opened(::eventfd(0, EFD_CLOEXEC), "eventfd");
    std::exception_ptr error;
    std::jthread worker([&] {
      try {
        watched_.look();
      } catch (...) {
        error = std::current_exception();
      }
      ::eventfd_write(done.number(), 1);
    });
    // The thread may wait for silent nodes for seconds, and cannot be interrupted. It only reads from them,
    // so the CLI can end without it.
    if (const auto code = wait(done.number(), std::nullopt)) {
      screen_.leave();
      std::_Exit(*code);
    }
    worker.join();
    if (error) std::rethrow_exception(error);
  }

  // Waits until the descriptor is readable or the time has come. Returns an exit code if the CLI must end.
  std::optional<int> wait(int descriptor, std::optional<Clock::time_point> until) {
    while (true) {
      const auto left = std::chrono::ceil<milliseconds>(until.value_or(Clock::now()) - Clock::now());
      if (until && left <= milliseconds{0}) return std::nullopt;
      // poll() ignores negative descriptors.
      std::array<pollfd, 3> events = {{{signals_.descriptor(), POLLIN, 0},
                                       {descriptor, POLLIN, 0},
                                       {screen_.has_keys() ? STDIN_FILENO : -1, POLLIN, 0}}};
      ::poll(events.data(), events.size(),
             until ? static_cast<int>(std::min<long long>(left.count(), 60000)) : -1);
      if (const auto code = handle_signals()) return code;
      if (events[2].revents != 0)
        if (const auto code = read_keys()) return code;
      if ((events[1].revents & POLLIN) != 0) return std::nullopt;
    }
  }

  std::optional<int> read_keys() {
    std::array<char, 256> bytes{};
    const ssize_t size = ::read(STDIN_FILENO, bytes.data(), bytes.size());
    if (size <= 0) return errno == EINTR && size < 0 ? std::nullopt : std::optional(number(Exit::ok));
    return watched_.type({bytes.data(), static_cast<std::size_t>(size)});
  }

  std::optional<int> handle_signals() {
    while (const auto signal = signals_.next()) {
      switch (meaning(*signal)) {
        case SignalMeaning::end:
          screen_.leave();
          return kSignalBase + *signal;
        case SignalMeaning::stop:
          screen_.leave();
          signals_.stop(*signal, false);
          watched_.repaint();
          break;
        case SignalMeaning::information:  // usually the terminal has a new size
        case SignalMeaning::proceed:
          watched_.repaint();
          break;
        case SignalMeaning::child:
          break;
      }
    }
    return std::nullopt;
  }

  Watched& watched_;
  Screen& screen_;
  Signals& signals_;
};

}  // namespace

int watch(Watched& watched, Screen& screen, milliseconds interval, Signals& signals) {
  return Loop(watched, screen, signals).run(interval);
}

}  // namespace redlock::cli
