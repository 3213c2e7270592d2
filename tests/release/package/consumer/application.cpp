// An application that uses hiredis, libuv and OpenSSL itself, and counts under a lock from several threads.
//   usage: application CA-FILE URL...
#include <openssl/ssl.h>
#include <redlock/redlock.h>
#include <uv.h>

#include <future>
#include <iostream>
#include <thread>

// Declared here, so that one object file links with every version of hiredis.
extern "C" void* redisReaderCreate();
extern "C" void redisReaderFree(void* reader);

int main(int argc, char** argv) {
  redisReaderFree(redisReaderCreate());
  uv_run(uv_default_loop(), UV_RUN_NOWAIT);
  SSL_CTX_free(SSL_CTX_new(TLS_client_method()));

  auto manager =
      redlock::LockManager::create({.nodes = {argv + 2, argv + argc}, .tls = {.ca_file = argv[1]}});
  if (!manager) {
    std::cout << manager.error().message() << '\n';
    return 64;
  }
  int counter = 0;
  const auto count = [&] {
    constexpr auto kName = "a name that is stored on the heap";
    for (int round = 0; round < 49; ++round) {
      auto lease = manager->acquire(kName).value();
      ++counter;
      if (round % 2 == 0) lease.release();
    }
    const auto promise = std::make_shared<std::promise<redlock::Lease>>();
    auto granted = promise->get_future();
    if (!manager->acquire_async(kName, {}, [promise](auto lease) { promise->set_value(std::move(*lease)); }))
      return;
    const auto lease = granted.get();
    ++counter;
  };
  count();  // a single caller runs the event loop itself
  { const std::jthread threads[] = {std::jthread(count), std::jthread(count), std::jthread(count)}; }
  std::cout << counter << '\n';
}
