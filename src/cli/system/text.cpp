#include "cli/system/text.h"

#include <fmt/format.h>

#include <ctime>

namespace redlock::cli {

std::string clock_of_wall() {
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  ::localtime_r(&now, &local);
  return fmt::format("{:02}:{:02}:{:02}", local.tm_hour, local.tm_min, local.tm_sec);
}

}  // namespace redlock::cli
