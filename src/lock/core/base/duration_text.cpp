#include "lock/core/base/duration_text.h"

#include <cstdint>

namespace redlock::core {

std::string duration_text(std::chrono::milliseconds time) {
  using std::chrono::hours, std::chrono::minutes, std::chrono::seconds;
  if (time < seconds(1)) return std::to_string(time.count()) + "ms";
  const auto two = [](std::int64_t all, std::int64_t ratio, const char* large, const char* small) {
    std::string text;
    if (all >= ratio) text = std::to_string(all / ratio) + large;
    if (all % ratio != 0) text += (text.empty() ? "" : " ") + std::to_string(all % ratio) + small;
    return text;
  };
  if (time >= hours(48)) return two(std::chrono::round<hours>(time).count(), 24, "d", "h");
  const auto whole = std::chrono::round<seconds>(time);
  return whole < hours(1) ? two(whole.count(), 60, "m", "s")
                          : two(std::chrono::round<minutes>(time).count(), 60, "h", "m");
}

}  // namespace redlock::core
