// Lets scripts/lua-conditions run these tests with its own copies of the scripts, so that the library needs no switch.
#include <gtest/gtest.h>

#include <cstdlib>
#include <deque>
#include <fstream>
#include <sstream>

#include "tests/lock/redis/scripts/named_scripts.h"

namespace redlock::redis {
namespace {

class MutatedScripts : public testing::Environment {
 public:
  void SetUp() override {
    const char* const folder = std::getenv("CONDITIONS_LUA");
    if (folder == nullptr) return;
    const char* const mutant = std::getenv("CONDITIONS_MUTANT");
    for (const auto& [name, script] : named_scripts()) {
      const std::ifstream file(std::string(folder) + "/" + name + ".lua");
      ASSERT_TRUE(file.is_open()) << name;
      std::ostringstream text;
      text << "local active_mutant = " << (mutant != nullptr ? mutant : "nil") << "\n" << file.rdbuf();
      // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): the object itself is not const
      *const_cast<Script*>(script) = Script(texts_.emplace_back(text.str()));
    }
  }

 private:
  std::deque<std::string> texts_;  // a Script does not own its text
};

[[maybe_unused]] const auto* const kMutatedScripts = testing::AddGlobalTestEnvironment(new MutatedScripts);

}  // namespace
}  // namespace redlock::redis
