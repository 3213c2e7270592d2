#include "databases/postgresql/errors.h"

#include <algorithm>
#include <cctype>

namespace redlock::postgresql {
namespace {

// Not executed, and the same statement may work at once: serialization failure, deadlock, lock timeout. Two
// clients may create the same table at the same time (23505, 42P07, 42710). 26000 and 0A000: the server has
// dropped a prepared statement, or the table was made anew; the connection prepares the statement again.
bool is_conflict(std::string_view state) {
  for (const std::string_view one : {"40001", "40P01", "55P03", "23505", "42P07", "42710", "26000", "0A000"})
    if (state == one) return true;
  return false;
}

std::string one_line(std::string_view text) {
  std::string line;
  for (const char c : text) {
    if (static_cast<unsigned char>(c) > ' ') {
      line += c;
    } else if (!line.empty() && line.back() != ' ') {
      line += ' ';
    }
  }
  if (!line.empty() && line.back() == ' ') line.pop_back();
  return line;
}

// Finds the SQLSTATE in a text such as "FATAL:  28P01: password authentication failed".
std::size_t find_state(std::string_view text) {
  for (auto at = text.find(":  "); at != std::string_view::npos; at = text.find(":  ", at + 1)) {
    const auto state = text.substr(at + 3, 6);
    if (state.size() == 6 && state[5] == ':' && std::all_of(state.begin(), state.begin() + 5, [](char c) {
          return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z');
        }))
      return at + 3;
  }
  return std::string_view::npos;
}

}  // namespace

Cause cause_of(std::string_view state) {
  const auto group = state.substr(0, 2);
  if (group == "28") return Cause::authentication;
  if (state == "42501") return Cause::permission;
  if (state == "42P01") return Cause::missing;  // there is no such table
  if (state == "25006") return Cause::read_only;
  if (state == "53300") return Cause::max_clients;
  if (state == "53200") return Cause::out_of_memory;
  if (group == "53" || group == "58") return Cause::misconfigured;  // disk full, I/O error
  if (state == "57P03") return Cause::loading;
  if (state == "57014" || state == "55P03") return Cause::timed_out;
  return Cause::other;
}

void refuse(const PGresult* error, sql::Outcome& outcome) {
  const char* const code = PQresultErrorField(error, PG_DIAG_SQLSTATE);
  const std::string_view state = code != nullptr ? code : "";
  const char* text = PQresultErrorField(error, PG_DIAG_MESSAGE_PRIMARY);
  outcome.end = is_conflict(state) ? sql::Outcome::End::conflict : sql::Outcome::End::refused;
  outcome.cause = cause_of(state);
  outcome.text = one_line(text != nullptr ? text : PQresultErrorMessage(error));
  if (state == "42P01") outcome.text += "; run 'redlock init' to create the tables";
  outcome.rows.clear();
  outcome.changed = 0;
}

Failure failure_of(const PGconn* connection) {
  std::string_view text = PQerrorMessage(connection);
  Failure failure;
  const auto at = find_state(text);
  if (at != std::string_view::npos) {
    failure.cause = cause_of(text.substr(at, 5));
    const auto message = text.substr(at + 6);
    failure.text = one_line(message.substr(0, message.find('\n')));
    return failure;
  }
  failure.text = one_line(text);
  if (text.find("SSL") != std::string_view::npos || text.find("certificate") != std::string_view::npos)
    failure.cause = text.find("SSL connection has been closed") == std::string_view::npos
                        ? Cause::tls
                        : Cause::disconnected;
  if (text.find("no password supplied") != std::string_view::npos) failure.cause = Cause::authentication;
  if (failure.text.empty()) failure.text = "the connection failed";
  return failure;
}

}  // namespace redlock::postgresql
