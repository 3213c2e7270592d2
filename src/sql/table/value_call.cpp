#include "sql/table/value_call.h"

#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include "core/base/hex.h"
#include "record/values.h"
#include "sql/access/facts.h"
#include "sql/table/hand_over_text.h"
#include "sql/table/row.h"
#include "uv/loop/clocks.h"

namespace redlock::sql {
namespace {

class ValueCall : public std::enable_shared_from_this<ValueCall> {
 public:
  ValueCall(Connection& connection, const Dialect& dialect, const core::ValueRequest& request,
            std::string key, Answered done)
      : connection_(connection),
        dialect_(dialect),
        request_(request),
        texts_(request.texts != nullptr ? *request.texts : core::ValueTexts{}),
        token_(request.token.to_string()),
        key_(std::move(key)),
        done_(std::move(done)) {
    request_.texts = &texts_;
  }

  void read() {
    if (request_.step == Step::overdue)
      return execute(dialect_.overdue, {(stay() - core::renewal_overdue(request_.max_ttl)).count()},
                     &ValueCall::on_overdue);
    sent_ = uv::read_clocks();
    execute(dialect_.read_value,
            {Bytes{key_}, request_.token == Token{} ? Parameter(nullptr) : Parameter(token_)},
            &ValueCall::on_read);
  }

 private:
  using Step = core::ValueRequest::Step;
  using Listing = core::ValueRequest::Listing;
  using Next = void (ValueCall::*)(const Outcome&);
  // The limit of conflicts with other transactions for one request. Each conflict means that another client progressed.
  static constexpr int kMostTries = 200;

  [[nodiscard]] core::Millis stay() const { return core::longest_life(request_.max_ttl); }

  void execute(const Statement& statement, Parameters parameters, Next next) {
    connection_.execute(statement, std::move(parameters), [self = shared_from_this(), next](Outcome outcome) {
      if (outcome.end == Outcome::End::done) return (*self.*next)(outcome);
      outcome.end == Outcome::End::conflict ? self->again() : self->done_(failure(outcome));
    });
  }

  void again() {
    if (++tries_ < kMostTries) return read();
    done_({{core::ReplyKind::failed, Cause::other}, "too many clients change this lock at the same time"});
  }

  void on_overdue(const Outcome& outcome) {
    Answer answer{{core::ReplyKind::granted}};
    for (const Row& row : outcome.rows) answer.text += row.at(0).value_or("") + '\n';
    done_(std::move(answer));
  }

  void on_read(const Outcome& outcome) {
    Row cells = outcome.rows.empty() ? Row() : outcome.rows.front();
    answer_.facts =
        cells.size() > kFacts + kColumnsBeside ? read_facts(cells, sent_, uv::read_clocks()) : std::nullopt;
    if (!answer_.facts)
      return done_({{core::ReplyKind::unknown, Cause::protocol}, "the statement returned no facts"});
    const Row notes(cells.end() - kColumnsBeside, cells.end());
    cells.resize(cells.size() - kColumnsBeside);
    const core::Micros clock = answer_.facts->reading.node_time;
    auto row = read_row(cells, std::chrono::floor<core::Millis>(clock));
    record::Beside beside{{}, notes[1].has_value(), notes[2].value_or(""), answer_.facts->reading.settling};
    if (notes[0]) beside.record = core::read_record(core::unhex(*notes[0]).value_or(""));
    if (!row || beside.record.has_value() != notes[0].has_value())
      return done_({{core::ReplyKind::failed, Cause::wrong_type},
                    "the lock's rows hold something that redlock did not write"});
    HandOverList messages;
    record::ValueResult result =
        record::execute(row->record, beside, request_, clock,
                        [&](core::Waiter waiter, const core::HandOverMessage& message, bool /*with_check*/) {
                          messages.add(waiter, key_, message);
                          return true;
                        },
                        {.later = 0});
    record::remove_expired(row->record, clock);
    answer_.reply = result.reply;
    answer_.text = std::move(result.text);
    if (!result.stores && !result.applied) return done_(answer_);
    if (row->version) return write(*row, beside, result.applied, messages.json());
    Parameters parameters{Bytes{key_}};
    append_columns({}, parameters);
    parameters.emplace_back(HandOverList().json());
    execute(dialect_.insert, std::move(parameters), &ValueCall::on_inserted);
  }

  void on_inserted(const Outcome& /*outcome*/) { again(); }

  void write(const LockRow& row, const record::Beside& beside, bool applied, std::string messages) {
    afterwards_.clear();
    if (applied) plan_notes(beside.record.has_value());
    Parameters parameters{Bytes{key_}, *row.version};
    append_columns(row.record, parameters);
    parameters.emplace_back("value1:" + token_);
    parameters.emplace_back(beside.record ? core::hex(core::record_text(*beside.record)) : "");
    parameters.emplace_back(beside.record ? stay().count() : -stay().count());
    parameters.emplace_back(std::move(messages));
    execute(dialect_.write_value, std::move(parameters), &ValueCall::on_written);
  }

  // No grant depends on the holder's note or on the list of locks that last longer than max_ttl. So separate statements
  // change them afterwards.
  void plan_notes(bool has_record) {
    const auto plan = [this](const Statement& statement, Parameters parameters) {
      afterwards_.emplace_back(&statement, std::move(parameters));
    };
    if (request_.listing == Listing::add)
      plan(dialect_.note, {"long1:" + token_, core::hex(key_), stay().count()});
    if (request_.listing == Listing::remove) plan(dialect_.forget, {"long1:" + token_});
    if (!has_record) plan(dialect_.forget, {"value1:" + token_});
    if (request_.step == Step::release) return plan(dialect_.forget, {token_});
    if (texts_.note.empty()) return plan(dialect_.prolong, {token_, stay().count()});
    plan(dialect_.note, {token_, texts_.note, stay().count()});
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
  const Dialect& dialect_;
  core::ValueRequest request_;
  const core::ValueTexts texts_;
  const std::string token_;
  const std::string key_;
  const Answered done_;
  core::Instant sent_;  // when the rows were asked for
  int tries_ = 0;
  Answer answer_;  // valid once the rows are written
  std::vector<std::pair<const Statement*, Parameters>> afterwards_;
};

}  // namespace

void execute_value(Connection& connection, const Dialect& dialect, const core::ValueRequest& request,
                   const std::string& key, Answered done) {
  std::make_shared<ValueCall>(connection, dialect, request, key, std::move(done))->read();
}

}  // namespace redlock::sql
