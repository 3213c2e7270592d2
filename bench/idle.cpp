#include "idle.h"

#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "async_worker.h"
#include "loop.h"
#include "redlock/observer.h"

namespace redlock::bench {

namespace {

constexpr int kUnderWay = 64;  // how many clients connect at the same time

class Crowd {
 public:
  explicit Crowd(const Arguments& a) : arguments_(a) {}

  void gather() {
    for (int i = 0; i < kUnderWay; ++i) add();
    while (ready_ < arguments_.n) uv_run(loop(), UV_RUN_ONCE);
  }

  // Each client takes and releases its lock once more, all at the same time. Returns how long each waited for
  // it, in µs.
  std::vector<double> take_all() {
    std::vector<double> waits;
    int done = 0;
    for (std::size_t i = 0; i < clients_.size(); ++i) {
      const double began = micros_now();
      auto call = clients_[i]->acquire(arguments_.prefix + std::to_string(i), acquire_options(arguments_, {}),
                                       [&, began](expected<AsyncLease, Error> lease) {
                                         if (!lease) give_up(lease.error());
                                         waits.push_back(micros_now() - began);
                                         (void)lease->release([&](Released) { ++done; });
                                       });
      if (!call) give_up(call.error());
    }
    while (done < arguments_.n) uv_run(loop(), UV_RUN_ONCE);
    return waits;
  }

 private:
  void add() {
    if (begun_ == arguments_.n) return;
    const std::string name = arguments_.prefix + std::to_string(begun_++);
    ClientOptions options = client_options(arguments_);
    // The client tells an observer the state of each node every second, so it verifies the nodes as often.
    if (arguments_.observe != 0) options.observer = std::make_shared<Observer>();
    auto made = AsyncClient::create(loop(), std::move(options));
    if (!made) give_up(made.error());
    AsyncClient& client = *clients_.emplace_back(std::make_unique<AsyncClient>(std::move(*made)));
    auto call =
        client.acquire(name, acquire_options(arguments_, {}), [this](expected<AsyncLease, Error> lease) {
          if (!lease) give_up(lease.error());
          (void)lease->release([this](Released) {
            ++ready_;
            add();
          });
        });
    if (!call) give_up(call.error());
  }

  const Arguments& arguments_;
  std::vector<std::unique_ptr<AsyncClient>> clients_;
  int begun_ = 0;
  int ready_ = 0;
};

// Lets the loop run for so many milliseconds.
void rest(int time) {
  const double end = micros_now() + time * 1e3;
  uv_timer_t timer{};
  uv_timer_init(loop(), &timer);
  uv_timer_start(
      &timer, [](uv_timer_t*) {}, static_cast<std::uint64_t>(time), 0);
  while (micros_now() < end) uv_run(loop(), UV_RUN_ONCE);
  bool closed = false;
  timer.data = &closed;
  uv_close(reinterpret_cast<uv_handle_t*>(&timer),
           [](uv_handle_t* handle) { *static_cast<bool*>(handle->data) = true; });
  run_until(closed);
}

}  // namespace

int run_idle(const Arguments& a) {
  Lines lines;
  Crowd crowd(a);
  print_ready();
  std::string line;
  if (!lines.next(line)) return 3;
  crowd.gather();
  std::printf("{\"clients\":%d}\n", a.n);
  std::fflush(stdout);
  while (lines.next(line)) {
    const Meter meter;
    std::vector<double> waits;
    if (line == "TAKE") {
      waits = crowd.take_all();
    } else {
      rest(std::atoi(line.c_str()));
    }
    std::printf(R"({"wall_us":%.0f,"cpu_us":%.0f,"wait_us":{"p50":%.0f,"p99":%.0f,"max":%.0f}})"
                "\n",
                meter.wall_us(), meter.cpu_us(), percentile(waits, 50), percentile(waits, 99),
                percentile(waits, 100));
    std::fflush(stdout);
  }
  return 0;  // the system closes the connections
}

}  // namespace redlock::bench
