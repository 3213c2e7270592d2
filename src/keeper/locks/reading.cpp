#include "keeper/locks/reading.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "core/messages/holder_note.h"
#include "keeper/locks/changing.h"
#include "redlock/name.h"

namespace redlock::keeper {
namespace {

// An agent of version 0.2 lets a key live longer than its client asked for, by 1 % and this time.
constexpr Millis kOldMargin{52};
// After this many retries, a read gets an epoch of its own to make the nodes agree. It does not do so earlier,
// because that would interrupt the agent with the current epoch, which may be about to write.
constexpr int kRetriesBeforeEpoch = 2;

std::optional<Value> value_at(const Round& round, Node node) {
  const auto& record = round.at(node).found.record;
  return record ? read_body(record->body) : std::nullopt;
}

Seen no_holder() {
  Seen seen;
  seen.state.kind = KeyState::Kind::missing;
  return seen;
}

// Describes the lock that the nodes in `holders` have. `source` is the node with the newest record.
Seen seen_in(const Round& round, NodeSet holders, Node source) {
  Seen seen;
  seen.state.kind = KeyState::Kind::held;
  seen.state.token = round.at(source).found.owner;
  seen.key_life = round.life_on_quorum(holders);
  holders.each([&](Node node) {
    const core::Found& found = round.at(node).found;
    seen.waiting = std::max(seen.waiting, found.waiting);
    if (found.note.size() > seen.note.size() || (node == source && !found.note.empty()))
      seen.note = found.note;
  });
  KeyState& state = seen.state;
  const auto value = value_at(round, source);
  // A lock that an agent only keeps for the next try of a polling client (polling.h) is reported as free.
  if (!value && core::is_for_poller(state.token)) return no_holder();
  state.left =
      value ? value->left(seen.key_life) : std::max(seen.key_life * 99 / 100 - kOldMargin, Millis{1});
  state.change = value ? value->id() : 0;
  seen.is_long = value && value->is_long();
  if (value && value->kind == Value::Kind::stored) state.value = value->text;
  if (!value || value->kind == Value::Kind::noted) {
    if (const auto holder = core::read_holder_text(seen.note)) state.value = holder->value;
    state.noted = state.value.has_value();
  }
  return seen;
}

}  // namespace

void Reading::begin() {
  ask(lock_.request(core::ValueRequest::Step::read),
      [this](const Round& round, bool last) { return on_read(round, last); });
}

bool Reading::on_read(const Round& round, bool last) {
  const Token token = round.commonest();
  const NodeSet holders = token == Token{} ? NodeSet() : round.owned_by(token);
  if (round.is_quorum(holders)) {
    on_held(round, token);
  } else if (round.blocks(round.counted - holders)) {
    // A slow read can miss a held lock: the holder may set its key on a node that has already answered, while the
    // key expires on one that has not. So after a slow read, report "free" only if a second read agrees.
    const bool is_sure = seemed_free_ || core::elapsed(round.t0, nodes_.now()) < kQuickRead;
    seemed_free_ = true;
    is_sure ? answer(no_holder()) : begin();
  } else if (!last) {
    return false;
  } else if (lock_.known && lock_.leads(lock_.known->token) && retries() % 2 == 0) {
    let_write(lock_.known->token, true);
  } else {
    retry([this] { begin(); });
  }
  return true;
}

void Reading::on_held(const Round& round, Token token) {
  const NodeSet holders = round.owned_by(token);
  const Node newest = round.newest(holders);
  const NodeSet agreeing = holders & round.with(round.version_at(newest));
  if (round.version_at(newest) != core::Version{} && !value_at(round, newest))
    return fail("ERR the record of '" + printable(lock_.name()) + "' is none that redlock wrote");
  // A record with the version kTaken is not final: its agent may still withdraw it, if it has not received enough
  // votes.
  const bool is_ours = lock_.known && lock_.known->token == token;
  const bool is_firm = round.version_at(newest) != kTaken || is_ours;
  Seen seen = seen_in(round, holders, newest);
  round.is_quorum(agreeing) && is_firm ? answer(std::move(seen)) : spread(round, agreeing, std::move(seen));
}

// Writes the newest record to a majority, so that later reads agree with this one. It keeps the record's epoch, so
// the agent that wrote it can still write in one round.
void Reading::spread(const Round& read, NodeSet newest, Seen seen) {
  const Node source = read.newest(newest);
  const core::Version version = std::max(read.version_at(source), kSeen);
  const Token token = seen.state.token;
  ask(lock_.write(token, version, *value_at(read, source), read.longest_life(newest) + Millis{1}),
      [this, token, shared = std::make_shared<Seen>(std::move(seen))](const Round& round, bool last) {
        if (round.is_quorum(round.granted())) {
          answer(std::move(*shared));
        } else if (!last) {
          return false;
        } else if (retries() >= kRetriesBeforeEpoch && !round.ahead().empty()) {
          let_write(token, false);
        } else {
          retry([this] { begin(); });
        }
        return true;
      });
}

// Makes the nodes agree, and reads again.
void Reading::let_write(Token token, bool as_leader) {
  include(std::make_shared<Changing>(lock_, as_leader ? Changing::Aim::repair : Changing::Aim::settle, token,
                                     [this](const auto&) { retry([this] { begin(); }); }));
}

void Reading::answer(Seen seen) {
  if (const auto& known = lock_.known) {
    const bool is_other = known->token != seen.state.token;
    const bool is_outdated = is_other || (known->confirmed && known->value.id() != seen.state.change);
    if (is_other) lock_.lapse();
    if (is_outdated) lock_.forget();
  }
  end([&] { done_(std::move(seen)); });
}

bool Reading::ask_again() {
  retry([this] { begin(); });
  return true;
}

void Reading::fail(std::string error) {
  end([&] { done_(unexpected<std::string>(std::move(error))); });
}

}  // namespace redlock::keeper
