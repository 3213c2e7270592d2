#include "admin/base/wait_queue.h"

#include <cstdint>

#include "lock/redis/info.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {

std::vector<std::string_view> waiting_clients(std::string_view queue, std::string_view later,
                                              core::Millis now) {
  // The positions of two fields in a record: the id of the waiting client, and when its entry ends.
  constexpr std::size_t kId = 17;
  constexpr std::size_t kIdSize = 16;
  constexpr std::size_t kEnds = 89;
  constexpr std::size_t kEndsSize = 13;
  std::vector<std::string_view> waiting;
  if (!queue.empty() && queue.size() % kQueueRecord == 0) {
    queue.remove_prefix(kQueueRecord);  // the first record is no entry
    for (; !queue.empty(); queue.remove_prefix(kQueueRecord)) {
      const auto ends = parse_number<std::int64_t>(queue.substr(kEnds, kEndsSize));
      if (core::Millis{ends.value_or(0)} > now) waiting.push_back(queue.substr(kId, kIdSize));
    }
  }
  // The nodes remove clients that have exited from this list.
  if (later.size() % kLaterRecord == 0)
    for (; !later.empty(); later.remove_prefix(kLaterRecord)) waiting.push_back(later.substr(kId, kIdSize));
  return waiting;
}

}  // namespace redlock::redis
