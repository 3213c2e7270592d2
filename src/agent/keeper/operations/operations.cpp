#include "agent/keeper/operations/operations.h"

#include <algorithm>
#include <utility>

#include "agent/keeper/commands/limits.h"
#include "agent/keeper/commands/signal_program.h"
#include "agent/keeper/operations/operation.h"
#include "agent/keeper/state/contents.h"
#include "lock/core/api/lock_request.h"

namespace redlock::keeper {
namespace {

using Kind = KeyState::Kind;

// How often a program may run before it fails. It runs again whenever another client has changed one of its
// locks.
constexpr int kMaxRuns = 400;
constexpr int kMaxCostlyRuns = 40;  // of a script or transaction
// The most programs that run in one loop iteration, and the most time for them. Then the loop serves renewals
// and other clients.
constexpr int kRunsAtOnce = 128;
constexpr Micros kTurn{2'000};
// A key that comes with the change of another lock, and lasts no longer than this, may be over before the
// reply.
constexpr Millis kMomentary{100};

bool takes(const Change& change) {
  return change.kind == Change::Kind::take;
}

bool is_same(const Change& one, const Change& other) {
  return one.name == other.name && one.kind == other.kind && one.value == other.value;
}

}  // namespace

Operations::Operations(Nodes& nodes, Store& store)
    : nodes_(nodes), store_(store), backlog_(nodes, store, slow_) {
  backlog_.publish = [this](const Message& message) { publish ? publish(message) : void(); };
}

void Operations::start(Program program, Done done) {
  const auto one = std::make_shared<Operation>(Operation{std::move(program), std::move(done), ++operations_});
  if (one->program.use == Program::Use::watches) one->arrived = nodes_.now();
  if (one->program.keys.size() > core::kMaxNames) {
    one->error = "ERR a command can use at most " + std::to_string(core::kMaxNames) + " keys";
    return make_ready(one);
  }
  for (const std::string& key : one->program.keys)
    one->names.insert(LockPlace{one->program.database, key}.name());
  for (const std::string& name : one->names) {
    auto& queue = queues_[name].operations;
    if (!queue.empty()) ++one->blocked_in;
    queue.push_back(one);
  }
  if (one->blocked_in == 0) make_ready(one);
}

void Operations::make_ready(const Shared& one) {
  ready_.push_back(one);
  if (!is_running_ && !std::exchange(is_planned_, true)) nodes_.later([this] { run_ready(); });
}

void Operations::run_ready() {
  is_planned_ = false;
  is_running_ = true;
  const Instant end = nodes_.now() + kTurn;
  for (int runs = 0; runs < kRunsAtOnce && !ready_.empty();) {
    if (runs > 0 && core::passed(end, nodes_.now())) break;
    const Shared one = std::move(ready_.front());
    ready_.pop_front();
    if (const std::uint64_t rank = slow_.rank_of(one->program.rank); rank != 0) {
      slow_.add(rank, [this, one] { advance(one); });
    } else {
      advance(one);
      ++runs;
    }
  }
  is_running_ = false;
  if (!ready_.empty() && !std::exchange(is_planned_, true)) nodes_.later([this] { run_ready(); });
}

void Operations::advance(const Shared& one) {
  if (one->is_confirming) return confirm(one);
  if (!std::exchange(one->has_caught_up, true) && backlog_.has_any(one->names)) {
    // A program that will reuse an error would only wait in vain, like the one before it.
    const auto* const known = said(*one, *one->names.begin());
    if (known == nullptr || *known) return backlog_.catch_up(one->names, [this, one] { make_ready(one); });
  }
  if (++one->runs > (one->program.rank ? kMaxCostlyRuns : kMaxRuns))
    one->error = "ERR too many concurrent changes to this lock; try again";
  if (one->error) return finish(one, Reply::error(*one->error));
  States states = one->states;
  // Use the remembered state only on the first run, and only for a program with one lock. With several locks,
  // some could already be changed when the nodes show that the remembered state of another is out of date.
  // Each extension changes a sorted set, and the backlog cannot apply a change of an outdated value (A6).
  if (std::exchange(one->trusts_memory, false) && one->names.size() == 1)
    if (KeyState known = store_.known(*one->names.begin()); known.remembered && !is_sorted_set(*known.value))
      states.emplace(*one->names.begin(), std::move(known));
  Transaction transaction = one->program.begin(states, one->now = nodes_.wall(), claims_);
  one->reply = one->program.run(transaction);
  const auto changes = transaction.changes();
  if (const auto wanted = transaction.wanted(); !wanted.empty()) return look(one, wanted);
  // The remembered state may be out of date. A change of that lock verifies it on the nodes. If the program
  // makes no such change, run it again without the remembered state.
  const auto checks_it = [&](const Change& change) { return change.name == *one->names.begin(); };
  if (states.size() != one->states.size() && std::none_of(changes.begin(), changes.end(), checks_it))
    return advance(one);
  // The key is changing hands, and the program cannot do with a placeholder for its value.
  const auto is_placeholder = [](const auto& named) { return named.second == placeholder(); };
  if (transaction.error() && std::erase_if(one->states, is_placeholder) > 0) return make_ready(one);
  one->error = transaction.error() ? transaction.error() : refusal_of(nodes_.config(), changes);
  for (const auto& [name, made] : one->made) {
    const auto is_made = [&made = made](const Change& change) { return is_same(change, made); };
    const bool is_harmless =
        made.kind == Change::Kind::extend && made.value == made.before && made.ttl >= states[name].left;
    if (!is_harmless && std::none_of(changes.begin(), changes.end(), is_made))
      one->error =
          "ERR the update was only partially applied because one of the locks expired or was modified by "
          "another client; the change to " +
          quoted_key(name) + " did take effect";
  }
  if (one->error) return finish(one, Reply::error(*one->error));
  if (awaited && changes.empty())
    for (const std::string& name : transaction.awaited()) awaited(name, states.at(name));
  one->signals = transaction.signals();
  one->messages = transaction.messages();
  one->is_second = false;
  one->second.clear();
  one->premises.clear();
  if (std::ranges::none_of(changes, takes)) return make(one, changes, states);
  std::vector<Change> first;
  for (const Change& change : changes) (takes(change) ? first : one->second).push_back(change);
  one->premises = transaction.premises();
  make(one, first, states);
}

// Runs the program again, on what its premises were after its takes. Of two programs that each take a lock
// because the other's is free, at least one sees the other's take here.
void Operations::confirm(const Shared& one) {
  one->is_confirming = false;
  if (!one->error) {
    Transaction transaction = one->program.begin(one->states, one->now, claims_);
    one->reply = one->program.run(transaction);
    const auto changes = transaction.changes();
    const auto is_made = [&](const Change& change) {
      if (!one->made.contains(change.name)) return false;
      const Change& made = one->made.at(change.name);
      return is_same(change, made) && change.ttl <= made.ttl;
    };
    one->is_refused = !transaction.wanted().empty() || changes.size() != one->made.size() ||
                      !std::ranges::all_of(changes, is_made);
  }
  on_all_made(one);
}

// ---- changes

void Operations::make(const Shared& one, const std::vector<Change>& changes, const States& states) {
  one->is_refused = false;
  const bool is_alone = changes.size() == 1 && !one->is_second;
  for (const Change& change : changes) {
    if (one->made.contains(change.name)) continue;
    const auto* const known = is_alone ? said(*one, change.name) : nullptr;
    if (known != nullptr &&
        (!*known || (change.kind == Change::Kind::take && known->value().kind != Kind::missing))) {
      see(*one, change.name, *known);
      return advance(one);
    }
    const auto state = states.find(change.name);
    ++one->missing;
    store_.make(change,
                [this, one, change, before = !is_alone && state != states.end() ? state->second : KeyState{},
                 asked_for = operations_](expected<Outcome, std::string> outcome) {
                  const bool is_taken = outcome && !outcome->made && change.kind == Change::Kind::take;
                  const bool is_down = !outcome && code_of(outcome.error()) == WireError::no_quorum;
                  hear(change.name, is_taken || is_down ? asked_for : 0,
                       outcome.map([](const Outcome&) { return KeyState{Kind::taken}; }));
                  on_made(*one, change, before, outcome);
                  if (--one->missing == 0) on_all_made(one);
                });
  }
  if (one->missing == 0) on_all_made(one);
}

void Operations::on_made(Operation& one, const Change& change, const KeyState& before,
                         const expected<Outcome, std::string>& outcome) {
  if (!outcome) {
    one.error = outcome.error();
    if (!takes(change)) one.in_doubt.push_back(change);
  } else if (!outcome->doubt.empty()) {
    one.error = outcome->doubt;
  } else if (!outcome->made) {
    one.is_refused = true;
    one.states.erase(change.name);
    if (change.kind == Change::Kind::take) one.states[change.name].kind = Kind::taken;
  } else {
    one.states[change.name] = before;  // a rerun must see the state from before this change
    Change& made = one.made.emplace(change.name, change).first->second;
    made.token = outcome->token;
    made.change = outcome->change;
    claims_.on_made(one.program.client, change, takes(change) ? made.token : change.token);
    // The reply must reach the client while the lock is still valid.
    const bool is_momentary = !one.second.empty() && change.ttl <= kMomentary;
    const bool promises_time = change.kind != Change::Kind::release && !change.keeps_ttl && !is_momentary;
    if (promises_time && outcome->valid_until != Instant{})
      one.good_until = core::within_both(one.good_until.value_or(outcome->valid_until), outcome->valid_until);
  }
}

// Called when all changes that were sent have a result. Goes on with the next step, or lets the program run
// again.
void Operations::on_all_made(const Shared& one) {
  if (!one->error && !one->is_refused) {
    if (!one->second.empty()) {
      one->is_second = true;
      return make(one, std::exchange(one->second, {}), one->states);
    }
    if (one->premises.empty()) return finish(one, std::move(one->reply));
    one->is_confirming = true;
    return look(one, std::exchange(one->premises, {}));
  }
  if (one->refusals++ == 0) one->first_refusal = nodes_.now();
  // A second change that got an error may have been made. Its takes then stay: libraries set such a key to
  // remember that they must not repeat the change.
  if (!one->error || !one->is_second) give_back_takes(*one);
  one->good_until.reset();
  make_ready(one);
}

// Each release names the id of the take, so a lock that a client has extended meanwhile stays.
void Operations::give_back_takes(Operation& one) {
  std::erase_if(one.made, [&](const auto& entry) {
    const Change& change = entry.second;
    if (change.kind != Change::Kind::take) return false;
    store_.make({.kind = Change::Kind::release,
                 .name = change.name,
                 .token = change.token,
                 .change = change.change,
                 .before = change.value},
                [](const auto&) {});
    one.states[change.name].kind = Kind::missing;
    return true;
  });
}

void Operations::leave_queues(const Operation& one) {
  for (const std::string& name : one.names) {
    const auto queue = queues_.find(name);
    auto& waiting = queue->second.operations;
    waiting.pop_front();
    if (waiting.empty()) {
      queues_.erase(queue);
    } else if (--waiting.front()->blocked_in == 0) {
      make_ready(waiting.front());
    }
  }
}

void Operations::finish(const Shared& one, Reply reply) {
  if (one->error) return fail(one, reply);
  leave_queues(*one);
  if (publish) std::ranges::for_each(one->messages, publish);
  one->missing = one->signals.size();
  if (one->missing == 0) return one->done(std::move(reply), one->good_until);
  one->reply = std::move(reply);
  for (const Change& change : one->signals) signal(one, change);
}

// Later programs start only once this one is in the backlog, so that they wait for it there.
void Operations::fail(const Shared& one, const Reply& reply) {
  const bool is_partial =
      !std::ranges::all_of(one->made, [](const auto& made) { return takes(made.second); });
  const bool may_repeat = reply.is_error(WireError::no_quorum) && !(is_partial && one->in_doubt.empty());
  const auto end = [this, one, reply, may_repeat] {
    const auto answer = [one, reply] { one->done(reply, std::nullopt); };
    auto failed = may_repeat ? FailedProgram::of(one->program, nodes_, claims_) : std::nullopt;
    leave_queues(*one);
    if (!failed) return answer();
    failed->sent = {one->in_doubt, one->messages};
    backlog_.add(std::move(*failed), answer);
  };
  const std::uint64_t rank = may_repeat ? slow_.rank_of(one->program.rank) : 0;
  rank == 0 ? end() : slow_.add(rank, end);
}

void Operations::signal(const Shared& one, const Change& change) {
  start(signal_program(change, nodes_),
        [this, one, name = change.name](const Reply& /*reply*/, auto /*until*/) {
          if (signalled) signalled(name);
          if (--one->missing == 0) one->done(std::move(one->reply), one->good_until);
        });
}

}  // namespace redlock::keeper
