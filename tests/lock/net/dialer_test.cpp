// The look-up of a node's name while the name server hangs. This program has its own getaddrinfo(), which
// answers when the test says so.
#include <gtest/gtest.h>
#include <netdb.h>

#include <condition_variable>
#include <mutex>
#include <string>

#include "lock/net/socket/stream.h"
#include "lock/os/clocks.h"
#include "redlock/node_url.h"

namespace {

// Never destroyed: nothing waits for the thread of a look-up.
auto& mutex = *new std::mutex;
auto& changed = *new std::condition_variable;
bool answers = false;
int look_ups = 0;

}  // namespace

// The library calls this function instead of libc's.
extern "C" __attribute__((visibility("default"))) int getaddrinfo(const char*, const char*, const addrinfo*,
                                                                  addrinfo**) {
  std::unique_lock lock(mutex);
  ++look_ups;
  changed.notify_all();
  changed.wait(lock, [] { return answers; });
  return EAI_NONAME;
}

namespace redlock::net {
namespace {

NodeUrl url(const std::string& text) {
  return *parse_node_url(text);
}

TEST(Dialing, AttemptsShareALookUpThatHangs) {
  uv_loop_t loop{};
  uv_loop_init(&loop);
  Lifetime lifetime;
  StreamContext context{&loop, &lifetime};
  const NodeUrl node = url("redis://node.test");
  int attempts = 0;
  std::string error;
  {
    const auto failed = [&](const StreamError& why) {
      ++attempts;
      error = why.text;
    };
    Stream stream(context, {.moved = [] {}, .opened = {}, .received = {}, .failed = failed});
    const auto attempt = [&] {
      stream.open(node, os::transport_clock());
      stream.expire(os::transport_clock());
    };
    for (int i = 0; i < 10; ++i) attempt();
    EXPECT_EQ(attempts, 10);
    EXPECT_EQ(error, "the DNS lookup of node.test timed out");
    {
      std::unique_lock lock(mutex);
      changed.wait(lock, [] { return look_ups > 0; });
      EXPECT_EQ(look_ups, 1);
    }
    // The last attempt gets the answer to the first look-up.
    stream.open(node, os::transport_clock() + std::chrono::minutes(1));
    {
      const std::lock_guard lock(mutex);
      answers = true;
      changed.notify_all();
    }
    while (error == "the DNS lookup of node.test timed out") uv_run(&loop, UV_RUN_ONCE);
    EXPECT_TRUE(error.starts_with("cannot resolve node.test: ")) << error;
    EXPECT_EQ(look_ups, 1);
  }
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
}

}  // namespace
}  // namespace redlock::net
