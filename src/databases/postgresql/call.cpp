#include "databases/postgresql/call.h"

#include <array>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "databases/postgresql/errors.h"

namespace redlock::postgresql {
namespace {

using End = sql::Outcome::End;

constexpr int kText = 0;
constexpr int kBinary = 1;
constexpr Oid kBytea = 17;  // the type's fixed number, as in the server's pg_type.dat
constexpr std::size_t kMaxParameters = 13;

std::string name_of(unsigned prepared) {
  return "redlock" + std::to_string(prepared);
}

struct Arguments {
  std::array<const char*, kMaxParameters> values{};
  std::array<int, kMaxParameters> lengths{};
  std::array<int, kMaxParameters> formats{};
  std::array<std::string, kMaxParameters> numbers{};
  int count = 0;

  explicit Arguments(const sql::Parameters& parameters) {
    for (const auto& parameter : parameters) add(parameter);
  }
  void add(const sql::Parameter& parameter) {
    const auto at = static_cast<std::size_t>(count++);
    // The binary format of a text is its bytes. Unlike the text format, it also has a length.
    const auto bytes = [&](const std::string& text) {
      values[at] = text.c_str();
      lengths[at] = static_cast<int>(text.size());
      formats[at] = kBinary;
    };
    if (const auto* number = std::get_if<std::int64_t>(&parameter)) {
      numbers[at] = std::to_string(*number);
      values[at] = numbers[at].c_str();
    } else if (const auto* text = std::get_if<std::string>(&parameter)) {
      bytes(*text);
    } else if (const auto* raw = std::get_if<sql::Bytes>(&parameter)) {
      bytes(raw->bytes);
    }
  }
};

sql::Cell read_cell(const PGresult* result, int row, int column) {
  if (PQgetisnull(result, row, column) != 0) return std::nullopt;
  const char* const value = PQgetvalue(result, row, column);
  const auto size = static_cast<std::size_t>(PQgetlength(result, row, column));
  if (PQftype(result, column) != kBytea) return std::string(value, size);
  std::size_t length = 0;
  unsigned char* const bytes = PQunescapeBytea(reinterpret_cast<const unsigned char*>(value), &length);
  if (bytes == nullptr) return std::nullopt;
  std::string text(reinterpret_cast<const char*>(bytes), length);
  PQfreemem(bytes);
  return text;
}

void read_rows(PGresult* result, sql::Outcome& outcome) {
  outcome.rows.clear();
  for (int row = 0; row < PQntuples(result); ++row) {
    auto& cells = outcome.rows.emplace_back();
    for (int column = 0; column < PQnfields(result); ++column)
      cells.push_back(read_cell(result, row, column));
  }
  const bool reads = std::string_view(PQcmdStatus(result)).substr(0, 6) == "SELECT";
  outcome.changed = reads ? 0 : std::atoll(PQcmdTuples(result));
}

}  // namespace

void Call::take(PGresult* result) {
  const auto status = PQresultStatus(result);
  if (failed || status == PGRES_PIPELINE_ABORTED) return;
  if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) {
    if (!std::exchange(preparing, false)) read_rows(result, outcome);
    return;
  }
  failed = true;
  refuse(result, outcome);
}

void Call::commit() {
  if (!failed) outcome.end = unsure ? End::unknown : End::done;
  if (unsure) outcome.text = "the commit was not confirmed by the synchronous replica";
}

bool send_prepare(PGconn* connection, const Call& call) {
  return PQsendPrepare(connection, name_of(call.prepared).c_str(), call.statement->text.c_str(), 0,
                       nullptr) == 1;
}

bool send(PGconn* connection, const Call& call) {
  const Arguments with(call.parameters);
  if (call.prepared != 0)
    return PQsendQueryPrepared(connection, name_of(call.prepared).c_str(), with.count, with.values.data(),
                               with.lengths.data(), with.formats.data(), kText) == 1;
  const auto& text = call.statement != nullptr ? call.statement->text : call.text;
  return PQsendQueryParams(connection, text.c_str(), with.count, nullptr, with.values.data(),
                           with.lengths.data(), with.formats.data(), kText) == 1;
}

}  // namespace redlock::postgresql
