// The locks that `list` and `top` show: finds out who holds them, selects and sorts them.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "cli/output/output.h"
#include "cli/settings/arguments.h"
#include "redlock/admin.h"

namespace redlock::cli {

// The order of the locks in `list` and `top`. A lock whose value is not known comes last.
enum class ListOrder {
  age,      // the oldest comes first
  left,     // the next to expire comes first
  waiting,  // the lock for which most clients wait comes first
  name
};

// Returns the value of --sort.
std::string_view to_string(ListOrder order);

struct ListArguments {
  std::string pattern = "*";
  ListOrder order = ListOrder::age;
  std::optional<std::chrono::milliseconds> older_than{};
  bool waited_for = false;  // only locks for which somebody waits
};

// Throws UsageError.
ListArguments read_list_arguments(const Input& input);

// A lock that one client holds, or several together.
struct HeldLock {
  std::string name;
  // For a shared lock, `token`, `holder` and `age` describe the client that has held it longest.
  std::string token;
  std::optional<admin::HolderInfo> holder{};       // empty: not known yet, or the client stored no note
  std::vector<admin::Holder> holders{};            // only of a shared lock: all that hold it
  std::optional<std::chrono::milliseconds> age{};  // empty if `holder` is empty
  std::optional<std::chrono::milliseconds> left{};
  std::optional<std::size_t> waiting{};  // empty: unknown
  std::string_view
      state{};  // for `top`: if the lock is no longer known to be held, a text to show instead of the holder
};

// What is known about locks that were searched for.
struct HeldLocks {
  std::vector<HeldLock> locks;
  std::vector<std::string> faulty;   // names whose keys have a fault, as `inspect` shows it
  std::vector<std::string> unclear;  // names of locks that may be held: too few nodes answered
  std::string refusal;  // a node's authentication or permission error for a lock in `unclear`; else empty
};

// Returns what `seen` says about a lock; empty if nobody holds it. `now` is the time for its age.
std::optional<HeldLock> held_lock(const admin::Inspection& seen, std::chrono::system_clock::time_point now);

// Up to this many locks, `top` and the exporter read all of them at every refresh. With more, they pause
// between two full reads (rest_after()).
inline constexpr std::size_t kFewLocks = 2000;

// Returns how long to pause after a search or a full read of the locks: ten times the time it `took`, to
// limit the load on the nodes. `unclear` is the number of names for which too few nodes answered. If the
// search was incomplete or most names are unclear, pause only for `took`: the time went into timeouts, and
// the result should be corrected soon.
inline std::chrono::steady_clock::duration rest_after(std::chrono::steady_clock::duration took,
                                                      const admin::FoundLocks& found, std::size_t unclear) {
  return found.complete && 2 * unclear <= found.names.size() ? 10 * took : took;
}

// A callback that receives a batch of locks, and the percentage of names that are done. Different threads
// call it, one at a time.
using TakeLocks = std::function<void(HeldLocks some, int percent)>;

// Asks the nodes who holds these locks, and passes the results to `take`. After `stop`, the rest is left out.
expected<void, Error> read_locks_in_steps(const ClientOptions& client, const std::vector<LockName>& names,
                                          const TakeLocks& take, const std::stop_token& stop = {});

// Like read_locks_in_steps(), but returns all results at once. `progress` gets each new percentage.
expected<HeldLocks, Error> look_at_locks(const ClientOptions& client, const std::vector<LockName>& names,
                                         const std::function<void(int percent)>& progress = {},
                                         const std::stop_token& stop = {});

// Removes the locks that the user does not want to see, and sorts the others.
void arrange(std::vector<HeldLock>& locks, const ListArguments& wanted);

// Returns a failure if `found` does not have all locks. It says which permission is missing, or which nodes.
std::optional<Failure> incomplete_search(const ClientOptions& client, const admin::FoundLocks& found);

}  // namespace redlock::cli
