#include "lock/core/base/duration_text.h"

#include <cstdint>

namespace redlock::core {

std::string duration_text(std::chrono::milliseconds time) {
  using std::chrono::hours, std::chrono::minutes, std::chrono::seconds;
  if (time < seconds(1)) return std::to_string(time.count()) + "ms";
  const auto two = [](std::int64_t all, const char* large, const char* small) {
    std::string text;
    if (all >= 60) text = std::to_string(all / 60) + large;
    if (all % 60 != 0) text += (text.empty() ? "" : " ") + std::to_string(all % 60) + small;
    return text;
  };
  const auto whole = std::chrono::round<seconds>(time);
  return whole < hours(1) ? two(whole.count(), "m", "s")
                          : two(std::chrono::round<minutes>(time).count(), "h", "m");
}

}  // namespace redlock::core
