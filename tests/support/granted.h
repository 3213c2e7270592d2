// Asks whether an acquisition succeeded, for a test that does not want to keep the lock.
#pragma once

#include "redlock/lease_result.h"

namespace redlock::test {

template <class L>
bool granted(const expected<L, Error>& result) {
  return result.has_value();
}

}  // namespace redlock::test
