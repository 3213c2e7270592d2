// Uses only redlock::lock. Its node does not exist, so the acquisition must fail for lack of a majority.
#include <redlock/redlock.h>

int main() {
  redlock::ClientOptions options;
  options.nodes = {"unix:///nonexistent/redis.sock"};
  auto locks = redlock::LockManager::create(options);
  if (!locks) return 2;
  const auto lease = locks->try_acquire("a");
  return !lease && lease.error().code == redlock::ErrorCode::no_quorum ? 0 : 1;
}
