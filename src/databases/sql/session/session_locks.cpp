// A callback of a connection gets its lock by reference. That is safe, since the connection is closed when
// the lock is destroyed, and calls back no more.
#include "databases/sql/session/session_locks.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>
#include <variant>

#include "databases/sql/access/facts.h"
#include "lock/os/clocks.h"

namespace redlock::sql {
namespace {

using core::Millis;
using core::ReplyKind;
using End = Outcome::End;

constexpr Millis kIdle{10000};                       // how long a connection without a lock is kept
constexpr Millis kMinAnswerTime{5000};               // a commit may wait for a slow disk
constexpr Millis kMaxWait = std::chrono::hours(24);  // then the wait begins again, at the queue's end
// The expiry of the row that has the fencing counter. It lies in the past, so that the row counts as free
// even if the server's clock is set back meanwhile.
constexpr Millis kLongAgo = -std::chrono::hours(24);

bool says(const Outcome& outcome, std::string_view number) {
  return outcome.end == End::done && !outcome.rows.empty() && !outcome.rows[0].empty() &&
         outcome.rows[0][0] == number;
}

constexpr const char* kReadOnly =
    "the server is a replica or is read-only, so it cannot see the primary's locks";

LockReply read_only() {
  return {{ReplyKind::failed, Cause::read_only}, kReadOnly};
}

// The server does not say who has the lock. The client needs some number to know that there is a holder.
LockReply held(std::string text = {}) {
  core::Reply reply{ReplyKind::held, Cause::held};
  reply.holder = 1;
  return {reply, std::move(text)};
}

LockReply missing() {
  return {{ReplyKind::missing, Cause::missing}};
}

LockReply refused(std::string text) {
  return {{ReplyKind::failed, Cause::other}, std::move(text)};
}

}  // namespace

SessionLocks::SessionLocks(net::HostContext& shared, const NodeUrl& url, const Driver& driver, Events events)
    : events_(std::move(events)),
      driver_(driver),
      dialect_(*driver.sessions),
      max_connections_(url.connections),
      table_(driver),
      connections_(shared, url, driver),
      answer_time_(std::max(kMinAnswerTime, connections_.timeout())),
      timer_(shared.loop, *shared.lifetime, [this] { on_timer(); }) {}

void SessionLocks::execute(const core::Request& request, const std::string& key, Answered done) {
  connections_.tidy();
  Lock* const lock = find(key, core::token_of(request));
  if (const auto* acquire = std::get_if<core::AcquireRequest>(&request)) {
    if (lock != nullptr) drop(*lock, missing());
    return begin({key, acquire->token, acquire->ttl, acquire->proposal, acquire->max_ttl}, std::move(done));
  }
  const auto* enter = std::get_if<core::EnterRequest>(&request);
  if (enter != nullptr && enter->sharing == core::Sharing::exclusive) {
    if (lock != nullptr) return renew(*lock, *enter, std::move(done));
    return begin({key, enter->token, enter->ttl, enter->proposal, enter->max_ttl, *enter}, std::move(done));
  }
  if (const auto* longer = std::get_if<core::ExtendRequest>(&request)) {
    if (lock != nullptr && lock->state == State::held) return extend(*lock, longer->ttl, std::move(done));
    return answer_later(done, held("the connection that held this lock was closed"));
  }
  if (const auto* higher = std::get_if<core::RaiseRequest>(&request)) {
    if (lock != nullptr && lock->state == State::held) return raise(*lock, *higher, std::move(done));
    return answer_later(done, missing());
  }
  if (std::holds_alternative<core::RemoveRequest>(request)) {
    if (lock != nullptr && lock->state == State::held && !lock->done) return give(*lock, std::move(done));
    // Closing the connection ends the wait in the server's queue.
    if (lock != nullptr) drop(*lock, missing());
    return answer_later(done, missing());
  }
  // The server does not reveal who waits in its queue, so report that nobody does.
  if (std::holds_alternative<core::LookRequest>(request)) return answer_later(done, {{ReplyKind::granted}});
  answer_later(done, refused("lock=session does not support this operation; use lock=table"));
}

void SessionLocks::close() {
  locks_.clear();
  idle_.clear();
  timer_.close();
}

// ---- taking a lock, and waiting for it -------------------------------------------------------------------

void SessionLocks::begin(Lock wanted, Answered done) {
  auto lock = std::make_unique<Lock>(std::move(wanted));
  if (auto error = connect(*lock)) return answer_later(done, refused(std::move(*error)));
  lock->done = std::move(done);
  lock->until = os::read_clocks() + answer_time_;
  take(*locks_.emplace_back(std::move(lock)));
  set_timer();
}

// Reuses the most recent idle connection, or opens a new one. Returns the reason if neither is possible.
std::optional<std::string> SessionLocks::connect(Lock& lock) {
  lock.reused = !idle_.empty();
  if (lock.reused) {
    lock.connection = std::move(idle_.back().connection);
    idle_.pop_back();
    return std::nullopt;
  }
  const auto others =
      std::count_if(locks_.begin(), locks_.end(), [&](const auto& other) { return other.get() != &lock; });
  if (static_cast<std::size_t>(others) >= max_connections_)
    return "the limit on lock connections (" + std::to_string(max_connections_) +
           ") has been reached; increase the 'connections' parameter in the node URL";
  lock.connection = std::make_unique<LockConnection>(connections_, dialect_);
  return lock.connection->open();
}

void SessionLocks::take(Lock& lock) {
  lock.connection->when_ended(
      [this, &lock](Cause cause, const std::string& text) { on_ended(lock, cause, text); });
  if (lock.connection->silence() != lock.ttl)
    lock.connection->limit_silence(lock.ttl, [this, &lock](const Outcome& outcome) {
      if (outcome.end != End::done) drop(lock, failure(outcome));
    });
  lock.connection->execute(dialect_.take, {Bytes{lock.key}},
                           [this, &lock](const Outcome& outcome) { on_taken(lock, outcome); });
}

void SessionLocks::on_taken(Lock& lock, const Outcome& outcome) {
  if (outcome.end != End::done) return drop(lock, failure(outcome));
  if (says(outcome, "1")) return count(lock, true);
  if (says(outcome, "-1")) return drop(lock, read_only());
  const Answered done = std::exchange(lock.done, nullptr);
  lock.enter ? wait(lock) : keep(lock);
  done(held());
}

void SessionLocks::wait(Lock& lock) {
  lock.state = State::waiting;
  lock.until = os::read_clocks() + lock.enter->stay;
  lock.connection->execute(dialect_.wait, {Bytes{lock.key}, kMaxWait.count()},
                           [this, &lock](const Outcome& outcome) { on_waited(lock, outcome); });
  set_timer();
}

// The server may have granted the lock some time ago, and counts the session's idle time from then on. A
// lease that counted from a later heartbeat could outlast the lock. So confirm() sends another statement, and
// the hand-over names the last heartbeat before that statement.
void SessionLocks::on_waited(Lock& lock, const Outcome& outcome) {
  if (outcome.end != End::done) return drop(lock, failure(outcome));
  if (!says(outcome, "1")) return wait(lock);
  lock.state = State::counting;
  lock.until = os::read_clocks() + answer_time_;
  confirm(lock, lock.ttl, [this, &lock] { count(lock, true); });
  set_timer();
}

// Sets the session's idle timeout to `silence`, and checks that the server is still the primary. After a
// switchover it is read-only, and another server grants the same locks.
void SessionLocks::confirm(Lock& lock, Millis silence, std::function<void()> confirmed) {
  lock.connection->limit_silence(silence, [this, &lock](const Outcome& outcome) {
    if (outcome.end != End::done) drop(lock, failure(outcome));
  });
  lock.connection->execute(dialect_.facts, {},
                           [this, &lock, confirmed = std::move(confirmed)](const Outcome& outcome) {
                             if (outcome.end != End::done) return drop(lock, failure(outcome));
                             const auto facts = facts_of(outcome);
                             if (facts && facts->reading.master) return confirmed();
                             if (lock.state == State::held) events_.lost(lock.key, lock.token, kReadOnly);
                             drop(lock, read_only());
                           });
}

// Raises the fencing counter in the lock's row, which clients with lock=table use as well. The session lock
// is held meanwhile. If the row shows that such a client has the lock, this request is refused.
void SessionLocks::count(Lock& lock, bool may_create) {
  lock.state = State::counting;
  if (lock.proposal == core::kNoFencing) return won(lock);
  const core::AcquireRequest raise{lock.token, kLongAgo, false, lock.proposal, lock.max_ttl};
  table_.execute(
      lock.connection->connection(), raise, lock.key, [this, &lock, may_create](const LockReply& answer) {
        if (answer.reply.kind == ReplyKind::granted) {
          restore_.on_tables_seen();
          lock.fencing = answer.reply.fencing;
          return won(lock);
        }
        if (answer.reply.cause != Cause::missing || !may_create)
          return drop(lock, {answer.reply, answer.text});  // without facts: these describe the tables
        if (!restore_.allows_creation(os::transport_clock()))
          return drop(lock, refused(RestoreWait::kReason));
        create_tables(lock.connection->connection(), driver_, [this, &lock](const Outcome& created) {
          created.end == End::done ? count(lock, false) : drop(lock, failure(created));
        });
      });
}

void SessionLocks::won(Lock& lock) {
  lock.state = State::held;
  lock.until = os::read_clocks() + lock.ttl;
  set_timer();
  if (const Answered done = std::exchange(lock.done, nullptr)) {
    core::Reply reply{ReplyKind::granted};
    reply.fencing = lock.fencing;
    return done({reply});
  }
  events_.handed_over(lock.key, {lock.token, lock.enter->heartbeat, lock.fencing});
}

void SessionLocks::renew(Lock& lock, const core::EnterRequest& enter, Answered done) {
  if (lock.state == State::held) return extend(lock, enter.ttl, std::move(done));
  if (lock.state == State::waiting) {
    lock.enter = enter;
    lock.ttl = enter.ttl;  // the client counts the TTL of the heartbeat that a hand-over names
    lock.proposal = enter.proposal;
    lock.until = os::read_clocks() + enter.stay;
    set_timer();
  }
  answer_later(done, held());
}

// ---- a lock that is held ---------------------------------------------------------------------------------

void SessionLocks::extend(Lock& lock, Millis ttl, Answered done) {
  // An extension never shortens a lease, so the server's idle timeout must cover the rest of the present
  // lease.
  const auto left = std::chrono::ceil<Millis>(core::remaining(lock.until, os::read_clocks()));
  lock.done = std::move(done);
  confirm(lock, std::max(ttl, left), [this, &lock, ttl] {
    const core::Instant now = os::read_clocks();
    lock.until = core::later(lock.until, now + ttl, now);
    set_timer();
    core::Reply reply{ReplyKind::granted};
    reply.fencing = lock.fencing;
    if (const Answered answered = std::exchange(lock.done, nullptr)) answered({reply});
  });
}

// Locks that are taken together share one fencing token, the largest of theirs. This raises the counter to
// it.
void SessionLocks::raise(Lock& lock, const core::RaiseRequest& request, Answered done) {
  lock.done = std::move(done);
  // A raised counter may be twice as far ahead of the clock as a proposal.
  const core::AcquireRequest counting{lock.token, kLongAgo, false, request.fencing, 2 * request.max_ttl};
  table_.execute(lock.connection->connection(), counting, lock.key,
                 [&lock, request](const LockReply& answer) {
                   const bool is_raised =
                       answer.reply.kind == ReplyKind::granted && answer.reply.fencing >= request.fencing;
                   if (is_raised) lock.fencing = std::max(lock.fencing, request.fencing);
                   core::Reply reply{ReplyKind::granted};
                   reply.fencing = lock.fencing;
                   if (const Answered answered = std::exchange(lock.done, nullptr))
                     answered(is_raised ? LockReply{reply}
                                        : refused("could not increment the fencing counter" +
                                                  (answer.text.empty() ? "" : ": " + answer.text)));
                 });
}

void SessionLocks::give(Lock& lock, Answered done) {
  lock.state = State::leaving;
  lock.done = std::move(done);
  lock.until = os::read_clocks() + answer_time_;
  set_timer();
  lock.connection->execute(dialect_.give, {Bytes{lock.key}}, [this, &lock](const Outcome& outcome) {
    if (!says(outcome, "1")) return drop(lock, missing());
    const Answered answered = std::exchange(lock.done, nullptr);
    keep(lock);
    answered({{ReplyKind::granted}});
  });
}

void SessionLocks::on_ended(Lock& lock, Cause cause, const std::string& text) {
  // The server had closed this idle connection before it was reused. Try again with another one.
  if (lock.state == State::taking && lock.reused) {
    lock.connection.reset();
    if (auto error = connect(lock)) return drop(lock, refused(std::move(*error)));
    return take(lock);
  }
  if (lock.state == State::held) {
    events_.lost(lock.key, lock.token, text);
    return drop(lock, held(text));
  }
  if (lock.state == State::leaving) return drop(lock, missing());
  // Nothing is left to remove: the lock, or the wait for it, has ended with the connection.
  drop(lock, {{ReplyKind::failed, cause}, text});
}

// ---- connections -----------------------------------------------------------------------------------------

SessionLocks::Lock* SessionLocks::find(const std::string& key, Token token) {
  for (const auto& lock : locks_)
    if (lock->token == token && lock->key == key) return lock.get();
  return nullptr;
}

std::unique_ptr<SessionLocks::Lock> SessionLocks::extract(const Lock& lock) {
  const auto found =
      std::find_if(locks_.begin(), locks_.end(), [&](const auto& one) { return one.get() == &lock; });
  auto extracted = std::move(*found);
  locks_.erase(found);
  return extracted;
}

// Closes the lock's connection, which frees the lock. Answers its request, if there is one.
void SessionLocks::drop(const Lock& lock, LockReply answer) {
  const Answered done = std::move(extract(lock)->done);
  if (done) done(std::move(answer));
}

// Keeps the connection, which no longer holds a lock, for the next lock.
void SessionLocks::keep(const Lock& lock) {
  auto connection = std::move(extract(lock)->connection);
  connection->when_ended([this, raw = connection.get()](Cause, const std::string&) {
    std::erase_if(idle_, [raw](const Idle& idle) { return idle.connection.get() == raw; });
  });
  idle_.push_back({std::move(connection), os::read_clocks() + kIdle});
  set_timer();
}

void SessionLocks::answer_later(const Answered& done, LockReply answer) {
  events_.later([done, answer = std::move(answer)] { done(answer); });
}

void SessionLocks::set_timer() {
  const core::Instant now = os::read_clocks();
  std::optional<core::Instant> first;
  const auto also = [&](core::Instant at) { first = first ? core::sooner(*first, at, now) : at; };
  for (const auto& lock : locks_) also(lock->until);
  for (const Idle& idle : idle_) also(idle.until);
  timer_.set(first);
}

// Closes the connections whose time is over: nobody has extended the lease or sent a heartbeat, or the server
// does not answer.
void SessionLocks::on_timer() {
  connections_.tidy();
  const core::Instant now = os::read_clocks();
  const auto is_over = [now](const auto& lock) { return core::passed(lock->until, now); };
  for (auto over = std::find_if(locks_.begin(), locks_.end(), is_over); over != locks_.end();
       over = std::find_if(locks_.begin(), locks_.end(), is_over))
    drop(**over, {{ReplyKind::failed, Cause::disconnected}, "the server is not responding"});
  std::erase_if(idle_, [now](const Idle& idle) { return core::passed(idle.until, now); });
  set_timer();
}

}  // namespace redlock::sql
