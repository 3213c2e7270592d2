// Five masters for programs that use the guard, which is the default. Before each test they are marked ready,
// as an operator would do. Each test removes the marks at its end.
#pragma once

#include <stdexcept>

#include "redlock/guard_admin.h"
#include "tests/support/five_masters.h"

namespace redlock::test {

class ReadyMasters : public FiveMasters {
 protected:
  void SetUp() override {
    FiveMasters::SetUp();
    unmark();
    ClientOptions guarded = options();
    guarded.guard.enabled = true;
    const auto made = admin::init(guarded, {.force = true});
    if (!made || !made->done) throw std::runtime_error("the masters cannot be marked ready");
  }
  void TearDown() override {
    unmark();
    FiveMasters::TearDown();
  }

 private:
  static void unmark() {
    for (int i = 0; i < 5; ++i)
      if (servers()[i].running())
        servers()[i].command({"DEL", "redlock:guard", "redlock:voters", "redlock:settling"});
  }
};

}  // namespace redlock::test
