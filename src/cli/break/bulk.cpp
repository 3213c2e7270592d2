#include "cli/break/bulk.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "admin/locks/break_locks.h"
#include "cli/acquire/refusal.h"
#include "cli/break/bulk_report.h"
#include "cli/break/dialog.h"
#include "cli/display/lock_table.h"
#include "cli/display/table.h"
#include "cli/list/list_text.h"
#include "cli/system/name_text.h"

namespace redlock::cli {

namespace {

struct BulkPlan {
  std::vector<BulkLock> locks;
  // The locks to pass to the library, and their positions in `locks`. Those that seem free are among them,
  // because only the library tells whether the nodes may have lost their keys.
  std::vector<admin::BreakTarget> targets;
  std::vector<std::size_t> positions;
  // Set if nodes may have lost the keys of further locks that match. Those that were found are still broken.
  std::optional<Failure> incomplete;
};

std::optional<Failure> obstacle(const ClientOptions& client, admin::Inspection seen) {
  seen.name = shown_name(seen.name);
  if (auto foreign = foreign_key(client, seen, "if the key is unused, delete it with redis-cli"))
    return foreign;
  const auto answered = std::ranges::count(seen.nodes, Cause::none, &admin::NodeKey::cause);
  if (answered > std::ssize(seen.nodes) / 2) return std::nullopt;
  Error error{ErrorCode::no_quorum, {}, {}, {}};
  for (const admin::NodeKey& key : seen.nodes) {
    if (is_denied(key.cause)) error.code = ErrorCode::denied;
    if (key.cause != Cause::none)
      error.nodes.push_back({key.node, Vote::unknown, key.cause, key.text, key.elapsed, {}});
  }
  return failure(client, error, seen.name);
}

bool has_nothing_to_break(const ClientOptions& client, const admin::Inspection& seen) {
  return seen.verdict == admin::Verdict::free && !admin::has_lasting_key(seen, client);
}

void add_to_plan(const ClientOptions& client, const LockName& name, admin::Inspection seen, BulkPlan& plan) {
  const bool is_free = has_nothing_to_break(client, seen);
  const bool is_leftover = !is_free && seen.verdict == admin::Verdict::free;
  if (is_leftover) seen.verdict = admin::Verdict::split;  // so the keys of all owners are targets
  const std::string_view state = is_free                                 ? "-"
                                 : is_leftover                           ? "leftover"
                                 : seen.verdict == admin::Verdict::split ? "split votes"
                                                                         : "unknown";
  BulkLock lock{held_lock(seen, std::chrono::system_clock::now())
                    .value_or(HeldLock{.name = seen.name, .token = {}, .state = state})};
  lock.failure = obstacle(client, seen);
  if (lock.failure) {
    lock.result = BulkLock::Result::failed;
    if (!lock.seen.state.empty()) lock.seen.state = "-";
  } else {
    if (is_free) lock.result = BulkLock::Result::nothing;
    plan.targets.push_back(admin::break_target(name, seen));
    plan.positions.push_back(plan.locks.size());
  }
  plan.locks.push_back(std::move(lock));
}

// Only reads.
expected<BulkPlan, Failure> make_plan(const ClientOptions& client, const BreakArguments& arguments,
                                      const std::vector<GivenName>& given, const std::stop_token& stop,
                                      const ShowProgress& show) {
  std::vector<LockName> names;
  std::set<LockName> named;
  BulkPlan plan;
  for (const GivenName& one : given)
    if (named.insert(one.name).second) names.push_back(one.name);
  if (arguments.pattern) {
    const auto searching = [&](std::size_t read, std::size_t keys) { show(search_text(read, keys)); };
    const auto found = admin::find_locks_and_leftovers(client, {*arguments.pattern, searching, stop});
    if (!found) return unexpected<Failure>(failure(client, found.error()));
    plan.incomplete = incomplete_search(client, *found);
    const auto was_searched = [](const NodeReport& node) {
      return node.cause == Cause::none || admin::was_searched_in_vain(node);
    };
    const bool has_read_enough =
        2 * std::ranges::count_if(found->nodes, was_searched) >= std::ssize(found->nodes);
    if (plan.incomplete && (found->names.empty() || !has_read_enough))
      return unexpected<Failure>(std::move(*plan.incomplete));
    for (const LockName& name : found->names)
      if (!named.contains(name)) names.push_back(name);
  }
  std::size_t next = 0;
  const auto read = admin::inspect_in_steps(client, names, [&](const std::vector<admin::Inspection>& step) {
    for (const admin::Inspection& seen : step) {
      if (next < named.size() || !has_nothing_to_break(client, seen))
        add_to_plan(client, names[next], seen, plan);
      ++next;
    }
    show(asking_text(names.size(), static_cast<int>(next * 100 / names.size())));
    return !stop.stop_requested();
  });
  if (!read) return unexpected<Failure>(failure(client, read.error()));
  return plan;
}

Failure interrupted_early(int signal) {
  return cancelled(kSignalBase + signal,
                   fmt::format("interrupted by {}; no lock was broken", signal_name(signal)));
}

// Shows the plan, and returns a failure unless the user agrees to it.
std::optional<Failure> confirm_plan(const ClientOptions& client, const std::vector<BulkLock>& locks, bool now,
                                    Signals& signals, const Output& output) {
  std::size_t count = 0;
  std::chrono::milliseconds longest{0};
  for (const BulkLock& lock : locks) {
    if (lock.result != BulkLock::Result::would_break) continue;
    ++count;
    longest = std::max(longest, lock.seen.left.value_or(client.max_ttl));
  }
  if (count == 0) return std::nullopt;
  const std::string effect = now ? "Running holders would continue as if they still held their locks."
                             : longest > client.max_ttl
                                 ? "Some TTLs exceed max_ttl. Holders that acquired such a lock through an "
                                   "agent will not be notified and may keep working."
                                 : expected_wait(client, longest);
  Output::show(bulk_table(locks, STDERR_FILENO, output) + "\n" +
               indented(effect, terminal_width(STDERR_FILENO)));
  const Confirmation answer = ask_to_confirm(
      fmt::format("Break {}{}? [y/N] ", counted_locks(count), now ? " immediately" : ""), signals);
  if (answer.signal != 0) return interrupted_early(answer.signal);
  if (!answer.yes) return cancelled(number(Exit::held), "no lock was broken; answer y to confirm");
  return std::nullopt;
}

void note_error(const ClientOptions& client, const Error& error, int signal, BulkLock& lock) {
  const bool was_free = lock.result == BulkLock::Result::nothing;
  if (was_free && (error.code == ErrorCode::contended || error.code == ErrorCode::cancelled)) return;
  const std::string name = shown_name(lock.seen.name);
  if (error.code == ErrorCode::cancelled) {
    lock.result = BulkLock::Result::skipped;
    lock.failure = cancelled(kSignalBase + signal, fmt::format("interrupted by {}; '{}' was not broken",
                                                               signal_name(signal), name));
    return;
  }
  const bool has_changed = error.code == ErrorCode::contended;
  lock.result = has_changed ? BulkLock::Result::changed : BulkLock::Result::failed;
  lock.failure = failure(client, has_changed ? Error{error.code, error.detail, {}, {}} : error, name);
}

void note_break(const admin::Break& broken, int signal, BulkLock& lock) {
  lock.waited = broken.waited;
  lock.expires_in = broken.expires_in;
  if (broken.result == admin::BreakResult::nothing) {
    lock.result = BulkLock::Result::nothing;
  } else if (broken.result == admin::BreakResult::interrupted) {
    lock.result = BulkLock::Result::interrupted;
    lock.failure =
        cancelled(kSignalBase + signal,
                  fmt::format("interrupted by {}: '{}' was revoked and stays blocked for another {}",
                              signal_name(signal), shown_name(lock.seen.name), time_text(broken.expires_in)));
  } else {
    lock.result = BulkLock::Result::broken;
    lock.is_partial =
        broken.expires_in.count() > 0 || !std::ranges::all_of(broken.nodes, &admin::BrokenKey::broken);
    lock.outlasts_wait = std::ranges::any_of(broken.nodes, [&](const admin::BrokenKey& key) {
      return key.broken && key.found.time_left > broken.waited;
    });
  }
}

std::optional<Failure> carry_out(const ClientOptions& client, BulkPlan& plan, bool now, Signals& signals,
                                 const Output& output) {
  expected<std::vector<expected<admin::Break, Error>>, Error> results;
  const auto work = [&](const std::stop_token& stop, const ShowProgress& show) {
    const auto waiting = [&](std::chrono::milliseconds left) {
      show(fmt::format("revoked; the last lease expires in {} (^C to stop waiting)", time_text(left)));
    };
    const auto revoking = [&](std::size_t done) {
      show(fmt::format("revoking {} ({}%)", counted_locks(plan.targets.size()),
                       done * 100 / plan.targets.size()));
    };
    results =
        admin::break_locks(client, plan.targets, {.now = now, .progress = waiting, .stop = stop}, revoking);
  };
  const int signal = work_until_signal(work, signals, output);
  if (!results) return failure(client, results.error());
  for (std::size_t i = 0; i < results->size(); ++i) {
    const auto& result = (*results)[i];
    BulkLock& lock = plan.locks[plan.positions[i]];
    result ? note_break(*result, signal, lock) : note_error(client, result.error(), signal, lock);
  }
  return std::nullopt;
}

}  // namespace

int break_in_bulk(const ClientOptions& client, const BreakArguments& arguments,
                  const std::vector<GivenName>& given, Signals& signals, Output& output) {
  expected<BulkPlan, Failure> plan;
  const auto work = [&](const std::stop_token& stop, const ShowProgress& show) {
    plan = make_plan(client, arguments, given, stop, show);
  };
  if (const int signal = work_until_signal(work, signals, output))
    return output.fail(interrupted_early(signal));
  if (!plan) return output.fail(plan.error());
  if (!arguments.dry_run && !plan->targets.empty()) {
    auto failed =
        arguments.yes ? std::nullopt : confirm_plan(client, plan->locks, arguments.now, signals, output);
    if (!failed) failed = carry_out(client, *plan, arguments.now, signals, output);
    if (failed) return output.fail(*failed);
  }
  const int code = report_bulk(plan->locks, arguments, output);
  if (!plan->incomplete || code > number(Exit::not_held)) return code;
  output.leave_stdout();
  return output.fail(*plan->incomplete);
}

}  // namespace redlock::cli
