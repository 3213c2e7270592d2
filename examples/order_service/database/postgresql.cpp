// PostgreSQL, with the client library libpq.
#include <libpq-fe.h>

#include "database.h"

namespace shop {
namespace {

constexpr Dialect kPostgresqlDialect{.begin = "BEGIN",
                                     .serial_key = "BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY",
                                     .id = "VARCHAR(64)",
                                     .insert = "INSERT",
                                     .unless_there = "ON CONFLICT DO NOTHING"};

// The rows that a transaction changed stay locked until it ends. If its process was stopped, the server ends
// it after 3 s.
constexpr const char* kLimits =
    "-c client_min_messages=warning -c lock_timeout=1s -c statement_timeout=2s -c "
    "idle_in_transaction_session_timeout=3s";

struct ClosePostgresql {
  void operator()(PGconn* connection) const { PQfinish(connection); }
  void operator()(PGresult* result) const { PQclear(result); }
};

// PostgreSQL calls the parameters $1, $2 and so on.
std::string numbered(std::string_view sql) {
  std::string text;
  int count = 0;
  for (const char c : sql) {
    if (c == '?') {
      text += '$' + std::to_string(++count);
    } else {
      text += c;
    }
  }
  return text;
}

class Postgresql final : public Database {
 public:
  Postgresql(const std::string& url, const char* password) {
    // Later words overrule what the URL says. A null pointer leaves out the password.
    const char* const words[] = {"dbname", "connect_timeout", "options", "password", nullptr};
    const char* const values[] = {url.c_str(), "2", kLimits, password, nullptr};
    connection_.reset(PQconnectdbParams(words, values, 1));
    if (PQstatus(connection_.get()) != CONNECTION_OK) throw Interrupted(PQerrorMessage(connection_.get()));
  }

  [[nodiscard]] const Dialect& dialect() const override { return kPostgresqlDialect; }

  Result run(std::string_view sql, const std::vector<Value>& values) override {
    std::vector<std::string> texts;
    for (const Value& value : values) {
      const auto* number = std::get_if<std::int64_t>(&value);
      texts.push_back(number != nullptr ? std::to_string(*number) : std::get<std::string>(value));
    }
    std::vector<const char*> pointers;
    for (const std::string& text : texts) pointers.push_back(text.c_str());
    const std::unique_ptr<PGresult, ClosePostgresql> answer(
        PQexecParams(connection_.get(), numbered(sql).c_str(), static_cast<int>(pointers.size()), nullptr,
                     pointers.data(), nullptr, nullptr, 0));
    const auto status = PQresultStatus(answer.get());
    if (status != PGRES_TUPLES_OK && status != PGRES_COMMAND_OK) {
      const char* state = PQresultErrorField(answer.get(), PG_DIAG_SQLSTATE);  // none if the connection broke
      fail(state == nullptr ? "" : state, PQerrorMessage(connection_.get()));
    }

    Result result;
    for (int i = 0; i < PQntuples(answer.get()); ++i) {
      Row& row = result.rows.emplace_back();
      for (int j = 0; j < PQnfields(answer.get()); ++j) row.emplace_back(PQgetvalue(answer.get(), i, j));
    }
    result.changed = std::atoll(PQcmdTuples(answer.get()));
    return result;
  }

 private:
  std::unique_ptr<PGconn, ClosePostgresql> connection_;
};

}  // namespace

std::unique_ptr<Database> connect_postgresql(const std::string& url, const char* password) {
  return std::make_unique<Postgresql>(url, password);
}

}  // namespace shop
