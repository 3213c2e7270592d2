// Takes a lock on simulated nodes, and also on those of REDLOCK_NODES if that is set.
#include <redlock/async_client.h>
#include <redlock/redlock.h>
#include <redlock/testing.h>

#include <cstdlib>
#include <iostream>

namespace {

bool excludes(redlock::LockManager& locks, const char* where) {
  const auto lease = locks.acquire("consumer", {.wait = std::chrono::seconds(10)});
  if (!lease) std::cerr << lease.error().message() << '\n';
  const auto second = locks.try_acquire("consumer");
  if (!lease || second) return false;
  std::cout << "locked on " << where << " nodes\n";
  return true;
}

}  // namespace

int main() {
  if (redlock::AsyncClient::create(uv_default_loop(), {})) return 1;  // it has no nodes
  redlock::testing::World world;
  auto simulated = world.manager();
  if (!excludes(simulated, "simulated")) return 1;
  const char* nodes = std::getenv("REDLOCK_NODES");
  if (nodes == nullptr) return 0;
  auto real = redlock::LockManager::create({.nodes = {nodes}});
  return real && excludes(*real, "real") ? 0 : 1;
}
