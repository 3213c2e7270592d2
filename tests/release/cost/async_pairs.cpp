// Acquires and releases a lock again and again through an AsyncClient, with or without an observer.
// compare_observer.py counts the instructions of both.
//
// async_pairs observed|plain TIMES URL...
#include <uv.h>

#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string_view>

#include "redlock/async_client.h"
#include "redlock/observer.h"

namespace {

struct Counter final : redlock::Observer {
  void on_lock(const redlock::LockEvent& event) override {
    if (event.kind == redlock::LockEventKind::acquired) ++acquired;
  }
  int acquired = 0;
};

class Pairs {
 public:
  Pairs(redlock::AsyncClient& client, int times) : client_(client), left_(times) {}

  void next() {
    const auto started = client_.acquire(
        "jobs/nightly/worker-1", {}, [this](redlock::expected<redlock::AsyncLease, redlock::Error> lease) {
          if (!lease) fail(lease.error());
          lease_ = std::move(*lease);
          const auto released = lease_.release([this](redlock::Released) {
            if (--left_ > 0) next();
          });
          if (!released) fail(released.error());
        });
    if (!started) fail(started.error());
  }
  [[nodiscard]] bool over() const { return left_ == 0; }

 private:
  [[noreturn]] static void fail(const redlock::Error& error) {
    std::fprintf(stderr, "async_pairs: %s\n", error.message().c_str());
    std::exit(1);
  }

  redlock::AsyncClient& client_;
  redlock::AsyncLease lease_;
  int left_;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc < 4) return 64;
  const int times = std::atoi(argv[2]);
  redlock::ClientOptions options;
  options.nodes.assign(argv + 3, argv + argc);
  options.min_node_timeout = std::chrono::seconds(5);  // valgrind makes the client slow
  options.connect_timeout = std::chrono::seconds(30);
  const auto counter = std::make_shared<Counter>();
  if (std::string_view(argv[1]) == "observed") options.observer = counter;

  uv_loop_t* const loop = uv_default_loop();
  auto client = redlock::AsyncClient::create(loop, options);
  if (!client) {
    std::fprintf(stderr, "async_pairs: %s\n", client.error().message().c_str());
    return 1;
  }
  Pairs pairs(*client, times);
  pairs.next();
  while (!pairs.over()) uv_run(loop, UV_RUN_ONCE);
  std::printf("%d\n", counter->acquired);
  std::fflush(stdout);
  std::_Exit(0);
}
