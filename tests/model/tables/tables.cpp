#include "tests/model/tables/tables.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <unordered_map>
#include <variant>

namespace redlock::sim {
namespace {

using sql::Dialect;

// One statement. Its parameters are numbered from 1, as in SQL.
class Transaction {
 public:
  Transaction(Tables& tables, const sql::Parameters& parameters, core::Micros clock)
      : tables_(tables), parameters_(parameters), us_(clock.count()), ms_(us_ / 1000) {
    if (parameters.empty() || !std::holds_alternative<sql::Bytes>(parameters.front())) return;
    if (const auto found = tables.rows.find(key(1)); found != tables.rows.end()) row_ = &found->second;
  }

  sql::Outcome take_outcome() { return std::move(outcome_); }

  void facts() { outcome_.rows.push_back(tables_.facts(core::Micros{us_})); }
  void read() {
    facts();
    sql::Row& cells = outcome_.rows.front();
    if (row_ == nullptr) return cells.resize(cells.size() + 5);
    cells.insert(cells.end(), {std::to_string(row_->version), row_->owner, std::to_string(row_->expires),
                               std::to_string(row_->fence), row_->more});
  }
  void insert() {
    if (row_ != nullptr) return;
    add_row();
    store(2, cell(5));
  }
  void write() {
    if (row_ != nullptr && row_->version == number(2)) store(3, cell(6));
  }
  void renew() {
    if (row_ == nullptr || row_->owner != text(2) || row_->expires != number(3) || row_->fence != number(4))
      return;
    row_->expires = number(5);
    row_->fence = number(6);
    touch();
  }

  void acquire() {
    if (!tables_.has_simple_case) return;
    if (row_ == nullptr) add_row();
    if (row_->more || (row_->owner && row_->expires >= ms_)) return;
    row_->owner = text(2);
    row_->expires = ms_ + number(3);
    if (number(4) != 0)
      row_->fence = std::max(row_->fence + 1, std::clamp(number(4), us_ - number(5), us_ + number(5)));
    touch();
    facts();
    outcome_.rows.front().emplace_back(std::to_string(row_->fence));
  }
  void extend() {
    if (!tables_.has_simple_case || !is_ours()) return;
    row_->expires = std::max(row_->expires, ms_ + number(3));
    if (number(4) <= us_ + number(5)) row_->fence = std::max(row_->fence, number(4));
    touch();
    facts();
  }
  void release() {
    if (!is_ours() || row_->more) return;
    row_->owner.reset();
    row_->expires = 0;
    touch();
  }

  void replace_waiter() {
    if (!contains(text(2))) return;
    row_->more->replace(row_->more->find(text(2)), text(2).size(), text(3));
    prolong_queue();
    touch(number(5));
  }
  void add_waiter() {
    if (row_ == nullptr || (row_->more && !contains("queue ")) || contains(text(6))) return;
    if (text(2) != sql::kQueueEnd && !contains(text(2))) return;
    std::string more = row_->more.value_or(text(8));
    if (std::count(more.begin(), more.end(), 'w') >= number(7)) return;  // only `waits` has this letter
    const std::size_t place = std::min(more.find(text(2)), more.size());
    const std::size_t before = more.rfind("waits ", place - 1);
    constexpr std::size_t kArrivalColumn = 39;
    if (before == std::string::npos ? !row_->owner
                                    : std::stoll(more.substr(before + kArrivalColumn)) >= number(5))
      return;
    row_->more = more.insert(place, text(3));
    prolong_queue();
    touch();
  }
  void write_front() {
    if (!contains("queue ") || row_->owner.value_or("") != text(2) ||
        (row_->owner && row_->expires != number(3)) || row_->fence != number(4))
      return;
    const std::string& more = *row_->more;
    const auto matches = [](char wanted, char found) { return wanted == '_' || wanted == found; };
    if (*std::mismatch(text(5).begin(), text(5).end(), more.begin(), more.end(), matches).first != '%')
      return;
    const std::size_t rest = std::min(static_cast<std::size_t>(number(11) - 1), more.size());
    store(6, text(9) + queue_expiry() + text(10) + more.substr(rest));
  }

  void remark() {
    if (tables_.mark != cell(1)) return;
    tables_.mark = text(2);
    outcome_.changed = 1;
  }
  void settle() {
    remark();
    if (outcome_.changed == 1) tables_.settles = std::max(tables_.settles, ms_ + number(3));
  }
  void settled() {
    if (tables_.settles < ms_) tables_.settles = 0;
  }

  void page() {
    for (const auto& [name, row] : tables_.rows)
      if (name > key(1) && std::ssize(outcome_.rows) < number(2))
        outcome_.rows.push_back({name, is_old(row) ? "1" : "0"});
  }
  void remove() {
    std::erase_if(tables_.rows, [&](const auto& row) {
      return row.first >= key(1) && row.first <= key(2) && (tables_.deletes_blindly || is_old(row.second));
    });
  }

 private:
  [[nodiscard]] const std::string& key(std::size_t n) const {
    return std::get<sql::Bytes>(parameters_.at(n - 1)).bytes;
  }
  [[nodiscard]] const std::string& text(std::size_t n) const {
    return std::get<std::string>(parameters_.at(n - 1));
  }
  [[nodiscard]] std::int64_t number(std::size_t n) const {
    return std::get<std::int64_t>(parameters_.at(n - 1));
  }
  [[nodiscard]] sql::Cell cell(std::size_t n) const {
    return std::holds_alternative<std::nullptr_t>(parameters_.at(n - 1)) ? sql::Cell() : text(n);
  }

  [[nodiscard]] bool is_ours() const {
    return row_ != nullptr && row_->owner == text(2) && row_->expires >= ms_;
  }
  [[nodiscard]] bool is_old(const Tables::Row& row) const {
    return std::max(row.used, row.expires) < ms_ - tables_.retention.count();
  }
  [[nodiscard]] bool contains(std::string_view part) const {
    return row_ != nullptr && row_->more && row_->more->find(part) != std::string::npos;
  }
  [[nodiscard]] std::size_t expiry_offset() const { return row_->more->find("queue ") + 6; }
  [[nodiscard]] std::string queue_expiry() const {
    return row_->more->substr(expiry_offset(), row_->more->find('\n', expiry_offset()) - expiry_offset());
  }

  void prolong_queue() {
    const std::string expiry = queue_expiry();
    row_->more->replace(expiry_offset(), expiry.size(), std::max(expiry, text(4)));
  }
  void add_row() { row_ = &(tables_.rows[key(1)] = {.version = us_ - 1}); }
  // The parameters from `first` on are owner, expires and fence.
  void store(std::size_t first, sql::Cell more) {
    *row_ = {row_->version, cell(first), number(first + 1), number(first + 2), std::move(more)};
    touch();
  }
  void touch(std::int64_t versions = 1) {
    row_->version += versions;
    row_->used = ms_;
    outcome_.changed = 1;
  }

  Tables& tables_;
  const sql::Parameters& parameters_;
  const std::int64_t us_, ms_;
  Tables::Row* row_ = nullptr;  // of the key $1
  sql::Outcome outcome_{sql::Outcome::End::done};
};

struct Meaning {
  sql::Statement Dialect::*statement;
  void (Transaction::*execute)();
};
const std::unordered_map<std::string_view, Meaning> kMeanings{
    {"facts", {&Dialect::facts, &Transaction::facts}},
    {"read", {&Dialect::read, &Transaction::read}},
    {"insert", {&Dialect::insert, &Transaction::insert}},
    {"write", {&Dialect::write, &Transaction::write}},
    {"renew", {&Dialect::renew, &Transaction::renew}},
    {"acquire", {&Dialect::acquire, &Transaction::acquire}},
    {"extend", {&Dialect::extend, &Transaction::extend}},
    {"release", {&Dialect::release, &Transaction::release}},
    {"replace_waiter", {&Dialect::replace_waiter, &Transaction::replace_waiter}},
    {"add_waiter", {&Dialect::add_waiter, &Transaction::add_waiter}},
    {"write_front", {&Dialect::write_front, &Transaction::write_front}},
    {"remark", {&Dialect::remark, &Transaction::remark}},
    {"settle", {&Dialect::settle, &Transaction::settle}},
    {"settled", {&Dialect::settled, &Transaction::settled}},
    {"page", {nullptr, &Transaction::page}},
    {"remove", {nullptr, &Transaction::remove}}};

}  // namespace

Dialect simulated_dialect(bool with_queue_statements) {
  Dialect dialect;
  for (const auto& [name, meaning] : kMeanings)
    if (meaning.statement != nullptr) (dialect.*meaning.statement).text = name;
  dialect.create = {{"create"}};
  dialect.creation_veto = {"creation_veto"};
  dialect.old_rows = {{"page"}, {"remove"}};
  if (!with_queue_statements) dialect.replace_waiter = dialect.add_waiter = dialect.write_front = {};
  return dialect;
}

bool takes_source(const sql::Statement& statement) {
  constexpr std::array<std::string_view, 6> kWrites{"insert",         "write",      "renew",
                                                    "replace_waiter", "add_waiter", "write_front"};
  return std::ranges::find(kWrites, statement.text) != kWrites.end();
}

sql::Outcome Tables::execute(const sql::Statement& statement, const sql::Parameters& parameters,
                             core::Micros clock) {
  const auto* source = takes_source(statement) ? std::get_if<std::string>(&parameters.back()) : nullptr;
  if (source != nullptr && *source != server) return {sql::Outcome::End::done};
  Transaction transaction(*this, parameters, clock);
  if (const auto found = kMeanings.find(statement.text); found != kMeanings.end())
    (transaction.*found->second.execute)();
  return transaction.take_outcome();
}

sql::Row Tables::facts(core::Micros clock) const {
  return {std::to_string(clock.count()),
          server,
          "",
          "1",
          mark,
          settles == 0 ? sql::Cell() : std::to_string(settles)};
}

}  // namespace redlock::sim
