// Lets scripts/lua-conditions run these tests with its own copies of the scripts, so that the library needs
// no switch.
#include <gtest/gtest.h>
#include <openssl/sha.h>

#include <cstdlib>
#include <deque>
#include <fstream>
#include <sstream>

#include "lock/core/base/hex.h"
#include "tests/lock/redis/scripts/named_scripts.h"

namespace redlock::redis {
namespace {

class MutatedScripts : public testing::Environment {
 public:
  void SetUp() override {
    const char* const folder = std::getenv("CONDITIONS_LUA");
    if (folder == nullptr) return;
    for (const auto& [name, script] : named_scripts()) {
      const Script* const in_slot = &script->for_node(Tag("any"));
      const std::string path = std::string(folder) + "/" + name;
      replace(*in_slot, path + ".slot.lua", nullptr);
      replace(*script, path + ".lua", in_slot);
    }
  }

 private:
  void replace(const Script& script, const std::string& path, const Script* in_slot) {
    const char* const mutant = std::getenv("CONDITIONS_MUTANT");
    const std::ifstream file(path);
    ASSERT_TRUE(file.is_open()) << path;
    std::ostringstream stream;
    stream << "local active_mutant = " << (mutant != nullptr ? mutant : "nil") << "\n" << file.rdbuf();
    const std::string& text = texts_.emplace_back(stream.str());
    std::string digest(SHA_DIGEST_LENGTH, '0');
    SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(),
         reinterpret_cast<unsigned char*>(digest.data()));
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): the object itself is not const
    const_cast<Script&>(script) = Script(text, texts_.emplace_back(core::hex(digest)), in_slot);
  }

  std::deque<std::string> texts_;  // a Script does not own its text
};

[[maybe_unused]] const auto* const kMutatedScripts = testing::AddGlobalTestEnvironment(new MutatedScripts);

}  // namespace
}  // namespace redlock::redis
