#include "databases/sql/table/lock_table.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <utility>
#include <variant>

#include "databases/record/lock_record.h"
#include "databases/sql/access/facts.h"
#include "databases/sql/table/hand_over_text.h"
#include "databases/sql/table/row.h"
#include "databases/sql/table/row_update.h"
#include "databases/sql/table/value_call.h"
#include "lock/client/interface/trial_vote.h"
#include "lock/core/base/assert.h"
#include "lock/core/base/hex.h"
#include "lock/os/clocks.h"
#include "storage/core/value_request.h"

namespace redlock::sql {
namespace {

using core::ReplyKind;
using End = Outcome::End;

// The limit of conflicts with other transactions for one request. Each conflict means that another client
// progressed.
constexpr int kMaxTries = 200;
// A request that only waits for the lock stops competing for the row's version after this time. If the server
// is slow, the waiters would otherwise keep the holder from confirming or releasing its lock.
constexpr core::Millis kWaiterYields{100};
// An older snapshot is safe, too, but would shorten the lease that is handed over.
constexpr core::Millis kMaxSnapshotAge{250};
// Locks that expire or are detached leave their snapshots behind.
constexpr std::size_t kMaxSnapshots = 256;

// Returns whether the request only prolongs a queue entry that is still valid for a while, so that the write
// can be skipped. A client that may get no hand-over message polls several times a second (inquiries.h), and
// storing each of these requests would cost a commit.
bool write_can_wait(const core::Request& request, const record::LockRecord& before,
                    const record::LockRecord& after, core::Millis now) {
  const auto* enter = std::get_if<core::EnterRequest>(&request);
  if (enter == nullptr || !before.queue || !after.queue) return false;
  if (after.key != before.key || after.counter != before.counter) return false;
  // The queue is full, and has no room for this waiter.
  if (after.queue->entries == before.queue->entries && after.queue->last == before.queue->last) return true;
  const auto old = before.queue->entries.find(enter->waiter);
  const auto renewed = after.queue->entries.find(enter->waiter);
  if (old == before.queue->entries.end() || renewed == after.queue->entries.end()) return false;
  // A hand-over message names the latest heartbeat, so a new one must be stored.
  if (!enter->polls && old->second.heartbeat != enter->heartbeat) return false;
  // Heartbeats come once a second, and an entry lasts four seconds. So every other heartbeat is stored.
  if (old->second.expires - now < enter->stay * 5 / 8) return false;
  record::WaitQueue queue = *after.queue;
  record::QueueEntry& entry = queue.entries.at(enter->waiter);
  entry.expires = old->second.expires;
  entry.heartbeat = old->second.heartbeat;
  queue.expires = before.queue->expires;
  return queue == *before.queue;
}

bool has_lock(const record::LockRecord& record, const core::HandOverMessage& message, core::Millis now) {
  if (!record.key || record.key->expires < now) return false;
  if (record.key->owner == message.token) return true;
  for (const record::Holder& holder : record::live_holders(*record.key, now))
    if (holder.token == message.token && holder.share == message.share) return true;
  return false;
}

}  // namespace

// One request, from the first statement to the answer.
class LockTable::Call : public std::enable_shared_from_this<Call> {
 public:
  Call(LockTable& table, Connection& connection, const core::Request& request, std::string key, Answered done,
       TakeFollowers take_followers)
      : table_(table),
        connection_(connection),
        dialect_(table.dialect_),
        request_(request),
        key_(std::move(key)),
        done_(std::move(done)),
        take_followers_(std::move(take_followers)) {}

  // Begins a request for a lock that has a queue. Only a release may be computed from the snapshot: a lease
  // must count from a time after its request was made.
  void begin(const Snapshot& snapshot) {
    if (std::holds_alternative<core::ExtendRequest>(request_)) {
      result_ = snapshot;
      return begin();
    }
    const bool is_release = std::holds_alternative<core::RemoveRequest>(request_);
    if (!is_release || core::elapsed(snapshot.reading.received, began_) > kMaxSnapshotAge) return read();
    const auto update = apply(snapshot);
    if (!update || answer_.reply.kind != ReplyKind::granted) return read();
    execute(*update->statement, update->parameters, &Call::on_written);
  }

  void begin() {
    if (const auto* acquire = std::get_if<core::AcquireRequest>(&request_))
      return quick(dialect_.acquire,
                   {acquire->ttl.count(), acquire->proposal, core::Micros{acquire->max_ttl}.count() / 4});
    const auto* extend = std::get_if<core::ExtendRequest>(&request_);
    if (extend != nullptr && extend->share == core::Share::whole)
      return quick(dialect_.extend,
                   {extend->ttl.count(), extend->fencing, core::Micros{extend->max_ttl}.count() / 2});
    if (std::holds_alternative<core::RemoveRequest>(request_))
      return key_.starts_with(client::kTrialKeys) ? discard() : quick(dialect_.release, {});
    read();
  }

 private:
  using Next = void (Call::*)(const Outcome&);

  void execute(const Statement& statement, Parameters parameters, Next next) {
    sent_ = os::read_clocks();
    connection_.execute(statement, std::move(parameters), [self = shared_from_this(), next](Outcome outcome) {
      if (outcome.end == End::done) return (*self.*next)(outcome);
      if (outcome.end == End::conflict && ++self->tries_ < kMaxTries) return self->read();
      self->end(failure(outcome));
    });
  }

  // Tries to execute the request with one statement, which does nothing if the lock is shared or its queue is
  // affected.
  void quick(const Statement& statement, Parameters further) {
    Parameters parameters{Bytes{key_}, core::token_of(request_).to_string()};
    for (auto& parameter : further) parameters.push_back(std::move(parameter));
    execute(statement, std::move(parameters), &Call::on_quick);
  }

  // Locks work without the DELETE privilege, so a failure falls back to an ordinary release.
  void discard() {
    connection_.execute(dialect_.discard, {Bytes{key_}, core::token_of(request_).to_string()},
                        [self = shared_from_this()](const Outcome& outcome) {
                          if (outcome.end == End::unknown) return self->end(failure(outcome));
                          outcome.changed == 1 ? self->end({{ReplyKind::granted}}) : self->read();
                        });
  }

  void on_quick(const Outcome& outcome) {
    if (std::holds_alternative<core::RemoveRequest>(request_))
      return outcome.changed == 1 ? end({{ReplyKind::granted}}) : read();
    if (outcome.rows.empty()) return read();
    const Row& row = outcome.rows.front();
    LockReply answer{{ReplyKind::granted}};
    answer.facts = read_facts(row, sent_, os::read_clocks());
    if (!answer.facts) return end(strange());
    const auto* acquire = std::get_if<core::AcquireRequest>(&request_);
    if (acquire != nullptr && acquire->proposal != core::kNoFencing)
      answer.reply.fencing = (row.size() > kFacts ? number(row[kFacts]) : std::nullopt).value_or(0);
    if (const auto* extend = std::get_if<core::ExtendRequest>(&request_))
      update_snapshot(*extend, answer.facts->reading.node_time);
    end(answer);
  }

  // Applies an extension to the snapshot, if there is one, so that the release can still skip its read. The
  // snapshot keeps its age, because the queue was not read again. It is dropped if the fencing counter may
  // have changed.
  void update_snapshot(const core::ExtendRequest& extend, core::Micros clock) {
    LockRow& row = result_.row;
    if (!row.version || !row.record.key || extend.fencing > row.record.counter.value) return;
    core::Millis& expires = row.record.key->expires;
    expires = std::max(expires, std::chrono::floor<core::Millis>(clock) + extend.ttl);
    ++*row.version;
    table_.remember(key_, std::move(result_));
  }

  // Followers join before the read, so that their TTL counts from a time after they were made (rule S2).
  void read() {
    if (take_followers_) take_followers_(followers_);
    execute(dialect_.read, {Bytes{key_}}, &Call::on_read);
  }

  void on_read(const Outcome& outcome) {
    answer_.facts = facts_of(outcome, sent_, os::read_clocks());
    if (!answer_.facts) return end(strange());
    if (table_.server_ && answer_.facts->server != *table_.server_)
      return end({{ReplyKind::failed, Cause::unverified}, {}, answer_.facts});
    const core::Reading& reading = answer_.facts->reading;
    auto row = read_row(outcome.rows.front(), std::chrono::floor<core::Millis>(reading.node_time));
    if (!row) return end(wrong_row());
    auto update = apply({std::move(*row), reading});
    if (!update) return finish();
    // Give up storing the queue entry. The next heartbeat stores it, at the same position in the queue.
    if (only_waits_ && tries_ > 0 && update->statement == &dialect_.write &&
        core::elapsed(began_, os::read_clocks()) > kWaiterYields)
      return finish();
    execute(*update->statement, std::move(update->parameters), &Call::on_written);
  }

  // Executes the request on a copy of the row. Returns the statement that stores the result, if one is
  // needed.
  std::optional<RowUpdate> apply(const Snapshot& snapshot) {
    result_ = snapshot;
    const record::LockRecord& before = snapshot.row.record;
    record::LockRecord& after = result_.row.record;
    const core::Micros clock = snapshot.reading.node_time;
    record::Scripts scripts{.later = 0, .reserves = false};
    if (snapshot.reading.settling) scripts.barred = record::Scripts::Barred::guarded_and_polling;
    HandOverList messages;
    const record::Publish publish = [&](core::Waiter waiter, const core::HandOverMessage& message,
                                        bool /*with_check*/) {
      messages.add(waiter, key_, message);
      return true;
    };
    answer_.reply = record::execute(after, request_, clock, publish, scripts);
    for (Follower& follower : followers_)
      follower.reply = record::execute(after, follower.request, clock, publish, scripts);
    record::remove_expired(after, clock);
    auto* const enter = std::get_if<core::EnterRequest>(&request_);
    only_waits_ = enter != nullptr && answer_.reply.kind == ReplyKind::held && after.key == before.key;
    if (only_waits_) enter->arrival = answer_.reply.arrival;  // a retry keeps its position
    if (after == before || write_can_wait(request_, before, after, std::chrono::floor<core::Millis>(clock)))
      return std::nullopt;
    // If others change the row as well, its real version is higher, and `write` fails as it must.
    if (result_.row.version) ++*result_.row.version;
    if (!followers_.empty()) return plan_rewrite(table_.driver_, key_, snapshot.row, after, messages.json());
    return plan_update(table_.driver_, key_, snapshot.row, after, messages.json());
  }

  void finish() {
    if (answer_.reply.kind == ReplyKind::granted && !core::is_cleanup(request_))
      table_.remember(key_, std::move(result_));
    done_(answer_);
    for (const Follower& follower : followers_) follower.done({follower.reply, {}, answer_.facts});
  }

  // Only a failure can come after followers have joined.
  void end(const LockReply& answer) {
    REDLOCK_ASSERT(followers_.empty() || answer.reply.kind != ReplyKind::granted);
    done_(answer);
    for (const Follower& follower : followers_) follower.done(answer);
  }

  void on_written(const Outcome& outcome) {
    if (outcome.changed == 1) return finish();
    if (++tries_ < kMaxTries) return read();
    end({{ReplyKind::failed, Cause::other}, "too many concurrent changes to this lock"});
  }

  static LockReply strange() {
    return {{ReplyKind::unknown, Cause::protocol}, "the query result does not include the server status"};
  }
  static LockReply wrong_row() {
    return {{ReplyKind::failed, Cause::wrong_type},
            "the lock's row contains data that redlock did not write"};
  }

  LockTable& table_;
  Connection& connection_;
  const Dialect& dialect_;
  core::Request request_;
  const std::string key_;
  const Answered done_;
  const TakeFollowers take_followers_;
  std::vector<Follower> followers_;
  core::Instant sent_;  // when the latest statement was sent
  const core::Instant began_ = os::read_clocks();
  int tries_ = 0;
  bool only_waits_ = false;
  LockReply answer_;  // valid once the row is written
  Snapshot result_;   // likewise
};

LockReply failure(const Outcome& outcome) {
  if (outcome.end == End::unknown) return {{ReplyKind::unknown, Cause::disconnected}, outcome.text};
  const Cause cause = outcome.cause == Cause::none ? Cause::other : outcome.cause;
  return {{ReplyKind::failed, cause}, outcome.text};
}

void LockTable::expect_server(core::ServerId server) {
  server_ = server;
  snapshots_.clear();
}

void LockTable::remember(const std::string& key, Snapshot snapshot) {
  if (!snapshot.row.version || !snapshot.row.record.queue) return;
  if (snapshots_.size() == kMaxSnapshots) snapshots_.clear();
  snapshots_.insert_or_assign(key, std::move(snapshot));
}

bool LockTable::may_share_write(const core::Request& request) {
  if (const auto* extend = std::get_if<core::ExtendRequest>(&request))
    return extend->share != core::Share::whole;
  return std::holds_alternative<core::JoinRequest>(request) ||
         std::holds_alternative<core::RemoveRequest>(request);
}

void LockTable::execute(Connection& connection, const core::Request& request, const std::string& key,
                        Answered done, TakeFollowers take_followers) {
  const auto snapshot = snapshots_.extract(key);
  const auto value = core::value_request(request);
  if (value) return execute_value(connection, driver_, *value, key, std::move(done));
  const auto call =
      std::make_shared<Call>(*this, connection, request, key, std::move(done), std::move(take_followers));
  snapshot ? call->begin(snapshot.mapped()) : call->begin();
}

void LockTable::read_hand_over(Connection& connection, const std::string& key,
                               const core::HandOverMessage& message, Answered done) {
  const core::Instant sent = os::read_clocks();
  connection.execute(dialect_.read, {Bytes{key}}, [=, this, done = std::move(done)](const Outcome& outcome) {
    if (outcome.end != End::done) return done(failure(outcome));
    LockReply answer{{ReplyKind::held, Cause::held}};
    answer.facts = facts_of(outcome, sent, os::read_clocks());
    if (!answer.facts) return done(failure(outcome));
    const auto now = std::chrono::floor<core::Millis>(answer.facts->reading.node_time);
    auto row = read_row(outcome.rows.front(), now);
    if (row && answer.facts->server == server_ && has_lock(row->record, message, now)) {
      answer.reply = {ReplyKind::granted};
      remember(key, {std::move(*row), answer.facts->reading});
    }
    done(std::move(answer));
  });
}

void LockTable::trim(Connection& connection, const std::string& key, const core::DeploymentSettings& ours) {
  connection.execute(
      dialect_.read_value, {Bytes{key}, nullptr, nullptr},
      [this, &connection, key, ours](const Outcome& outcome) {
        if (outcome.end != End::done || outcome.rows.empty()) return;
        Row cells = outcome.rows.front();
        const auto facts = cells.size() > kFacts + kNoteColumns ? read_facts(cells, {}, {}) : std::nullopt;
        if (!facts || facts->reading.mark.settings != ours) return;
        // No other library writes to this table, so every row but a stored long lock is a lease.
        const auto value =
            core::read_record(core::unhex(cells[cells.size() - kNoteColumns].value_or("")).value_or(""));
        if (value && value->is_long()) return;
        cells.resize(cells.size() - kNoteColumns);
        const core::Micros clock = facts->reading.node_time;
        auto row = read_row(cells, std::chrono::floor<core::Millis>(clock));
        if (!row || !row->version) return;
        const record::LockRecord before = row->record;
        const core::Millis rest = value ? value->rest() : core::Millis{0};
        record::trim(row->record, clock, core::max_key_lifetime(ours.max_ttl) + rest);
        if (row->record == before) return;
        RowUpdate update = plan_rewrite(driver_, key, *row, row->record);
        // If somebody has changed the row meanwhile, this does nothing. The client trims again after its next
        // refusal.
        connection.execute(*update.statement, std::move(update.parameters), [](const Outcome&) {});
      });
}

}  // namespace redlock::sql
