#include "databases/mariadb/prepared.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

namespace redlock::mariadb {
namespace {

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

// Returns where the quoted text ends that begins at `at`.
std::size_t skip_quoted(std::string_view text, std::size_t at) {
  const char quote = text[at];
  for (++at; at < text.size() && text[at] != quote; ++at)
    if (text[at] == '\\' && quote != '`') ++at;
  return at < text.size() ? at + 1 : text.size();
}

// The library only reads what these pointers point to.
void bind(MYSQL_BIND& value, const sql::Parameter& parameter) {
  const auto* const bytes = std::get_if<sql::Bytes>(&parameter);
  if (const auto* text = bytes != nullptr ? &bytes->bytes : std::get_if<std::string>(&parameter)) {
    value.buffer_type = bytes != nullptr ? MYSQL_TYPE_BLOB : MYSQL_TYPE_STRING;
    value.buffer = const_cast<char*>(text->data());
    value.buffer_length = text->size();
  } else if (const auto* number = std::get_if<std::int64_t>(&parameter)) {
    value.buffer_type = MYSQL_TYPE_LONGLONG;
    value.buffer = const_cast<std::int64_t*>(number);
  } else {
    value.buffer_type = MYSQL_TYPE_NULL;
  }
}

// Puts the facts server, history, writable, mark and settles in the place of the column `guard` (dialect.h).
// The server has written something, so it is writable.
void expand_guard(sql::Row& row, std::size_t at) {
  const std::string guard = row[at].value_or("");
  const std::size_t first = std::min(guard.find('\n'), guard.size());
  const std::size_t second = std::min(guard.find('\n', first + 1), guard.size());
  const std::string settles = guard.substr(std::min(first + 1, guard.size()), second - first - 1);
  const std::array<sql::Cell, 4> others{
      "", "1", second < guard.size() ? sql::Cell(guard.substr(second + 1)) : sql::Cell(),
      settles != "0" ? sql::Cell(settles) : sql::Cell()};
  row[at] = guard.substr(0, first);
  row.insert(row.begin() + static_cast<std::ptrdiff_t>(at) + 1, others.begin(), others.end());
}

// Keeps the versioned comments (dialect.h) for this product as SQL, and removes the others. The server could
// do this itself, but the number of parameters depends on it, and poolers may drop comments.
std::string for_product(std::string text, Product product) {
  const std::string_view ours = product == Product::mariadb ? "/*M!" : "/*!80000";
  for (auto end = text.find("*/"); end != std::string::npos; end = text.find("*/")) {
    const auto begin = text.substr(0, end).rfind("/*");
    if (begin == std::string::npos) break;
    const std::string comment = text.substr(begin, end - begin);
    text.replace(begin, end + 2 - begin, comment.starts_with(ours) ? comment.substr(ours.size()) : "");
  }
  return text;
}

}  // namespace

Translated translate(std::string_view written, Product product) {
  const std::string text = for_product(std::string(written), product);
  Translated result;
  std::size_t at = 0;
  while (at < text.size()) {
    const char c = text[at];
    if (c == '\'' || c == '"' || c == '`') {
      const std::size_t end = skip_quoted(text, at);
      result.text += text.substr(at, end - at);
      at = end;
    } else if (c == '$' && at + 1 < text.size() && is_digit(text[at + 1])) {
      std::size_t number = 0;
      for (++at; at < text.size() && is_digit(text[at]); ++at)
        number = number * 10 + static_cast<std::size_t>(text[at] - '0');
      result.text += '?';
      result.parameters.push_back(number - 1);
    } else {
      result.text += c;
      ++at;
    }
  }
  return result;
}

Prepared::Prepared(MYSQL* session, const sql::Statement& statement, Product product)
    : statement_(mysql_stmt_init(session)), translated_(translate(statement.text, product)) {}

int Prepared::start(const sql::Parameters& parameters) {
  parameters_ = &parameters;
  if (is_prepared_) return execute();
  step_ = Step::prepare;
  const int events = mysql_stmt_prepare_start(&result_, statement_.get(), translated_.text.data(),
                                              static_cast<unsigned long>(translated_.text.size()));
  return events != 0 ? events : next();
}

int Prepared::go_on(int events) {
  switch (step_) {
    case Step::prepare:
      events = mysql_stmt_prepare_cont(&result_, statement_.get(), events);
      break;
    case Step::execute:
      events = mysql_stmt_execute_cont(&result_, statement_.get(), events);
      break;
    case Step::store:
      events = mysql_stmt_store_result_cont(&result_, statement_.get(), events);
      break;
  }
  return events != 0 ? events : next();
}

int Prepared::next() {
  if (result_ != 0) return 0;
  if (step_ == Step::prepare) {
    is_prepared_ = true;
    return execute();
  }
  if (step_ == Step::execute && mysql_stmt_field_count(statement_.get()) > 0) return store();
  return 0;
}

int Prepared::execute() {
  step_ = Step::execute;
  values_.assign(translated_.parameters.size(), {});
  for (std::size_t i = 0; i < values_.size(); ++i)
    bind(values_[i], parameters_->at(translated_.parameters[i]));
  if (!values_.empty() && mysql_stmt_bind_param(statement_.get(), values_.data()) != 0) {
    result_ = 1;
    return 0;
  }
  const int events = mysql_stmt_execute_start(&result_, statement_.get());
  return events != 0 ? events : next();
}

int Prepared::store() {
  step_ = Step::store;
  if (columns_.empty()) {
    columns_.resize(mysql_stmt_field_count(statement_.get()));
    const MYSQL_FIELD* fields = mariadb_stmt_fetch_fields(statement_.get());
    const auto is_called = [&](std::size_t column, std::string_view name) {
      return fields != nullptr && column < columns_.size() && fields[column].name == name;
    };
    has_applied_ = is_called(0, "applied");
    has_guard_ = is_called(2, "guard");
  }
  std::vector<MYSQL_BIND> cells(columns_.size());
  for (std::size_t i = 0; i < cells.size(); ++i) {
    cells[i].buffer_type = MYSQL_TYPE_STRING;
    cells[i].buffer = columns_[i].bytes.data();
    cells[i].buffer_length = columns_[i].bytes.size();
    cells[i].length = &columns_[i].size;
    cells[i].is_null = &columns_[i].is_null;
    cells[i].error = &columns_[i].is_cut;
  }
  if (mysql_stmt_bind_result(statement_.get(), cells.data()) != 0) {
    result_ = 1;
    return 0;
  }
  const int events = mysql_stmt_store_result_start(&result_, statement_.get());
  return events != 0 ? events : next();
}

sql::Row Prepared::row() {
  sql::Row row(columns_.size());
  for (std::size_t i = 0; i < row.size(); ++i) {
    const Column& column = columns_[i];
    if (column.is_null != 0) continue;
    if (column.size <= column.bytes.size()) {
      row[i].emplace(column.bytes.data(), column.size);
      continue;
    }
    std::string& whole = row[i].emplace(column.size, '\0');
    MYSQL_BIND cell{};
    cell.buffer_type = MYSQL_TYPE_STRING;
    cell.buffer = whole.data();
    cell.buffer_length = whole.size();
    mysql_stmt_fetch_column(statement_.get(), &cell, static_cast<unsigned>(i), 0);
  }
  return row;
}

sql::Outcome Prepared::outcome() {
  sql::Outcome outcome{sql::Outcome::End::done};
  if (step_ == Step::execute) {
    outcome.changed = static_cast<std::int64_t>(mysql_stmt_affected_rows(statement_.get()));
    // The server counts a row twice if ON DUPLICATE KEY UPDATE has changed it.
    if (translated_.text.starts_with("INSERT")) outcome.changed = std::min<std::int64_t>(outcome.changed, 1);
    outcome.rows.resize(static_cast<std::size_t>(outcome.changed));
    return outcome;
  }
  for (int got = 0; (got = mysql_stmt_fetch(statement_.get())) == 0 || got == MYSQL_DATA_TRUNCATED;) {
    sql::Row cells = row();
    if (has_applied_) {
      if (cells[0] != "1") continue;
      if (has_guard_) expand_guard(cells, 2);
      cells.erase(cells.begin());
      ++outcome.changed;
    }
    outcome.rows.push_back(std::move(cells));
  }
  mysql_stmt_free_result(statement_.get());
  return outcome;
}

}  // namespace redlock::mariadb
