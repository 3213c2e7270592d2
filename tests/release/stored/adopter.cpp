// Adopts a detached lease, and then dies without releasing it. The CLI has no command for that.
//
// usage: stored_adopter NODES NAME TOKEN
#include <redlock/redlock.h>

#include <chrono>
#include <cstdlib>
#include <iostream>

int main(int argc, char** argv) {
  using namespace std::chrono_literals;
  if (argc != 4) return 64;
  redlock::ClientOptions client;
  client.nodes = {argv[1]};
  client.max_ttl = 10min;
  client.min_node_timeout = 5s;
  client.connect_timeout = 20s;
  auto manager = redlock::LockManager::create(client).value();
  redlock::AcquireOptions options;
  options.ttl = 9min;
  const auto lease = manager.adopt(argv[2], redlock::Token::parse(argv[3]).value(), options);
  std::cout << (lease ? "adopted" : to_string(lease.error().code)) << std::endl;
  std::_Exit(0);
}
