#include "cli/list/list_locks.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <span>
#include <thread>
#include <tuple>
#include <utility>

#include "admin/locks/break_locks.h"
#include "cli/display/holder.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;
using std::chrono::system_clock;

// Each thread has connections of its own, and waits for the nodes most of the time. Few locks need only one.
constexpr std::size_t kMaxThreads = 4;
constexpr std::size_t kLocksPerThread = 250;
// A lock that is just being handed over looks like one with split votes. So look at it again after this time.
constexpr milliseconds kHandOver{200};

// Returns the client that has held a shared lock longest, if that is known of any.
const admin::Holder& first_of(const std::vector<admin::Holder>& holders) {
  return *std::min_element(holders.begin(), holders.end(),
                           [](const admin::Holder& a, const admin::Holder& b) {
                             return a.info && (!b.info || a.info->since < b.info->since);
                           });
}

void add(const admin::Inspection& seen, system_clock::time_point now, HeldLocks& result) {
  if (auto lock = held_lock(seen, now)) result.locks.push_back(std::move(*lock));
  if (!seen.faults.empty()) result.faulty.push_back(seen.name);
  if (seen.verdict != admin::Verdict::uncertain) return;
  result.unclear.push_back(seen.name);
  for (const admin::NodeKey& key : seen.nodes)
    if (is_denied(key.cause)) result.refusal = key.text;
}

// Inspects all names. Those whose votes are split go into `split` instead of the result.
expected<void, Error> look_once(const ClientOptions& client, std::span<const LockName> names,
                                const TakeLocks& take, const std::stop_token& stop,
                                std::vector<LockName>* split) {
  expected<void, Error> result;
  std::size_t done = 0;
  std::mutex mutex;  // for `result`, `done`, `take` and `split`
  const std::size_t threads = std::min((names.size() + kLocksPerThread - 1) / kLocksPerThread, kMaxThreads);
  const auto work = [&](std::size_t thread) {
    std::size_t next = names.size() * thread / threads;
    const auto part = names.subspan(next, names.size() * (thread + 1) / threads - next);
    auto ended = admin::inspect_in_steps(client, part, [&](const std::vector<admin::Inspection>& step) {
      HeldLocks some;
      const std::lock_guard lock(mutex);
      for (const admin::Inspection& seen : step) {
        if (split != nullptr && seen.verdict == admin::Verdict::split)
          split->push_back(names[next]);
        else
          add(seen, system_clock::now(), some);
        ++next;
      }
      done += step.size();
      take(std::move(some), static_cast<int>(done * 100 / names.size()));
      return result && !stop.stop_requested();
    });
    const std::lock_guard lock(mutex);
    if (!ended) result = std::move(ended);
  };
  {
    std::vector<std::jthread> others;
    for (std::size_t thread = 1; thread < threads; ++thread) others.emplace_back(work, thread);
    if (threads > 0) work(0);
  }
  return result;
}

template <class Value>
void append(std::vector<Value>& to, std::vector<Value>& from) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

// Returns the key for sorting in ascending order. Locks whose value is unknown come last.
auto sort_key(const HeldLock& lock, ListOrder order) {
  const auto rank = [](bool known, long long value) { return std::pair(known ? 0 : 1, value); };
  switch (order) {
    case ListOrder::age:
      return rank(lock.age.has_value(), -lock.age.value_or(milliseconds{0}).count());
    case ListOrder::left:
      return rank(lock.left.has_value(), lock.left.value_or(milliseconds{0}).count());
    case ListOrder::waiting:
      return rank(lock.waiting.has_value(), -static_cast<long long>(lock.waiting.value_or(0)));
    case ListOrder::name:
      break;
  }
  return rank(true, 0);
}

}  // namespace

std::string_view to_string(ListOrder order) {
  // The choices of --sort are in the order of the enumerators.
  return split(OptionName("sort")->choices, ' ').at(static_cast<std::size_t>(order));
}

ListArguments read_list_arguments(const Input& input) {
  ListArguments list;
  if (const std::string& pattern = input.line.arguments.at("PATTERN"); !pattern.empty())
    list.pattern = pattern;
  if (first_unprintable(list.pattern))
    reject("PATTERN is not printable UTF-8; use ? to match unprintable bytes");
  if (const auto order = input.settings.find("sort")) {
    if (auto error = value_error(*OptionName("sort"), "--sort", *input.line.text("sort"))) reject(*error);
    for (const ListOrder each : {ListOrder::left, ListOrder::waiting, ListOrder::name})
      if (order->text == to_string(each)) list.order = each;
  }
  list.older_than = input.settings.duration("older-than");
  list.waited_for = input.line.has("waited-for");
  return list;
}

std::optional<HeldLock> held_lock(const admin::Inspection& seen, system_clock::time_point now) {
  if (seen.verdict != admin::Verdict::held) return std::nullopt;
  HeldLock lock{.name = seen.name, .token = seen.owner, .holder = seen.info};
  if (!seen.holders.empty()) {
    const admin::Holder& first = first_of(seen.holders);
    lock.token = first.token;
    lock.holder = first.info;
    lock.holders = seen.holders;
  }
  if (lock.holder) lock.age = cli::age(*lock.holder, now);
  lock.left = seen.time_left;
  lock.waiting = seen.waiting;
  return lock;
}

expected<void, Error> read_locks_in_steps(const ClientOptions& client, const std::vector<LockName>& names,
                                          const TakeLocks& take, const std::stop_token& stop) {
  std::vector<LockName> split;
  auto result = look_once(client, names, take, stop, &split);
  if (!result || split.empty() || stop.stop_requested()) return result;
  std::this_thread::sleep_for(kHandOver);
  return look_once(
      client, split, [&](HeldLocks some, int) { take(std::move(some), 100); }, stop, nullptr);
}

expected<HeldLocks, Error> look_at_locks(const ClientOptions& client, const std::vector<LockName>& names,
                                         const std::function<void(int percent)>& progress,
                                         const std::stop_token& stop) {
  HeldLocks all;
  all.locks.reserve(names.size());
  int reported = -1;
  const auto take = [&](HeldLocks some, int percent) {
    append(all.locks, some.locks);
    append(all.faulty, some.faulty);
    append(all.unclear, some.unclear);
    if (all.refusal.empty()) all.refusal = std::move(some.refusal);
    if (progress && std::exchange(reported, percent) != percent) progress(percent);
  };
  if (auto done = read_locks_in_steps(client, names, take, stop); !done)
    return unexpected<Error>(std::move(done.error()));
  return all;
}

void arrange(std::vector<HeldLock>& locks, const ListArguments& wanted) {
  std::erase_if(locks, [&](const HeldLock& lock) {
    const bool young = wanted.older_than && (!lock.age || *lock.age < *wanted.older_than);
    return young || (wanted.waited_for && lock.waiting.value_or(0) == 0);
  });
  std::sort(locks.begin(), locks.end(), [&](const HeldLock& a, const HeldLock& b) {
    return std::tuple(sort_key(a, wanted.order), std::string_view(a.name)) <
           std::tuple(sort_key(b, wanted.order), std::string_view(b.name));
  });
}

std::optional<Failure> incomplete_search(const ClientOptions& client, const admin::FoundLocks& found) {
  if (found.complete) return std::nullopt;
  std::string nodes;
  for (const NodeReport& node : found.nodes)
    if (node.cause == Cause::permission && !admin::was_searched_in_vain(node))
      nodes += (nodes.empty() ? "" : ", ") + node.node;
  if (nodes.empty()) {
    const bool denied = std::ranges::any_of(found.nodes, is_denied, &NodeReport::cause);
    const bool is_settling = std::ranges::count(found.nodes, Cause::settling, &NodeReport::cause) > 0;
    return failure(client, Error{denied        ? ErrorCode::denied
                                 : is_settling ? ErrorCode::settling
                                               : ErrorCode::no_quorum,
                                 "the list of locks may be incomplete",
                                 found.nodes,
                                 {}});
  }
  return failure(
      ErrorCode::denied,
      fmt::format("the user is not allowed to search for locks; add +scan to its ACL on {}", nodes),
      found.nodes);
}

}  // namespace redlock::cli
