#include "agent/keeper/jobs/read_job.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "lock/core/messages/holder_note.h"
#include "redlock/name.h"

namespace redlock::keeper {
namespace {

// After this many retries, a read gets an epoch of its own to make the nodes agree. It does not do so
// earlier, because that would interrupt the agent with the current epoch, which may be about to write.
constexpr int kRetriesBeforeEpoch = 2;

Seen no_holder(const Round& round, bool is_reserved = false) {
  Seen seen;
  seen.state.is_reserved = is_reserved;
  seen.state.is_counter = round.shows_counter();
  seen.state.kind = KeyState::Kind::missing;
  return seen;
}

// Describes the lock that a majority has.
Seen seen_in(const Round& round) {
  const NodeSet holders = round.owned_by(round.commonest());
  const Node source = round.newest(holders);
  Seen seen;
  seen.state.kind = KeyState::Kind::held;
  seen.state.token = round.at(source).found.owner;
  seen.key_ttl = round.ttl_on_quorum(holders);
  holders.each([&](Node node) {
    const core::Found& found = round.at(node).found;
    seen.waiting = std::max(seen.waiting, found.waiting);
    if (found.note.size() > seen.note.size() || (node == source && !found.note.empty()))
      seen.note = found.note;
  });
  KeyState& state = seen.state;
  const auto value = round.value_at(source);
  // A lock that an agent only keeps for the next try of a polling client (polling.h) is reported as free.
  if (!value && core::is_for_poller(state.token)) return no_holder(round, true);
  state.left = std::max(without_drift(seen.key_ttl), Millis{1});
  if (value) {
    const auto ttls = round.key_ttls(holders & round.with(round.version_at(source)), *value);
    state.change = value->id();
    // A node that has missed an extension must not lower the TTL, since an overwrite keeps only that much
    // (A1).
    state.left = value->left(ttls.back());
  }
  if (value && value->kind == Value::Kind::stored) state.value = value->text;
  // Without a record, the lock is foreign, even if its note has a value, such as a leader's address.
  if (value && value->kind == Value::Kind::noted) {
    if (const auto holder = core::read_holder_text(seen.note)) state.value = holder->value;
    state.noted = state.value.has_value();
  }
  state.is_counter = !state.value && round.shows_counter();  // INCR itself briefly holds the lock
  return seen;
}

}  // namespace

void ReadJob::begin() {
  ask(lock_.request(core::ValueRequest::Step::read),
      [this](const Round& round, bool last) { return on_read(round, last); });
}

bool ReadJob::on_read(const Round& round, bool last) {
  const Token own = lock_.known ? lock_.known->token : Token{};
  switch (judge_read(round, own, last)) {
    case ReadVerdict::wait:
      return false;
    case ReadVerdict::free:
      on_free(round);
      break;
    case ReadVerdict::held:
      answer(seen_in(round));
      break;
    case ReadVerdict::unstable:
      spread(round);
      break;
    case ReadVerdict::cut_short:
      // Once it is reported, the lock must last for its full TTL (A2). The agent of a take is about to see to
      // that. If it does not, write the lock again in a new epoch.
      if (!round.with(kTaken).empty() && retries() < kRetriesBeforeEpoch) {
        restart();
      } else {
        repair(RepairJob::Aim::take_over, round.commonest());
      }
      break;
    case ReadVerdict::corrupt:
      fail("ERR the record of '" + printable(lock_.name()) + "' is corrupt");
      break;
    case ReadVerdict::undecided:
      if (lock_.leads(own) && retries() % 2 == 0) {
        repair(RepairJob::Aim::repeat, own);
      } else {
        restart();
      }
  }
  return true;
}

// A slow read can miss a held lock: the holder may set its key on a node that has already answered, while the
// key expires on one that has not. So after a slow read, report "free" only if a second read agrees.
void ReadJob::on_free(const Round& round) {
  const bool is_quick = core::elapsed(round.t0, nodes_.now()) < kQuickRead;
  if (std::exchange(seemed_free_, true) || is_quick) return answer(no_holder(round));
  begin();
}

// Writes the newest record to a majority, so that later reads agree with this one. It keeps the record's
// epoch, so the agent that wrote it can still write in one round.
void ReadJob::spread(const Round& read) {
  const Token token = read.commonest();
  const Node source = read.newest(read.owned_by(token));
  Value value = read.value_at(source).value();
  value.holder = read.holder_at(source);
  const NodeSet newest = read.owned_by(token) & read.with(read.version_at(source));
  const Millis key_ttl = read.key_ttls(newest, value).front() + Millis{1};
  ask(lock_.write(token, std::max(read.version_at(source), kSeen), value, key_ttl),
      [this, token, shared = std::make_shared<Seen>(seen_in(read))](const Round& round, bool last) {
        if (round.is_quorum(round.granted())) {
          answer(std::move(*shared));
        } else if (!last) {
          return false;
        } else if (retries() >= kRetriesBeforeEpoch && !round.ahead().empty()) {
          repair(RepairJob::Aim::take_over, token);
        } else {
          restart();
        }
        return true;
      });
}

// Makes the nodes agree, and reads again.
void ReadJob::repair(RepairJob::Aim aim, Token token) {
  include(std::make_shared<RepairJob>(lock_, aim, token, [this](const auto&) { restart(); }));
}

void ReadJob::answer(Seen seen) {
  if (const auto& known = lock_.known) {
    const bool is_outdated =
        known->token != seen.state.token || (known->confirmed && known->value.id() != seen.state.change);
    if (is_outdated) lock_.forget();
  }
  if (seen.state.kind == KeyState::Kind::held) lock_.on_reported(seen.state.token);
  finish(std::move(seen));
}

}  // namespace redlock::keeper
