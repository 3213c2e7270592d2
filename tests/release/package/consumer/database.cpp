// A program that can use PostgreSQL because it is linked with that component. Nothing in it refers to the
// component. Both servers have Unix sockets that do not exist, so that it connects to none.
#include <redlock/redlock.h>

#include <iostream>

int main() {
  const auto linked = redlock::LockManager::create({.nodes = {"postgresql:///shop?host=/nonexistent"}});
  std::cout << (linked ? "ready" : linked.error().message()) << '\n';
  const auto other = redlock::LockManager::create({.nodes = {"mariadb:///shop?socket=/nonexistent/s"}});
  std::cout << (other ? "ready" : other.error().message()) << '\n';
}
