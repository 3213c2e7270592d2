// Reads the error that a mutex throws. Mutexes throw std::system_error, because std::lock_guard and the like
// cannot return errors.
#pragma once

#include <gtest/gtest.h>

#include <system_error>

namespace redlock::test {

// Returns the error code that `call` throws, or success if it throws nothing.
template <class Call>
std::error_code thrown_by(Call&& call) {
  try {
    call();
  } catch (const std::system_error& error) {
    EXPECT_STRNE(error.what(), "");
    return error.code();
  }
  return {};
}

}  // namespace redlock::test
