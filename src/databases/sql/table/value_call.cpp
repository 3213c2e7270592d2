#include "databases/sql/table/value_call.h"

#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include "databases/record/values.h"
#include "databases/sql/access/facts.h"
#include "databases/sql/access/fnv.h"
#include "databases/sql/table/hand_over_text.h"
#include "databases/sql/table/row.h"
#include "databases/sql/table/row_update.h"
#include "lock/core/base/hex.h"
#include "lock/os/clocks.h"

namespace redlock::sql {
namespace {

// A key can be longer than the name of a note, so this name has the key's FNV-1a hash. A collision only
// causes an error.
std::string counter_note(std::string_view key) {
  return "counter1:" + std::to_string(fnv1a(key));
}

class ValueCall : public std::enable_shared_from_this<ValueCall> {
 public:
  ValueCall(Connection& connection, const Driver& driver, const core::ValueRequest& request, std::string key,
            Answered done)
      : connection_(connection),
        driver_(driver),
        dialect_(*driver.dialect),
        request_(request),
        texts_(request.texts != nullptr ? *request.texts : core::ValueTexts{}),
        token_(request.token.to_string()),
        key_(std::move(key)),
        done_(std::move(done)) {
    request_.texts = &texts_;
  }

  void read() {
    sent_ = os::read_clocks();
    execute(
        dialect_.read_value,
        {Bytes{key_}, request_.token == Token{} ? Parameter(nullptr) : Parameter(token_), counter_note(key_)},
        &ValueCall::on_read);
  }

 private:
  using Step = core::ValueRequest::Step;
  using Next = void (ValueCall::*)(const Outcome&);
  // The limit of conflicts with other transactions for one request. Each conflict means that another client
  // progressed.
  static constexpr int kMaxTries = 200;

  [[nodiscard]] core::Millis stay() const { return core::max_key_lifetime(request_.max_ttl); }

  void execute(const Statement& statement, Parameters parameters, Next next) {
    connection_.execute(statement, std::move(parameters), [self = shared_from_this(), next](Outcome outcome) {
      if (outcome.end == Outcome::End::done) return (*self.*next)(outcome);
      outcome.end == Outcome::End::conflict ? self->again() : self->done_(failure(outcome));
    });
  }

  void again() {
    if (++tries_ < kMaxTries) return read();
    done_({{core::ReplyKind::failed, Cause::other}, "too many concurrent changes to this lock"});
  }

  void on_read(const Outcome& outcome) {
    Row cells = outcome.rows.empty() ? Row() : outcome.rows.front();
    answer_.facts =
        cells.size() > kFacts + kNoteColumns ? read_facts(cells, sent_, os::read_clocks()) : std::nullopt;
    if (!answer_.facts)
      return done_({{core::ReplyKind::unknown, Cause::protocol},
                    "the query result does not include the server status"});
    const Row notes(cells.end() - kNoteColumns, cells.end());
    cells.resize(cells.size() - kNoteColumns);
    const core::Micros clock = answer_.facts->reading.node_time;
    auto row = read_row(cells, std::chrono::floor<core::Millis>(clock));
    record::ValueContext context{{},
                                 notes[1].has_value(),
                                 notes[2].value_or(""),
                                 answer_.facts->reading.settling,
                                 core::Millis{number(notes[3]).value_or(0)}};
    if (notes[0]) context.record = core::read_record(core::unhex(*notes[0]).value_or(""));
    if (!row || context.record.has_value() != notes[0].has_value())
      return done_({{core::ReplyKind::failed, Cause::wrong_type},
                    "the lock's rows contain data that redlock did not write"});
    HandOverList messages;
    record::ValueResult result =
        record::execute(row->record, context, request_, clock,
                        [&](core::Waiter waiter, const core::HandOverMessage& message, bool /*with_check*/) {
                          messages.add(waiter, key_, message);
                          return true;
                        },
                        {.later = 0});
    record::remove_expired(row->record, clock);
    record_ttl_ = result.record_ttl;
    answer_.reply = result.reply;
    answer_.text = std::move(result.text);
    if (result.stores_counter) return store_counter(context.counter_ttl);
    if (!result.stores && !result.applied) return done_(answer_);
    if (row->version) return write(*row, context, result.applied, messages.json());
    RowUpdate empty_row = plan_rewrite(driver_, key_, *row, {});
    execute(*empty_row.statement, std::move(empty_row.parameters), &ValueCall::on_inserted);
  }

  void store_counter(core::Millis ttl) {
    if (ttl == core::Millis{0}) return execute(dialect_.forget, {counter_note(key_)}, &ValueCall::on_counter);
    execute(dialect_.note, {counter_note(key_), std::string("1"), ttl.count()}, &ValueCall::on_counter);
  }

  void on_counter(const Outcome& /*outcome*/) { done_(answer_); }

  void on_inserted(const Outcome& /*outcome*/) { again(); }

  void write(const LockRow& row, const record::ValueContext& context, bool applied, std::string messages) {
    afterwards_.clear();
    if (applied) plan_notes(context.record.has_value());
    Parameters parameters{Bytes{key_}, *row.version};
    append_columns(row.record, parameters);
    parameters.emplace_back("value1:" + token_);
    parameters.emplace_back(context.record ? core::hex(core::record_text(*context.record)) : "");
    parameters.emplace_back(context.record ? record_ttl_.count() : -stay().count());
    parameters.emplace_back(std::move(messages));
    parameters.emplace_back(row.source);
    execute(dialect_.write_value, std::move(parameters), &ValueCall::on_written);
  }

  // No grant depends on the holder's note, so separate statements change it afterwards.
  void plan_notes(bool has_record) {
    const auto plan = [this](const Statement& statement, Parameters parameters) {
      afterwards_.emplace_back(&statement, std::move(parameters));
    };
    if (!has_record) plan(dialect_.forget, {"value1:" + token_});
    if (request_.step == Step::release) return plan(dialect_.forget, {token_});
    if (texts_.note.empty()) return plan(dialect_.prolong, {token_, record_ttl_.count()});
    plan(dialect_.note, {token_, texts_.note, record_ttl_.count()});
  }

  void on_written(const Outcome& outcome) { outcome.changed == 0 ? again() : go_on(); }

  void go_on() {
    if (afterwards_.empty()) return done_(answer_);
    auto [statement, parameters] = std::move(afterwards_.back());
    afterwards_.pop_back();
    connection_.execute(
        *statement, std::move(parameters), [self = shared_from_this()](const Outcome& outcome) {
          outcome.end == Outcome::End::unknown ? self->done_(failure(outcome)) : self->go_on();
        });
  }

  Connection& connection_;
  const Driver driver_;
  const Dialect& dialect_;
  core::ValueRequest request_;
  const core::ValueTexts texts_;
  const std::string token_;
  const std::string key_;
  const Answered done_;
  core::Instant sent_;  // when the rows were asked for
  int tries_ = 0;
  core::Millis record_ttl_{0};
  LockReply answer_;  // valid once the rows are written
  std::vector<std::pair<const Statement*, Parameters>> afterwards_;
};

}  // namespace

void execute_value(Connection& connection, const Driver& driver, const core::ValueRequest& request,
                   const std::string& key, Answered done) {
  std::make_shared<ValueCall>(connection, driver, request, key, std::move(done))->read();
}

}  // namespace redlock::sql
