#include "agent/keeper/jobs/acquire_job.h"

#include <utility>

#include "agent/keeper/jobs/read_job.h"
#include "agent/keeper/jobs/repair_job.h"
#include "lock/core/vote/validity.h"

namespace redlock::keeper {
namespace {

// A competing attempt would have been withdrawn after blocking this many attempts. So either its token has a
// majority that includes nodes that do not answer us, or its process has died. The lock is reported as taken
// only if such a majority is possible (rule A3).
constexpr int kMaxObstructed = 4;
// A lock that is taken again after so many reads have found it free changes hands faster than it can be read.
constexpr int kMaxConfirmations = 2;

constexpr const char* kMayBeTaken =
    "NOQUORUM the nodes responded too slowly; if the lock was acquired, it may stay held until it expires";

}  // namespace

void AcquireJob::begin() {
  const Token token = kept_ != Token{} ? std::exchange(kept_, {}) : nodes_.random().token;
  value_ = {
      .since = std::chrono::floor<Millis>(nodes_.wall()), .text = change_.value, .holder = change_.holder};
  value_.add(nodes_.next_change());
  key_ttl_ = value_.plan(change_.ttl, nodes_.margin(), nodes_.config().max_ttl);
  is_repeated_ = awaits_leftovers_ = false;
  first_sent_ = nodes_.now();
  send(token);
}

void AcquireJob::send(Token token) {
  // A client may rely on a take that a read has seen, so even a stopping agent restores its keys.
  if (lock_.is_stopping() && !is_seen_) return fail(kMayBeTaken);
  attempt_ = lock_.write(token, is_seen_ ? kSeen : kTaken, value_, key_ttl_);
  attempt_->request.shortens = true;  // the key of a lock that was kept may last longer
  ask(attempt_, [this](const Round& round, bool last) { return on_take(round, last); },
      {nodes_.open_to_takes(), core::vote_end(first_sent_, key_ttl_)});
}

// Repeats the same take. Nodes that have accepted it already just confirm it. The repetition has the same
// deadline for setting keys as the first request, since a client may have seen and released the lock
// meanwhile.
bool AcquireJob::ask_again() {
  if (withdrawal_) retry([this] { send_withdrawal(); });
  if (!attempt_) return withdrawal_ != nullptr;
  is_repeated_ = true;
  retry([this] {
    if (!core::passed(core::vote_end(first_sent_, key_ttl_), nodes_.now()))
      return send(attempt_->request.token);
    fail(kMayBeTaken);
  });
  return true;
}

// The key in the way may be a leftover, which only a distant node can show. So ask it before giving up.
// But do not wait for a node that hangs. Our own keys would meanwhile make other agents give up, and wait in
// the same way, so that nobody gets the lock.
bool AcquireJob::needs_slow_nodes(const Round& round) const {
  const bool may_answer = !(round.silent - nodes_.overdue()).empty();
  return attempt_ && may_answer && obstructed_ + 1 >= kMaxObstructed && !round.owned_by(obstacle_).empty();
}

bool AcquireJob::on_take(const Round& round, bool last) {
  const TakeVerdict verdict = judge_take(round, nodes_.now(), last);
  if (verdict == TakeVerdict::wait) return false;
  if (lock_.is_stopping()) {  // the client has gone, so the lock would be held by nobody
    fail(kMayBeTaken);
    return true;
  }
  if (verdict == TakeVerdict::won) {
    win();
    return true;
  }
  if (is_seen_) {
    if (round.highest_promised_round() > 0) {
      reclaim(round.request.token);
    } else if (verdict != TakeVerdict::split || !ask_again()) {
      fail(kMayBeTaken);
    }
    return true;
  }
  if (verdict == TakeVerdict::split && round.shows_counter()) {
    fail(counter_error(lock_.name()));
    return true;
  }
  const bool is_same = obstacle_ != Token{} && !round.owned_by(obstacle_).empty();
  if (!is_same) obstacle_ = round.commonest(round.request.token);
  obstructed_ = is_same ? obstructed_ + 1 : 1;
  if (verdict == TakeVerdict::too_slow) obstructed_ = 0;
  Outcome refusal;
  refusal.contested = !round.counted.where([&](Node node) { return round.at(node).found.contested; }).empty();
  const bool is_blocked = obstructed_ >= kMaxObstructed;
  const Token other = round.commonest(round.request.token);
  const bool may_be_held = !round.blocks(round.counted - round.owned_by(other));
  const bool gives_up = verdict == TakeVerdict::held_by_another || (is_blocked && may_be_held);
  if (is_blocked && !gives_up && blocked_) blocked_();
  // The keys of other takes may outnumber those of the lock that this agent has granted.
  const bool shows_known = lock_.known && !round.owned_by(lock_.known->token).empty();
  const Token granted = shows_known ? lock_.known->token : Token{};
  const bool may_be_withdrawn = verdict == TakeVerdict::held_by_another && !is_firm(round, other);
  withdraw([this, gives_up, may_be_withdrawn, refusal, granted] {
    if (may_be_withdrawn && confirmations_++ < kMaxConfirmations) return confirm(refusal);
    if (gives_up) return finish(refusal);
    if (lock_.leads(granted)) return repair_obstacle(granted, refusal);
    awaits_leftovers_ = obstructed_ >= kMaxObstructed;
    restart();
  });
  return true;
}

// This agent has granted the lock that is in the way, and a node with one of its keys has failed since.
// Further takes would occupy the free nodes, and keep the holder's next command waiting.
void AcquireJob::repair_obstacle(Token granted, const Outcome& refusal) {
  const auto done = [this, refusal](const expected<Outcome, std::string>& repaired) {
    repaired.value_or(Outcome{}).made ? finish(refusal) : restart();
  };
  include(std::make_shared<RepairJob>(lock_, RepairJob::Aim::repeat, granted, done));
}

// Whether the token that has a majority is known not to be a take that its agent could still withdraw. A key
// that is contested although nobody waits has no record, so it is no take at all.
bool AcquireJob::is_firm(const Round& take, Token holder) const {
  const auto is_foreign = [&](Node node) {
    return take.at(node).found.contested && take.at(node).found.waiting == 0;
  };
  return lock_.knows(holder) || lock_.was_reported(holder) ||
         !take.owned_by(holder).where(is_foreign).empty();
}

// Another take has a majority, but its agent withdraws it if too few votes arrive in time. A read either
// rules that out, or finds the lock free (rule A2).
void AcquireJob::confirm(const Outcome& refusal) {
  include(std::make_shared<ReadJob>(lock_, [this, refusal](const expected<Seen, std::string>& seen) {
    const bool is_free = seen && seen->state.kind == KeyState::Kind::missing && !seen->state.is_reserved;
    is_free ? restart() : finish(refusal);
  }));
}

// Returns the nodes that certainly do not have our key. The answers do not show that if the take was
// repeated, or if its token was kept for a polling client and so had keys before.
NodeSet AcquireJob::untouched(const Round& take) const {
  return is_repeated_ || core::is_for_poller(take.request.token) ? NodeSet() : take.untouched();
}

void AcquireJob::win() {
  const SharedRound take = std::exchange(attempt_, nullptr);
  Round& round = *take;
  lock_.forget();
  LastWrite& known = lock_.known.emplace(LastWrite{round.request.token, kSeen, std::move(value_)});
  known.affirmed = round.t0;
  known.key_end = round.t0 + key_ttl_;
  known.valid_until = round.valid_until(votes_for(round));
  known.confirmed = true;
  known.stray = is_repeated_;
  known.touched = round.all() - untouched(round);
  (round.all() - round.open).each([&](Node node) { lock_.on_written(round, node); });
  round.watch = [weak = lock_.weak_from_this()](const Round& answered, Node node) {
    if (const auto lock = weak.lock()) lock->on_written(answered, node);
  };
  finish(Outcome{
      .made = true, .token = known.token, .valid_until = known.valid_until, .change = known.value.id()});
}

// Removes the keys of a failed take. If the take may have a majority, a read may have reported the lock to a
// client and raised its version to kSeen, so that it must stay. Calls `withdrawn`, which may be empty, once
// that is ruled out.
void AcquireJob::withdraw(std::function<void()> withdrawn) {
  const SharedRound take = std::exchange(attempt_, nullptr);
  const SharedRound release = release_of(lock_, take->request.token, kWithdrawn, value_);
  const bool is_lost = take->blocks(untouched(*take));
  // Do not hand the keys to a waiting client. Another client may hold the lock, perhaps on nodes that do not
  // answer us, and will set its key on the nodes that become free.
  if (is_lost || !core::is_for_poller(take->request.token))
    release->request.hand_over = core::HandOver::nobody;
  release->request.tombstone = !is_lost;
  const auto removal = std::make_shared<Removal>(nodes_, *release, take->all() - untouched(*take));
  if (is_lost) {
    removal->follow(*take);
    if (withdrawn) withdrawn();
    return;
  }
  if (!withdrawn) return void(removal->send(nodes_.all()));
  withdrawal_ = removal;
  withdrawn_ = std::move(withdrawn);
  send_withdrawal();
}

void AcquireJob::send_withdrawal() {
  await(withdrawal_->send(nodes_.all()), [this](const Round& round, bool last) {
    if (round.blocks(round.counted - round.ahead()) && is_on_record(first_sent_)) {
      withdrawal_.reset();
      std::exchange(withdrawn_, nullptr)();
    } else if (last) {
      complete(round);
    } else {
      return false;
    }
    return true;
  });
}

// The nodes have refused the withdrawal. If a read has raised the version, the take had a majority, and a
// client may have been told of it. Then the take is repeated with that version, which also sets the keys that
// were withdrawn.
void AcquireJob::complete(const Round& withdrawal) {
  const Token token = withdrawal.request.token;
  const bool was_seen = !(withdrawal.owned_by(token) & withdrawal.with(kSeen)).empty();
  if (!was_seen && withdrawal.highest_promised_round() > 0) return reclaim(token);
  if (!was_seen || core::passed(core::vote_end(first_sent_, key_ttl_), nodes_.now()))
    return fail(kMayBeTaken);
  std::exchange(withdrawal_, nullptr)->stop();
  is_seen_ = is_repeated_ = true;
  send(token);
}

// Another agent may have written or changed the take under an epoch of its own. Then the lock is our
// client's, and an error would leave it held by nobody for its whole TTL.
void AcquireJob::reclaim(Token token) {
  withdrawal_.reset();
  const auto done = [this](expected<Outcome, std::string> written) {
    if (!written.value_or(Outcome{}).made) return fail(kMayBeTaken);
    written->change = value_.id();
    finish(*written);
  };
  include(std::make_shared<RepairJob>(lock_, RepairJob::Aim::reclaim, token, done));
}

void AcquireJob::fail(std::string error) {
  if (awaits_leftovers_)
    error = "NOQUORUM " + quoted_key(lock_.name()) +
            " is free, but the keys of failed attempts are in the way until they expire; try again";
  if (attempt_ && !is_seen_) withdraw({});
  JobFor::fail(std::move(error));
}

}  // namespace redlock::keeper
