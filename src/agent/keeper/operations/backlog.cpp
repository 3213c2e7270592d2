#include "agent/keeper/operations/backlog.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "agent/keeper/state/contents.h"

namespace redlock::keeper {
namespace {

constexpr std::size_t kBytesPerLock = 1024;
// The pause between two passes for a lock. It grows with their number, which bounds the load on the nodes.
constexpr Micros kPause{250'000};
constexpr Micros kPauseForEachLock{200};
// A pass runs at most so many programs, so that the agent can serve others in between.
constexpr int kRunsInAPass = 32;
// While the nodes do not show a lock, only its latest programs are kept. Most others are older extensions.
constexpr std::size_t kMaxWaitingEntries = 8;
// A program runs on at most so many versions of its lock.
constexpr std::size_t kMaxVersions = 2;
// Enough for a peek, two promises and a release.
constexpr int kMarginsToWait = 4;

bool is_same(const KeyState& one, const KeyState& other) {
  return one.kind == other.kind && one.token == other.token && one.change == other.change;
}

bool concerns_a_held_lock(const Change& change) {
  return change.kind != Change::Kind::take && !change.is_counter && change.token != Token{} &&
         change.change && read_contents(change.before).type != Contents::Type::signal;
}

}  // namespace

std::shared_ptr<void> Backlog::count_memory(std::size_t bytes, Program::Script script) {
  usage_->bytes += bytes;
  auto& [programs, counted] = usage_->scripts[script.id];
  if (programs++ == 0) usage_->bytes += counted = script.bytes;
  return {nullptr, [usage = usage_, bytes, id = script.id](void* /*nothing*/) {
            usage->bytes -= bytes;
            if (--usage->scripts[id].first == 0) usage->bytes -= usage->scripts.extract(id).mapped().second;
          }};
}

void Backlog::add(FailedProgram failed, std::function<void()> answer) {
  auto memory =
      count_memory(failed.program.bytes + failed.names.size() * kBytesPerLock, failed.program.script);
  if (usage_->bytes > kMaxBytes) {
    if (!failed.acquires && gave_up) gave_up(*failed.names.begin());
    return nodes_.later(std::move(answer));
  }
  const auto entry =
      std::make_shared<Entry>(Entry{std::move(failed), ++entries_, nodes_.now(), std::move(memory)});
  for (const std::string& name : entry->failed.names) {
    if (auto written = store_.last_write(name)) entry->earlier.push_back(*written);
    queues_.try_emplace(name, nodes_).first->second.entries.push_back(entry);
  }
  catch_up(entry->failed.names, std::move(answer));
}

bool Backlog::has_any(const std::set<std::string>& names) const {
  return !queues_.empty() &&
         std::ranges::any_of(names, [this](const std::string& name) { return queues_.contains(name); });
}

void Backlog::catch_up(const std::set<std::string>& names, std::function<void()> then) {
  struct Wait {
    Nodes::Alarm alarm;
    std::function<void()> then;
    std::size_t passes = 0;
    void end() {
      alarm.clear();
      if (then) std::exchange(then, nullptr)();
    }
  };
  // What the nodes show afterwards may be the result of a later command.
  const auto seal = [this, names, last = entries_, then = std::move(then)] {
    for (const std::string& name : names)
      if (queues_.contains(name)) queues_.at(name).sealed = std::max(queues_.at(name).sealed, last);
    then();
  };
  const std::shared_ptr<Wait> wait(new Wait{Nodes::Alarm(nodes_), seal});
  wait->alarm.set(nodes_.now() + kMarginsToWait * nodes_.margin(), [wait] { wait->end(); });
  for (const std::string& name : names) {
    const auto queue = queues_.find(name);
    if (queue == queues_.end()) continue;
    ++wait->passes;
    queue->second.awaiting.emplace_back([wait] { --wait->passes == 0 ? wait->end() : void(); });
    pass(name);
  }
}

void Backlog::give_up() const {
  for (const auto& [name, queue] : queues_) {
    const bool releases = queue.deferred && queue.deferred->change.kind == Change::Kind::release;
    if (gave_up && (releases || !queue.entries.empty())) gave_up(name);
  }
}

// ---- passes

void Backlog::pass(const std::string& name) {
  LockQueue& queue = queues_.at(name);
  queue.is_due = std::exchange(queue.is_passing, true);
  if (queue.is_due) return;
  queue.alarm.clear();
  const auto peeked = [this, name, &queue, count = queue.entries.size(),
                       awaiting = std::exchange(queue.awaiting, {})](const Peek& peek) {
    run_entries(name, count, std::make_shared<const Peek>(peek));
    const std::shared_ptr<DeferredChange> deferred = queue.deferred;
    if (!deferred) return end_pass(name, awaiting);
    deferred->advance(nodes_, store_, peek, [=, this, &queue](DeferredChange::Result result) {
      if (result != DeferredChange::Result::open && queue.deferred == deferred) {
        queue.deferred = nullptr;
        queue.memory = nullptr;
      }
      if (result == DeferredChange::Result::dropped && gave_up) gave_up(name);
      if (result == DeferredChange::Result::released && publish)
        std::ranges::for_each(deferred->messages, publish);
      end_pass(name, awaiting);
    });
  };
  store_.peek(name, queue.deferred ? queue.deferred->change.token : Token{}, peeked);
}

void Backlog::end_pass(const std::string& name, const std::vector<std::function<void()>>& awaiting) {
  LockQueue& queue = queues_.at(name);
  queue.is_passing = false;
  if (queue.is_due) {
    pass(name);
  } else if (queue.deferred || !queue.entries.empty()) {
    const Micros pause = std::max(kPause, kPauseForEachLock * static_cast<std::int64_t>(queues_.size()));
    queue.alarm.set(nodes_.now() + pause, [this, name] { pass(name); });
  } else {
    queues_.erase(name);
  }
  for (const auto& then : awaiting) then();
}

// ---- from programs to deferred changes

// Only the first `count` entries were there when the peek was sent.
void Backlog::run_entries(const std::string& name, std::size_t count,
                          const std::shared_ptr<const Peek>& peek) {
  LockQueue& queue = queues_.at(name);
  int runs = 0;
  for (std::size_t at = 0; at < count; ++at) {
    Entry& entry = *queue.entries[at];
    if (entry.is_over) continue;
    auto& seen = entry.peeks[name];
    const bool is_new = !seen || !is_same(seen->state, peek->state) || seen->is_decided != peek->is_decided;
    if (is_new && entry.number > queue.sealed)
      entry.earlier.insert(entry.earlier.end(), peek->sightings.begin(), peek->sightings.end());
    if (runs >= kRunsInAPass) {
      queue.is_due = true;
      continue;
    }
    seen = peek;
    if (!is_new || entry.is_in_lane || entry.peeks.size() < entry.failed.names.size()) continue;
    if (const std::uint64_t rank = slow_.rank_of(entry.failed.program.rank); rank != 0) {
      run_in_lane(rank, queue.entries[at]);
    } else if (run(entry)) {
      ++runs;
    }
  }
  std::erase_if(queue.entries, [](const auto& entry) { return entry->is_over; });
  while (!queue.is_due && queue.entries.size() > kMaxWaitingEntries) {
    queue.entries.front()->is_over = true;
    queue.entries.pop_front();
  }
}

void Backlog::run_in_lane(std::uint64_t rank, const std::shared_ptr<Entry>& entry) {
  entry->is_in_lane = true;
  slow_.add(rank, [this, entry] {
    entry->is_in_lane = false;
    if (!entry->is_over) run(*entry);
  });
}

// Returns whether the program was run. If only a minority shows a lock, the program may fit the state that
// the other nodes will show, so it is kept unless it has made changes.
bool Backlog::run(Entry& entry) {
  const auto all_peeks = [&entry](auto is) {
    return std::ranges::all_of(entry.peeks,
                               [&is](const auto& named) { return named.second && is(*named.second); });
  };
  const FailedProgram& failed = entry.failed;
  if (!all_peeks([](const Peek& /*peek*/) { return true; })) return false;
  const bool is_shown =
      all_peeks([](const Peek& peek) { return peek.state.kind != KeyState::Kind::assumed; });
  const bool runs = is_shown && failed.sent.changes.empty();
  const FailedProgram::Effects effects = runs ? effects_of(entry) : failed.sent;
  const bool changes = std::ranges::any_of(effects.changes, concerns_a_held_lock);
  const bool is_decided = all_peeks([](const Peek& peek) { return peek.is_decided; });
  // Pollers send too many programs to keep them.
  entry.is_over = changes || is_decided || failed.acquires;
  for (const Change& change : effects.changes)
    if (concerns_a_held_lock(change)) defer(entry, change, effects);
  return runs;
}

// A write that is in doubt shows only while its node answers. So WATCH may have seen another version of the
// same value.
FailedProgram::Effects Backlog::effects_of(const Entry& entry) const {
  States states = presumed(entry);
  FailedProgram::Effects effects = entry.failed.run(states);
  KeyState& state = states.begin()->second;
  if (states.size() > 1 || !state.value || entry.failed.acquires) return effects;
  std::set<std::uint64_t> tried{state.change};
  for (const Sighting& one : entry.earlier) {
    const bool is_other_version =
        one == Sighting(state.token, one.change, *state.value) && tried.insert(one.change).second;
    if (!effects.changes.empty() || !is_other_version || tried.size() > kMaxVersions) continue;
    state.change = one.change;
    effects = entry.failed.run(states);
  }
  return effects;
}

// The states that Redis would have had when it received the program.
States Backlog::presumed(const Entry& entry) const {
  const auto age = std::chrono::floor<Millis>(core::elapsed(entry.received, nodes_.now()));
  States states;
  for (const auto& [name, peek] : entry.peeks) {
    KeyState& state = states.try_emplace(name, peek->state).first->second;
    if (state.left != kEndless) state.left += age;
    const DeferredChange* const deferred = queues_.at(name).deferred.get();
    if (deferred != nullptr && deferred->concerns(state.token, state.change))
      state = deferred->applied_to(state, entry.received);
  }
  return states;
}

void Backlog::defer(const Entry& entry, const Change& change, const FailedProgram::Effects& effects) {
  const auto queue = queues_.find(change.name);
  const bool releases = change.kind == Change::Kind::release;
  const bool is_new_value = !releases && change.value != change.before;
  const bool was_sent = !entry.failed.sent.changes.empty();
  const bool has_latch =
      std::ranges::any_of(effects.changes, [](const Change& one) { return one.kind == Change::Kind::take; });
  if (queue == queues_.end() || (releases && entry.failed.acquires)) return;
  const DeferredChange* earlier = queue->second.deferred.get();
  if (earlier != nullptr && !earlier->concerns(change.token, *change.change)) earlier = nullptr;
  if (earlier != nullptr && earlier->change.kind == Change::Kind::release) return;
  // A hash counts the levels of a reentrant lock. A client that repeats its command after the error would be
  // counted twice, so such a command only lengthens the keys.
  const bool counts =
      is_new_value && (has_latch || read_contents(change.before).type == Contents::Type::hash);
  if (counts && !entry.failed.acquires && entry.peeks.at(change.name)->state.left > nodes_.config().max_ttl &&
      gave_up)
    gave_up(change.name);
  if (!releases && change.keeps_ttl && (counts || !is_new_value || earlier != nullptr)) return;
  const auto deferred = std::make_shared<DeferredChange>(change, entry.received);
  if (was_sent && !counts) deferred->bases.insert(*change.change);
  // Once a new value may have taken effect, the old one may be back through a later command.
  if (!counts && !(was_sent && is_new_value)) {
    if (earlier != nullptr && earlier->change.before == change.before)
      deferred->bases.insert(earlier->bases.begin(), earlier->bases.end());
    for (const Sighting& one : entry.earlier)
      if (one == Sighting(change.token, one.change, change.before)) deferred->bases.insert(one.change);
  }
  deferred->has_latch = has_latch;
  if (const KeyState& shown = entry.peeks.at(change.name)->state; shown.token == change.token)
    deferred->may_shorten =
        shown.left - 2 * nodes_.margin() >
        change.ttl - std::chrono::floor<Millis>(core::elapsed(entry.received, nodes_.now()));
  // The peek may show this very change, although only a minority has it.
  if (was_sent && change.ttl_before - 2 * nodes_.margin() > change.ttl) deferred->may_shorten = true;
  if (earlier != nullptr && (earlier->may_shorten || earlier->change.ttl - 2 * nodes_.margin() > change.ttl))
    deferred->may_shorten = true;
  deferred->messages = effects.messages;
  queue->second.deferred = deferred;
  queue->second.memory = count_memory(kBytesPerLock + change.value.size() + change.before.size() +
                                      deferred->messages.size() * Message::kMaxBytes);
  if (entry.failed.names.size() > 1 || !queue->second.is_passing) pass(change.name);
}

}  // namespace redlock::keeper
