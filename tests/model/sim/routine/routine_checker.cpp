#include "tests/model/sim/routine/routine_checker.h"

#include <algorithm>
#include <map>

#include "lock/core/acquire/deadline.h"
#include "lock/core/base/ttl.h"
#include "lock/core/queue/heartbeats.h"
#include "tests/support/verify/history.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

class RoutineChecker {
 public:
  RoutineChecker(const std::deque<RoutineCall>& calls, const RoutineNetwork& network, const Swarm& swarm)
      : calls_(calls), network_(network), swarm_(swarm) {
    for (const RoutineCall& call : calls)
      for (const LockName& name : call.request.names()) by_name_[name.str()].push_back(&call);
  }

  RoutineResult check() {
    for (const RoutineCall& call : calls_) swarm_.agents ? check_commands(call) : check_call(call);
    return result_;
  }

 private:
  // The other calls that may have had keys or queue entries for its locks. A release is answered by a
  // majority, and reaches the other nodes later.
  [[nodiscard]] std::vector<const RoutineCall*> rivals_of(const RoutineCall& call, Micros until) const {
    const Period before{call.began - 2 * network_.longest_round_trip(), call.began};
    const Micros lingering = network_.round_trip_to_all(before) + network_.stalls(before);
    std::vector<const RoutineCall*> rivals;
    for (const LockName& name : call.request.names())
      for (const RoutineCall* other : by_name_.at(name.str()))
        if (other != &call && other->began <= until && other->ended >= call.began - lingering)
          rivals.push_back(other);
    return rivals;
  }

  [[nodiscard]] static bool has_room(const RoutineCall& call, const std::vector<const RoutineCall*>& rivals) {
    const core::Sharing sharing = call.request.sharing;
    if (sharing == core::Sharing::exclusive) return rivals.empty();
    const bool are_readers = sharing == core::Sharing::readers;
    // Calls of different clients may choose the same permit, and then compete for it.
    const auto is_compatible = [&](const RoutineCall* rival) {
      return rival->request.sharing == sharing && (are_readers || rival->who == call.who);
    };
    return std::ranges::all_of(rivals, is_compatible) &&
           (are_readers || rivals.size() < static_cast<std::size_t>(sharing));
  }

  // The time that the client and the nodes spend on the calls ahead of this one.
  [[nodiscard]] Micros work_before(const RoutineCall& call, Micros since) const {
    const auto first = std::ranges::lower_bound(calls_, since, {}, &RoutineCall::began);
    const auto last = std::ranges::upper_bound(calls_, call.answered, {}, &RoutineCall::began);
    return 2ms + 100us * (last - first);
  }

  // Whether the client's requests that may be unanswered, up to this call, exceed the initial limit of its
  // send window. The nodes still get those of calls that have given up.
  [[nodiscard]] bool exceeds_initial_limit(const RoutineCall& call, Micros reply_time) const {
    std::int64_t requests = 0;
    core::Millis shortest_ttl = core::ttl_of(call.request.options);
    for (const RoutineCall& other : calls_) {
      if (other.began > call.answered) break;
      if (other.who != call.who) continue;
      // A key that is handed over to a waiter has a shorter TTL.
      const bool may_queue = by_name_.at(other.request.name.str()).size() > 1;
      const core::Millis ttl = std::min<core::Millis>(core::ttl_of(other.request.options),
                                                      may_queue ? core::Heartbeats::kEntryTtl : 1h);
      if (other.ended >= call.began - ttl) shortest_ttl = std::min(shortest_ttl, ttl);
      const bool may_be_unanswered = other.answered >= call.began - (other.error ? reply_time : 0us);
      if (other.began <= call.began && may_be_unanswered) requests += std::ssize(other.request.names());
    }
    return requests > std::max<std::int64_t>(32, shortest_ttl / 40ms);
  }

  [[nodiscard]] Micros time_needed(const RoutineCall& call,
                                   const std::vector<const RoutineCall*>& other_shares) const {
    const core::LockRequest& request = call.request;
    const Period period{call.began, call.answered};
    const Micros trip = network_.round_trip(period);
    const Micros stalls = network_.stalls({call.began - trip, call.answered});
    const Micros earlier = call.began - stalls - 2 * network_.longest_round_trip();
    // A fencing token may need a second round, and a common one for several locks a third.
    // That also holds for the shares that a call must wait for.
    const auto is_fenced = [](const RoutineCall* one) { return one->request.options.fencing; };
    const bool waits_for_token = is_fenced(&call) || std::ranges::any_of(other_shares, is_fenced);
    std::int64_t trips = 1 + (waits_for_token ? std::ssize(request.names()) : 0);
    // A client asks for one share, and then for up to 64 at once. A call may just miss such a group.
    if (!other_shares.empty()) trips *= 4 + std::ssize(other_shares) / 64;
    if (exceeds_initial_limit(call, trip + stalls)) trips = std::max<std::int64_t>(trips, 4);
    // A connection takes two round trips. The simulated client retries one that meets a stall, after a pause.
    const Period before{earlier - swarm_.reconnect_max, call.answered};
    const Micros pause = network_.stalls(before) > 0us ? swarm_.reconnect_max : 0us;
    const bool connects = call.client_started >= before.from - network_.stalls(before);
    const Micros connecting = connects ? 2 * trip + pause : 0us;
    return trip * trips + stalls + connecting + work_before(call, earlier);
  }

  void check_call(const RoutineCall& call) {
    if (!call.error) return;
    const AcquireOptions& options = call.request.options;
    const bool tries = options.wait == 0ms;
    const Micros wait = tries ? core::try_timeout(options) : Micros{options.wait.value_or(24h)};
    const auto rivals = rivals_of(call, call.answered);
    const bool is_free = has_room(call, rivals);
    const std::string failure = "failed with " + std::string(to_string(*call.error));
    // If a call is too short for the slowest node, the quarantine of another one is a cause, too.
    const bool is_true =
        call.error == ErrorCode::too_slow || (call.error == ErrorCode::contended && !is_free) ||
        (call.error == ErrorCode::settling && network_.lacks_a_node({call.began, call.answered}));
    if (!is_true) return report("L13", call, failure);
    const bool was_refused = tries && call.error == ErrorCode::contended;
    if (!was_refused && call.answered < call.began + wait) return report("L10", call, failure + " early");
    if (is_free && wait >= time_needed(call, rivals))
      report("L10", call, failure + ", but needed only " + verify::seconds(time_needed(call, rivals)));
  }

  // Only a client that has or may have the lock is a reason to refuse it.
  void check_commands(const RoutineCall& call) {
    const auto rivals = rivals_of(call, call.agent_error.empty() ? call.answered : call.ended);
    if (!rivals.empty()) ++result_.contended;
    if (!call.agent_error.empty())
      return rivals.empty() ? report("A4", call, "got " + call.agent_error) : void(++result_.agent_errors);
    const bool has_holder = std::ranges::any_of(rivals, [&](const RoutineCall* rival) {
      return (rival->is_granted || !rival->agent_error.empty()) && rival->ended >= call.began;
    });
    if (!call.is_granted && !has_holder) report("A2", call, "was refused");
  }

  void report(const std::string& rule, const RoutineCall& call, const std::string& what) {
    result_.violations.push_back(rule + ": " + call.who + " asked for " + call.request.name.str() + " at " +
                                 verify::seconds(call.began) + ", and at " + verify::seconds(call.answered) +
                                 " " + what);
  }

  const std::deque<RoutineCall>& calls_;
  const RoutineNetwork& network_;
  const Swarm& swarm_;
  std::map<std::string, std::vector<const RoutineCall*>> by_name_;
  RoutineResult result_;
};

}  // namespace

RoutineResult check_routine(const std::deque<RoutineCall>& calls, const RoutineNetwork& network,
                            const Swarm& swarm) {
  return RoutineChecker(calls, network, swarm).check();
}

}  // namespace redlock::sim
