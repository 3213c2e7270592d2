#include "cli/system/text.h"

#include "lock/config/text/url_parts.h"

namespace redlock::cli {

std::vector<std::string_view> split(std::string_view text, char separator) {
  auto parts = options::split_at(text, separator);
  if (parts.back().empty()) parts.pop_back();
  return parts;
}

std::string time_of_day(std::time_t time) {
  std::tm local{};
  ::localtime_r(&time, &local);
  return fmt::format("{:02}:{:02}:{:02}", local.tm_hour, local.tm_min, local.tm_sec);
}

}  // namespace redlock::cli
