// process_id() stores the id of the process. A forked child must get its own id instead of the stored one. So
// must a child of that child.
#include "lock/os/process.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

namespace redlock::os {
namespace {

// Calls process_id() twice, because only the second call can return a stored id.
bool is_getpid() {
  const pid_t asked = process_id();
  const pid_t remembered = process_id();
  return asked == ::getpid() && remembered == ::getpid();
}

// Returns the result of `fn` in a child process.
template <class Fn>
bool in_child(Fn fn) {
  const pid_t child = ::fork();
  if (child == 0) ::_exit(fn() ? 0 : 1);
  int status = 0;
  return child > 0 && ::waitpid(child, &status, 0) == child && WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

TEST(ProcessId, EqualsGetpidInEveryGeneration) {
  EXPECT_TRUE(is_getpid());
  EXPECT_TRUE(in_child([] { return is_getpid() && in_child(is_getpid) && is_getpid(); }));
  EXPECT_TRUE(is_getpid());
}

}  // namespace
}  // namespace redlock::os
