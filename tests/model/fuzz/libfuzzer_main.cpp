// libFuzzer's entry point. The build defines REDLOCK_FUZZ_TARGET, the target that it calls.
#include "tests/model/fuzz/targets.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  redlock::fuzz::REDLOCK_FUZZ_TARGET(data, size);
  return 0;
}
