#include "databases/sql/table/sweep.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "databases/sql/access/fields.h"
#include "lock/core/base/hex.h"

namespace redlock::sql {
namespace {

// This note has the last examined key of each of the two tables, in hexadecimal, with a space between them.
constexpr const char* kPlaceNote = "clean1";
constexpr std::chrono::milliseconds kPlaceTtl = std::chrono::days(30);

class Sweep : public std::enable_shared_from_this<Sweep> {
 public:
  Sweep(Connection& connection, const Dialect& dialect, std::int64_t rows, std::function<void(Swept)> done)
      : connection_(connection), dialect_(dialect), rows_(rows), done_(std::move(done)) {}

  void begin() { execute(dialect_.notes, {std::string(kPlaceNote)}, &Sweep::on_place); }

 private:
  using Next = void (Sweep::*)(const Outcome&);

  void execute(const Statement& statement, Parameters parameters, Next next) {
    connection_.execute(
        statement, std::move(parameters), [self = shared_from_this(), next](const Outcome& outcome) {
          outcome.end == Outcome::End::done ? (*self.*next)(outcome) : self->done_(Swept::failed);
        });
  }

  [[nodiscard]] const Dialect::Cleaning& table() const {
    return table_ == 0 ? dialect_.old_rows : dialect_.old_notes;
  }
  [[nodiscard]] Parameter key(std::string text) const {
    return table_ == 0 ? Parameter(Bytes{std::move(text)}) : Parameter(std::move(text));
  }

  void on_place(const Outcome& outcome) {
    const std::string text = outcome.rows.empty() ? "" : outcome.rows.front().at(0).value_or("");
    if (const auto fields = split_fields<2>(text))
      for (std::size_t i = 0; i < from_.size(); ++i) from_.at(i) = core::unhex(fields->at(i)).value_or("");
    read_page();
  }

  void read_page() { execute(table().page, {key(from_.at(table_)), rows_}, &Sweep::on_page); }

  void on_page(const Outcome& outcome) {
    const std::vector<Row>& page = outcome.rows;
    if (std::ssize(page) == rows_) to_.at(table_) = page.back().at(0).value_or("");
    const auto is_old = [](const Row& row) { return row.at(1) == "1"; };
    if (const auto first = std::find_if(page.begin(), page.end(), is_old); first != page.end()) {
      const auto last = std::find_if(page.rbegin(), page.rend(), is_old);
      writes_.push_back({&table().remove, {key(first->at(0).value_or("")), key(last->at(0).value_or(""))}});
    }
    if (++table_ < to_.size() && !table().page.text.empty()) return read_page();
    // writes_ is executed from its end. So the new position is stored first, and other clients soon see it.
    if (to_ != from_)
      writes_.push_back(
          {&dialect_.note,
           {std::string(kPlaceNote), core::hex(to_[0]) + ' ' + core::hex(to_[1]), kPlaceTtl.count()}});
    write(outcome);
  }

  void write(const Outcome& /*before*/) {
    if (writes_.empty()) return done_(to_ == from_ ? Swept::all : Swept::page);
    auto [statement, parameters] = std::move(writes_.back());
    writes_.pop_back();
    execute(*statement, std::move(parameters), &Sweep::write);
  }

  Connection& connection_;
  const Dialect& dialect_;
  const std::int64_t rows_;
  const std::function<void(Swept)> done_;
  std::size_t table_ = 0;  // locks, then notes
  std::array<std::string, 2> from_, to_;
  std::vector<std::pair<const Statement*, Parameters>> writes_;  // the last one is next
};

}  // namespace

std::int64_t SweepDebt::take_page() {
  const std::int64_t page = std::min(rows_ - rows_ % kMinPage, kMaxPage);
  rows_ -= page;
  return page;
}

void sweep(Connection& connection, const Dialect& dialect, std::int64_t rows,
           std::function<void(Swept)> done) {
  std::make_shared<Sweep>(connection, dialect, rows, std::move(done))->begin();
}

}  // namespace redlock::sql
