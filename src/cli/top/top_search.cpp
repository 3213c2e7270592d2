#include "cli/top/top_search.h"

#include <utility>
#include <vector>

#include "cli/list/list_text.h"

namespace redlock::cli {

std::optional<expected<Searched, Error>> LockSearch::next(std::chrono::milliseconds timeout) {
  if (!running_.valid()) {
    if (Clock::now() < due_) return std::nullopt;
    running_ = std::async(std::launch::async, [this] {
      const auto begun = Clock::now();
      auto searched = search();
      const auto end = Clock::now();
      if (!searched) return searched;
      due_ = end +
             rest_after(end - begun, searched->found, searched->locks ? searched->locks->unclear.size() : 0);
      if (searched->locks) std::vector<LockName>().swap(searched->found.names);
      return searched;
    });
  }
  if (running_.wait_for(timeout) != std::future_status::ready) return std::nullopt;
  return running_.get();
}

expected<Searched, Error> LockSearch::search() {
  const auto searching = [this](std::size_t read, std::size_t keys) {
    progress_.set(search_text(read, keys));
  };
  auto found =
      admin::find_locks(client_, {.pattern = pattern_, .progress = searching, .stop = stop_.get_token()});
  if (!found) return unexpected<Error>(std::move(found.error()));
  if (found->names.size() <= kFewLocks || stop_.stop_requested()) return Searched{std::move(*found)};
  const std::vector<LockName>& names = found->names;
  const auto asking = [&](int percent) { progress_.set(asking_text(names.size(), percent)); };
  auto locks = look_at_locks(client_, names, asking, stop_.get_token());
  if (!locks) return unexpected<Error>(std::move(locks.error()));
  return Searched{std::move(*found), std::move(*locks)};
}

}  // namespace redlock::cli
