// Administration of one database: reads and writes the rows of locks.
//
// Each statement is a transaction of its own. An operation that reads a row and then writes it uses
// optimistic concurrency: the write succeeds only if the row is unchanged, and otherwise the operation starts
// again (databases/sql/table/lock_table.h).
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "admin/access/key_probe.h"
#include "admin/access/node_admin.h"
#include "admin/base/pattern.h"
#include "admin/base/verdict.h"
#include "databases/admin/database_checks.h"
#include "databases/admin/table_index.h"
#include "databases/databases.h"
#include "databases/record/lock_record.h"
#include "databases/sql/access/facts.h"
#include "databases/sql/database_node.h"
#include "databases/sql/table/lock_table.h"
#include "databases/sql/table/row.h"
#include "databases/sql/table/row_update.h"
#include "lock/config/text/url_parts.h"
#include "lock/core/messages/holder_note.h"
#include "redlock/name.h"

namespace redlock::admin {
namespace {

using core::Micros;
using core::Millis;
using sql::Outcome;
using Clock = std::chrono::steady_clock;

// How often to try a request that conflicts with another client's change. Each conflict means that the other
// client made progress.
constexpr int kMaxTries = 100;

constexpr const char* kNoTables =
    "the redlock tables do not exist; check the URL, or create the tables by running 'redlock init' or "
    "applying the SQL from "
    "'redlock init --print-sql'";

Micros since(Clock::time_point begin) {
  return std::chrono::duration_cast<Micros>(Clock::now() - begin);
}

struct Refusal {
  Cause cause = Cause::none;  // `none` if the statement was executed
  std::string text{};
};

Refusal refusal_of(const Outcome& outcome) {
  if (outcome.end == Outcome::End::done) return {};
  std::string text = outcome.text;
  std::replace(text.begin(), text.end(), '\n', ' ');
  if (outcome.cause != Cause::none) return {outcome.cause, printable(text)};
  return {outcome.end == Outcome::End::unknown ? Cause::disconnected : Cause::other, printable(text)};
}

// Executes statements through the node, which waits for the connection and adds a timeout.
class Queries final : public sql::Connection {
 public:
  explicit Queries(sql::DatabaseNode& node) : node_(node) {}

  void execute(const sql::Statement& statement, sql::Parameters parameters, Done done) override {
    const bool any_kind = &statement == &node_.facts() || &statement == &node_.dialect().about;
    if (!node_.has_tables() && !any_kind)
      return done(
          {Outcome::End::refused, Cause::other,
           "the node uses session locks (lock=session), which this command cannot inspect or modify"});
    attempt(statement, std::move(parameters), std::move(done), kMaxTries);
  }
  bool listen(std::string_view /*channel*/, Done /*done*/) override { return false; }
  void close(std::function<void()> closed) override { closed(); }

 private:
  void attempt(const sql::Statement& statement, sql::Parameters parameters, Done done, int tries) {
    node_.query(statement, parameters, [=, this, &statement](const Outcome& outcome) {
      // A table is missing, and the node's sql::Link has confirmed that. The facts about the server can be
      // read without the tables, by another statement.
      if (outcome.cause == Cause::missing && node_.lacks_tables()) {
        if (&statement == &node_.dialect().facts) return attempt(node_.facts(), {}, done, tries);
        return done({Outcome::End::refused, Cause::other, kNoTables});
      }
      if (outcome.end != Outcome::End::conflict || tries == 1) return done(outcome);
      // A lock timeout is no sign of progress, so it gets only one retry.
      attempt(statement, parameters, done, outcome.cause == Cause::timed_out ? 1 : tries - 1);
    });
  }

  sql::DatabaseNode& node_;
};

// A lock's row, as the statement `read` returns it.
struct Found {
  Refusal refusal;
  Millis now{0};                    // the database's clock
  std::optional<sql::LockRow> row;  // not set if the row is not in redlock's format
};

Found read(const Outcome& outcome) {
  Found found;
  found.refusal = refusal_of(outcome);
  if (found.refusal.cause != Cause::none) return found;
  const auto facts = sql::facts_of(outcome);
  if (!facts) {
    found.refusal = {Cause::protocol, "the database returned no server information"};
    return found;
  }
  found.now = std::chrono::floor<Millis>(facts->reading.node_time);
  found.row = sql::read_row(outcome.rows.front(), found.now);
  return found;
}

NodeKey key_of(const Found& found) {
  if (found.refusal.cause != Cause::none) return failed_key(found.refusal.cause, found.refusal.text);
  NodeKey key;
  key.state = KeyState::free;
  if (!found.row) {
    key.state = KeyState::wrong_type;
    key.type = "unknown";
    return key;
  }
  const auto& entry = found.row->record.key;
  if (!entry || entry->expires < found.now) return key;
  if (entry->shared()) {
    std::vector<Holder> holders;
    for (const record::Holder& each : record::live_holders(*entry, found.now))
      holders.push_back({each.token.to_string(),
                         each.share == core::Share::reader ? 0 : static_cast<int>(each.share),
                         each.ends - found.now});
    if (holders.empty()) return key;
    set_shares(key, std::move(holders));
  } else {
    key.owner = entry->owner.to_string();
  }
  key.state = KeyState::held;
  key.time_left = entry->expires - found.now;
  return key;
}

bool may_take(const NodeKey& key, const TakeOver& request) {
  return key.state != KeyState::held || key.owner == request.token.to_string() ||
         expected_owner(key, request.owners);
}

std::optional<std::vector<std::string>> waiting_clients(const Found& found) {
  if (found.refusal.cause != Cause::none) return std::nullopt;
  std::vector<std::string> clients;
  if (found.row && found.row->record.queue)
    for (const auto& [waiter, entry] : found.row->record.queue->entries)
      if (entry.expires > found.now)  // the id is written as Redis servers store it
        clients.push_back(Token{0, static_cast<std::uint64_t>(waiter)}.to_string().substr(16));
  return clients;
}

class DatabaseAdmin final : public NodeAdmin {
 public:
  DatabaseAdmin(sql::DatabaseNode& node, const NodeUrl& url)
      : node_(node), full_grant_(full_grant(url)), queries_(node), locks_(node.driver()) {}

  void read_key(const std::string& key, Done<NodeKey> done) override {
    queries_.execute(dialect().read, {sql::Bytes{key}},
                     [done = std::move(done), begin = Clock::now()](const Outcome& outcome) {
                       NodeKey found = key_of(read(outcome));
                       found.elapsed = since(begin);
                       done(std::move(found));
                     });
  }

  void describe(std::vector<HolderQuestion> questions, Done<std::vector<HolderAnswer>> done) override;

  void take_over(const std::string& key, const TakeOver& request, Done<TakenOver> done) override {
    take_over(key, request, std::move(done), Clock::now(), kMaxTries);
  }

  void remove(const std::string& key, Token token, Done<bool> done) override {
    locks_.execute(queries_, core::RemoveRequest{token, core::HandOver::ours_or_free}, key,
                   [done = std::move(done)](const sql::LockReply& answer) {
                     const core::ReplyKind kind = answer.reply.kind;
                     done(kind != core::ReplyKind::failed && kind != core::ReplyKind::unknown);
                   });
  }

  // Counting rows is slow, so this only checks that the database answers. It reports 0 keys, which means
  // unknown.
  void count_keys(Done<Size> done) override {
    queries_.execute(node_.facts(), {},
                     [done = std::move(done), begin = Clock::now()](const Outcome& outcome) {
                       Refusal refusal = refusal_of(outcome);
                       done({refusal.cause, std::move(refusal.text), 0, since(begin)});
                     });
  }

  void find_keys(const std::string& pattern, const std::string& from, Done<KeyPage> done) override;

  void read_index(core::IndexRange range, Done<IndexPage> done) override {
    queries_.execute(dialect().index, index_parameters(range), [done](const Outcome& outcome) {
      const Refusal refusal = refusal_of(outcome);
      done(refusal.cause == Cause::none ? page_of_rows(outcome.rows)
                                        : IndexPage{{}, refusal.cause, refusal.text});
    });
  }

  void verify(Done<NodeProbe> done) override;
  void probe(bool guarded, Done<NodeProbe> done) override;

  // probe() has already looked for blocked writes.
  void check_writes(Done<WriteError> done) override { check_table_privileges(node_, std::move(done)); }

  void missing_grants(const NodeProbe& probe, Done<std::string> done) override {
    if (probe.known()) return find_missing_grants(node_, std::move(done));
    done(probe.cause == Cause::permission ? full_grant_ : "");
  }

  void table_conflict(Done<std::string> done) override { find_table_conflict(node_, std::move(done)); }

  void read_clock(Done<ClockAnswer> done) override {
    queries_.execute(node_.facts(), {},
                     [done = std::move(done), begin = Clock::now()](const Outcome& outcome) {
                       const auto facts = sql::facts_of(outcome);
                       done({facts ? std::optional(facts->reading.node_time) : std::nullopt, since(begin)});
                     });
  }

  void write_mark(const MarkOrder& order, Done<MarkAnswer> done) override {
    sql::Parameters parameters;
    parameters.emplace_back(order.expected.empty() ? sql::Parameter(nullptr)
                                                   : sql::Parameter(order.expected));
    parameters.emplace_back(sql::mark_text(order.mark));
    if (order.reconfigure) parameters.emplace_back(order.settling.count());
    queries_.execute(
        order.reconfigure ? dialect().settle : dialect().ready, std::move(parameters),
        [done = std::move(done)](const Outcome& outcome) {
          Refusal refusal = refusal_of(outcome);
          MarkAnswer answer{{}, outcome.end != Outcome::End::unknown, refusal.cause, std::move(refusal.text)};
          if (answer.cause == Cause::none)
            answer.result = outcome.changed == 1 ? core::OrderResult::done : core::OrderResult::unneeded;
          done(std::move(answer));
        });
  }

 private:
  [[nodiscard]] const sql::Dialect& dialect() const { return node_.dialect(); }
  void take_over(const std::string& key, const TakeOver& request, Done<TakenOver> done,
                 Clock::time_point begin, int tries);

  sql::DatabaseNode& node_;
  const std::string full_grant_;
  Queries queries_;
  sql::LockTable locks_;
};

void DatabaseAdmin::describe(std::vector<HolderQuestion> questions, Done<std::vector<HolderAnswer>> done) {
  struct Collector {
    std::vector<HolderAnswer> list;
    std::size_t missing = 0;
    Done<std::vector<HolderAnswer>> done;
    void one_more() {
      if (--missing == 0) done(std::move(list));
    }
  };
  const auto answers = std::make_shared<Collector>();
  answers->list.resize(questions.size());
  answers->done = std::move(done);
  // The extra count keeps `done` from being called before this function has sent all statements.
  answers->missing = questions.size() + 1;
  for (std::size_t i = 0; i < questions.size(); ++i) {
    const auto& tokens = questions[i].tokens;
    answers->list[i].holders.resize(tokens.size());
    answers->missing += tokens.size();
    queries_.execute(dialect().read, {sql::Bytes{questions[i].key}}, [answers, i](const Outcome& outcome) {
      answers->list[i].waiting = waiting_clients(read(outcome));
      answers->one_more();
    });
    for (std::size_t t = 0; t < tokens.size(); ++t)
      queries_.execute(dialect().notes, {tokens[t]}, [answers, i, t](const Outcome& outcome) {
        if (!outcome.rows.empty() && outcome.rows.front().front())
          answers->list[i].holders[t] = core::read_holder_text(*outcome.rows.front().front());
        answers->one_more();
      });
  }
  answers->one_more();
}

// Replaces the lock's owner in its row. The wait queue and the fencing counter stay. The new owner's time
// counts from the database's clock when the row was read. The row is written only if it is still the same. So
// the lock ends no earlier than the former owner's lease, however long the writing takes.
void DatabaseAdmin::take_over(const std::string& key, const TakeOver& request, Done<TakenOver> done,
                              Clock::time_point begin, int tries) {
  queries_.execute(dialect().read_value, {sql::Bytes{key}, nullptr, nullptr}, [=, this](Outcome outcome) {
    // The owner's record, if an agent has stored one, follows the columns of the lock's row.
    constexpr std::size_t kRecord = sql::kFacts + 5;
    const bool has_row = !outcome.rows.empty() && outcome.rows.front().size() > kRecord;
    const bool of_agent = has_row && outcome.rows.front()[kRecord].has_value();
    if (has_row) outcome.rows.front().resize(kRecord);
    const Found found = read(outcome);
    TakenOver taken{false, key_of(found)};
    taken.before.elapsed = since(begin);
    if (found.refusal.cause != Cause::none || !may_take(taken.before, request)) return done(taken);
    sql::LockRow row;
    if (found.row) {
      row = *found.row;
    } else {  // the row cannot be parsed; keep its version and its fencing counter
      row.source = sql::source_of(outcome.rows.front());
      row.version = sql::number(outcome.rows.front()[sql::kFacts]);
      row.record.counter.value = sql::number(outcome.rows.front()[sql::kFacts + 3]).value_or(0);
    }
    auto& entry = row.record.key;
    entry = record::Entry{request.token,
                          std::max(found.now + request.ttl, entry && !of_agent ? entry->expires : Millis{0})};
    sql::RowUpdate update = sql::plan_rewrite(node_.driver(), key, row, row.record);
    queries_.execute(*update.statement, std::move(update.parameters), [=, this](const Outcome& written) {
      if (written.end == Outcome::End::done && written.changed == 0 && tries > 1)
        return take_over(key, request, done, begin, tries - 1);
      Refusal refusal = refusal_of(written);
      if (refusal.cause == Cause::none && written.changed == 0)
        refusal = {Cause::other, "too many concurrent updates to this lock"};
      const bool failed = refusal.cause != Cause::none;
      TakenOver result{!failed, failed ? failed_key(refusal.cause, refusal.text) : taken.before, of_agent};
      result.before.elapsed = since(begin);
      done(std::move(result));
    });
  });
}

// The statement returns the keys that sort after a given one, in order. So the search begins just before the
// first key that can match, and ends after the last one.
void DatabaseAdmin::find_keys(const std::string& pattern, const std::string& from, Done<KeyPage> done) {
  const std::string start = common_start(pattern);
  const std::string after = from.empty() ? start.substr(0, start.size() - (start.empty() ? 0 : 1)) : from;
  queries_.execute(dialect().list, {sql::Bytes{after}, static_cast<std::int64_t>(kKeysPerPage)},
                   [=, done = std::move(done)](const Outcome& outcome) {
                     KeyPage page;
                     Refusal refusal = refusal_of(outcome);
                     page.cause = refusal.cause;
                     page.text = std::move(refusal.text);
                     std::string last;
                     for (const sql::Row& row : outcome.rows) {
                       last = row.front().value_or("");
                       if (!last.starts_with(core::kOwnKeys) && matches(pattern, last))
                         page.keys.push_back(last);
                     }
                     const bool more = outcome.rows.size() >= kKeysPerPage;
                     if (more && last.compare(0, start.size(), start) <= 0) page.next = last;
                     done(std::move(page));
                   });
}

void DatabaseAdmin::verify(Done<NodeProbe> done) {
  queries_.execute(node_.facts(), {}, [this, done = std::move(done)](const Outcome& outcome) {
    NodeProbe probe;
    probe.database = true;
    probe.unguarded = !node_.has_tables();
    probe.mark_name = "mark";
    probe.answered = outcome.end != Outcome::End::unknown;
    const Refusal refusal = refusal_of(outcome);
    const auto facts = sql::facts_of(outcome);
    if (refusal.cause != Cause::none || !facts) {
      probe.fail(facts || refusal.cause != Cause::none ? refusal.cause : Cause::protocol, refusal.text);
      return done(std::move(probe));
    }
    probe.found = *facts;
    probe.lacks_tables = node_.lacks_tables();
    if (probe.lacks_tables) probe.text = kNoTables;
    probe.mark = outcome.rows.front()[4].value_or("");
    probe.role = facts->reading.master ? "master" : "replica";
    done(std::move(probe));
  });
}

void DatabaseAdmin::probe(bool /*guarded*/, Done<NodeProbe> done) {
  verify([this, done = std::move(done)](NodeProbe probe) {
    if (!probe.known()) return done(std::move(probe));
    queries_.execute(dialect().about, {}, [this, probe, done](const Outcome& about) mutable {
      if (!about.rows.empty() && about.rows.front().size() == 2) {
        const sql::Row& row = about.rows.front();
        probe.product = {printable(options::lower(row[0].value_or(""))), printable(row[1].value_or("")),
                         false};
      }
      check_blocked_writes(node_, std::move(probe), done);
    });
  });
}

}  // namespace
}  // namespace redlock::admin

std::unique_ptr<redlock::admin::NodeAdmin> redlock::sql::make_database_admin(net::NodeLink& link,
                                                                             const NodeUrl& url) {
  return std::make_unique<admin::DatabaseAdmin>(dynamic_cast<DatabaseNode&>(link), url);
}
