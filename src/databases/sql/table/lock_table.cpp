#include "sql/table/lock_table.h"

#include <chrono>
#include <cstddef>
#include <memory>
#include <utility>
#include <variant>

#include "core/base/hex.h"
#include "core/messages/value.h"
#include "record/lock_record.h"
#include "sql/access/facts.h"
#include "sql/table/hand_over_text.h"
#include "sql/table/row.h"
#include "sql/table/value_call.h"
#include "uv/loop/clocks.h"

namespace redlock::sql {
namespace {

using core::ReplyKind;
using End = Outcome::End;

// The limit of conflicts with other transactions for one request. Each conflict means that another client progressed.
constexpr int kMostTries = 200;
// A request that only waits for the lock is not repeated after this time. If the server is slow, all waiting clients
// would otherwise compete for the row without a pause, and the holder could neither confirm nor release its lock.
constexpr core::Millis kWaiterYields{100};

// Returns whether the request only prolongs a queue entry that is still valid for a while, so that the write can be
// skipped. A client that may get no hand-over message polls several times a second (inquiries.h), and storing each of
// these requests would cost a commit.
bool write_can_wait(const core::Request& request, const record::LockRecord& before,
                    const record::LockRecord& after, core::Millis now) {
  const auto* enter = std::get_if<core::EnterRequest>(&request);
  if (enter == nullptr || !before.queue || !after.queue) return false;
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
  return queue == *before.queue && after.key == before.key && after.counter == before.counter;
}

// Returns whether the lock keeps its only owner and its queue, and does not end earlier than before.
bool only_extends(const record::LockRecord& before, const record::LockRecord& after) {
  return before.key && after.key && !before.key->shared() && after.key->owner == before.key->owner &&
         after.key->expires >= before.key->expires && after.queue == before.queue;
}

// One request, from the first statement to the answer.
class Call : public std::enable_shared_from_this<Call> {
 public:
  Call(Connection& connection, const Dialect& dialect, const core::Request& request, std::string key,
       LockTable::Done done)
      : connection_(connection),
        dialect_(dialect),
        request_(request),
        key_(std::move(key)),
        done_(std::move(done)) {}

  void begin() {
    if (const auto* acquire = std::get_if<core::AcquireRequest>(&request_))
      return quick(dialect_.acquire,
                   {acquire->ttl.count(), acquire->proposal, core::Micros{acquire->max_ttl}.count() / 4});
    const auto* extend = std::get_if<core::ExtendRequest>(&request_);
    if (extend != nullptr && extend->share == core::Share::whole)
      return quick(dialect_.extend,
                   {extend->ttl.count(), extend->fencing, core::Micros{extend->max_ttl}.count() / 2});
    if (std::holds_alternative<core::RemoveRequest>(request_)) return quick(dialect_.release, {});
    read();
  }

 private:
  using Next = void (Call::*)(const Outcome&);

  void execute(const Statement& statement, Parameters parameters, Next next) {
    sent_ = uv::read_clocks();
    connection_.execute(statement, std::move(parameters), [self = shared_from_this(), next](Outcome outcome) {
      if (outcome.end == End::done) return (*self.*next)(outcome);
      if (outcome.end == End::conflict && ++self->tries_ < kMostTries) return self->read();
      self->done_(failure(outcome));
    });
  }

  // Tries to execute the request with one statement, which does nothing if others wait for the lock or share
  // it.
  void quick(const Statement& statement, Parameters further) {
    Parameters parameters{Bytes{key_}, core::token_of(request_).to_string()};
    for (auto& parameter : further) parameters.push_back(std::move(parameter));
    execute(statement, std::move(parameters), &Call::on_quick);
  }

  void on_quick(const Outcome& outcome) {
    if (std::holds_alternative<core::RemoveRequest>(request_))
      return outcome.changed == 1 ? done_({{ReplyKind::granted}}) : read();
    if (outcome.rows.empty()) return read();
    const Row& row = outcome.rows.front();
    Answer answer{{ReplyKind::granted}};
    answer.facts = read_facts(row, sent_, uv::read_clocks());
    if (!answer.facts) return done_(strange());
    const auto* acquire = std::get_if<core::AcquireRequest>(&request_);
    if (acquire != nullptr && acquire->proposal != core::kNoFencing)
      answer.reply.fencing = (row.size() > kFacts ? number(row[kFacts]) : std::nullopt).value_or(0);
    done_(std::move(answer));
  }

  void read() { execute(dialect_.read, {Bytes{key_}}, &Call::on_read); }

  void on_read(const Outcome& outcome) {
    if (outcome.rows.empty()) return done_(strange());
    Answer answer;
    answer.facts = read_facts(outcome.rows.front(), sent_, uv::read_clocks());
    if (!answer.facts) return done_(strange());
    const core::Micros clock = answer.facts->reading.node_time;
    const auto now = std::chrono::floor<core::Millis>(clock);
    auto row = read_row(outcome.rows.front(), now);
    if (!row) return done_(wrong_row());
    const record::LockRecord before = row->record;
    record::Scripts scripts{.later = 0};
    if (answer.facts->reading.settling) scripts.barred = record::Scripts::Barred::guarded_and_polling;
    HandOverList messages;
    answer.reply = record::execute(
        row->record, request_, clock,
        [&](core::Waiter waiter, const core::HandOverMessage& message, bool /*with_check*/) {
          messages.add(waiter, key_, message);
          return true;
        },
        scripts);
    record::remove_expired(row->record, clock);
    answer_ = std::move(answer);
    if (row->record == before || write_can_wait(request_, before, row->record, now)) return done_(answer_);
    only_waits_ = std::holds_alternative<core::EnterRequest>(request_) &&
                  answer_.reply.kind == ReplyKind::held && row->record.key == before.key;
    if (only_extends(before, row->record)) return renew(before, row->record);
    write(*row, messages.json());
  }

  // Changes only the lock's end and its fencing counter. Waiters give the row new versions all the time. On a slow or
  // distant server, the holder would seldom have the latest one, which write() needs.
  void renew(const record::LockRecord& before, const record::LockRecord& after) {
    execute(dialect_.renew,
            {Bytes{key_}, before.key->owner.to_string(), before.key->expires.count(), before.counter.value,
             after.key->expires.count(), after.counter.value},
            &Call::on_written);
  }

  void write(const LockRow& row, std::string messages) {
    Parameters parameters{Bytes{key_}};
    if (row.version) parameters.emplace_back(*row.version);
    append_columns(row.record, parameters);
    parameters.emplace_back(std::move(messages));
    execute(row.version ? dialect_.write : dialect_.insert, std::move(parameters), &Call::on_written);
  }

  void on_written(const Outcome& outcome) {
    if (outcome.changed == 1) return done_(answer_);
    // Give up storing the queue entry. The next heartbeat stores it, at the same position in the queue.
    if (only_waits_ && core::elapsed(began_, uv::read_clocks()) > kWaiterYields) return done_(answer_);
    if (++tries_ < kMostTries) return read();
    done_({{ReplyKind::failed, Cause::other}, "too many concurrent changes to this lock"});
  }

  static Answer strange() {
    return {{ReplyKind::unknown, Cause::protocol}, "the query result does not include the server status"};
  }
  static Answer wrong_row() {
    return {{ReplyKind::failed, Cause::wrong_type},
            "the lock's row contains data that redlock did not write"};
  }

  Connection& connection_;
  const Dialect& dialect_;
  const core::Request request_;
  const std::string key_;
  const LockTable::Done done_;
  core::Instant sent_;  // when the latest statement was sent
  const core::Instant began_ = uv::read_clocks();
  int tries_ = 0;
  bool only_waits_ = false;
  Answer answer_;  // valid once the row is written
};

bool has_lock(const record::LockRecord& record, const core::HandOverMessage& message, core::Millis now) {
  if (!record.key || record.key->expires < now) return false;
  if (record.key->owner == message.token) return true;
  for (const record::Holder& holder : record::live_holders(*record.key, now))
    if (holder.token == message.token && holder.share == message.share) return true;
  return false;
}

}  // namespace

Answer failure(const Outcome& outcome) {
  if (outcome.end == End::unknown) return {{ReplyKind::unknown, Cause::disconnected}, outcome.text};
  const Cause cause = outcome.cause == Cause::none ? Cause::other : outcome.cause;
  return {{ReplyKind::failed, cause}, outcome.text};
}

void LockTable::execute(Connection& connection, const core::Request& request, const std::string& key,
                        Done done) {
  const auto* value = std::get_if<core::ValueRequest>(&request);
  if (value != nullptr && value->step == core::ValueRequest::Step::index && !has_index_)
    return connection.execute(dialect_.facts, {}, [done = std::move(done)](const Outcome& /*outcome*/) {
      done({{ReplyKind::failed, Cause::other}, "this database driver is too old to list long locks"});
    });
  if (value != nullptr) return execute_value(connection, dialect_, *value, key, std::move(done));
  std::make_shared<Call>(connection, dialect_, request, key, std::move(done))->begin();
}

void LockTable::read_hand_over(Connection& connection, const std::string& key,
                               const core::HandOverMessage& message, Done done) {
  const core::Instant sent = uv::read_clocks();
  connection.execute(dialect_.read, {Bytes{key}}, [=, done = std::move(done)](const Outcome& outcome) {
    if (outcome.end != End::done || outcome.rows.empty()) return done(failure(outcome));
    Answer answer{{ReplyKind::held, Cause::held}};
    answer.facts = read_facts(outcome.rows.front(), sent, uv::read_clocks());
    if (!answer.facts) return done(failure(outcome));
    const auto now = std::chrono::floor<core::Millis>(answer.facts->reading.node_time);
    const auto row = read_row(outcome.rows.front(), now);
    if (row && has_lock(row->record, message, now)) answer.reply = {ReplyKind::granted};
    done(std::move(answer));
  });
}

void LockTable::trim(Connection& connection, const std::string& key, const core::DeploymentSettings& ours) {
  connection.execute(
      dialect_.read_value, {Bytes{key}, nullptr}, [this, &connection, key, ours](const Outcome& outcome) {
        if (outcome.end != End::done || outcome.rows.empty()) return;
        Row cells = outcome.rows.front();
        const auto facts = cells.size() > kFacts + kColumnsBeside ? read_facts(cells, {}, {}) : std::nullopt;
        if (!facts || facts->reading.mark.settings != ours) return;
        // No other library writes to this table, so every row but the agent's long locks is a lease.
        const auto value =
            core::read_record(core::unhex(cells[cells.size() - kColumnsBeside].value_or("")).value_or(""));
        if (value && value->is_long()) return;
        cells.resize(cells.size() - kColumnsBeside);
        const core::Micros clock = facts->reading.node_time;
        auto row = read_row(cells, std::chrono::floor<core::Millis>(clock));
        if (!row || !row->version) return;
        const record::LockRecord before = row->record;
        record::trim(row->record, clock, core::longest_life(ours.max_ttl));
        if (row->record == before) return;
        Parameters parameters{Bytes{key}, *row->version};
        append_columns(row->record, parameters);
        parameters.emplace_back(std::string("[]"));
        // If somebody has changed the row meanwhile, this does nothing. The client trims again after its next refusal.
        connection.execute(dialect_.write, std::move(parameters), [](const Outcome&) {});
      });
}

}  // namespace redlock::sql
