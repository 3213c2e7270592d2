// admin::heal was a single function in version 0.3, and a pair of overloads later. Code for either must
// compile.
#include <gtest/gtest.h>

#include <functional>
#include <future>
#include <string>
#include <vector>

#include "redlock/guard_admin.h"

namespace heal_function_test {
namespace {

namespace admin = redlock::admin;
using Names = std::vector<std::string>;
using Result = redlock::expected<admin::Init, redlock::Error>;
using Plain = Result(const redlock::ClientOptions&, const Names&);
using WithOptions = Result(const redlock::ClientOptions&, const Names&, const admin::HealOptions&);

// No call has a node to connect to.
void expect_all_invalid(const std::vector<Result>& results) {
  for (const Result& result : results)
    EXPECT_TRUE(!result && result.error().code == redlock::ErrorCode::invalid);
}

TEST(HealFunction, CanBePassedLikeASingleFunction) {
  const redlock::ClientOptions options;
  const auto copy = admin::heal;
  const auto address = &admin::heal;
  Plain* const pointer = &admin::heal;
  const std::function deduced = admin::heal;
  expect_all_invalid({std::async(admin::heal, options, Names{"a"}).get(),
                      std::async(&admin::heal, options, Names{"a"}).get(),
                      std::bind_front(admin::heal, options)(Names{"a"}), copy(options, {"a"}),
                      address(options, {"a"}), (*address)(options, {"a"}), pointer(options, {"a"}),
                      deduced(options, {"a"})});
}

TEST(HealFunction, CanBeCalledLikeTwoOverloads) {
  const redlock::ClientOptions options;
  const auto on_wait = [](std::chrono::milliseconds) {};
  WithOptions* const pointer = admin::heal;
  expect_all_invalid(
      {admin::heal({}, {"a"}), admin::heal(options, {"a"}, {}), admin::heal(options, {"a"}, {on_wait}),
       admin::heal(options, {"a"}, {.on_wait = on_wait}), heal(options, {"a"}, admin::HealOptions{}),
       pointer(options, {"a"}, {}), static_cast<WithOptions*>(&admin::heal)(options, {"a"}, {})});
  using admin::heal;
  expect_all_invalid({heal(options, {"a"}), heal(options, {"a"}, admin::HealOptions{})});
}

}  // namespace
}  // namespace heal_function_test
