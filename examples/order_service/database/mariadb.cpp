// MariaDB and MySQL, with the client library of MariaDB.
#include <mariadb/mysql.h>

#include <charconv>
#include <regex>

#include "database.h"

namespace shop {
namespace {

// By default, MariaDB takes "R1" and "r1" for the same text. So ids need a collation of their own.
constexpr Dialect kMariadbDialect{.begin = "START TRANSACTION",
                                  .serial_key = "BIGINT AUTO_INCREMENT PRIMARY KEY",
                                  .id = "VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin",
                                  .insert = "INSERT IGNORE",
                                  .unless_there = "",
                                  .returning_id = ""};

// The rows that a transaction changed stay locked until it ends. If its process was stopped, the server ends
// it after 3 s.
// ANSI_QUOTES lets "change" be the name of a column, as in the other databases.
constexpr const char* kSession =
    "SET SESSION /*M! idle_transaction_timeout = 3, */ innodb_lock_wait_timeout = 1, sql_mode = "
    "CONCAT(@@sql_mode, ',ANSI_QUOTES')";

struct CloseMariadb {
  void operator()(MYSQL* connection) const { mysql_close(connection); }
  void operator()(MYSQL_STMT* statement) const { mysql_stmt_close(statement); }
  void operator()(MYSQL_RES* columns) const { mysql_free_result(columns); }
};

class Mariadb final : public Database {
 public:
  Mariadb(const std::string& url, const char* password) : connection_(mysql_init(nullptr)) {
    std::smatch part;
    if (!std::regex_match(url, part,
                          std::regex("(?:mariadb|mysql)://([^@/]+)@([^:/]+):([0-9]{1,5})/([^/]+)")))
      throw std::invalid_argument("the URL must be like mariadb://user@host:3306/database");
    const unsigned seconds = 3;
    for (const auto limit : {MYSQL_OPT_CONNECT_TIMEOUT, MYSQL_OPT_READ_TIMEOUT, MYSQL_OPT_WRITE_TIMEOUT})
      mysql_options(connection_.get(), limit, &seconds);
    for (const char* first : {kSession, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED"})
      mysql_options(connection_.get(), MYSQL_INIT_COMMAND, first);
    const auto port = static_cast<unsigned>(std::stoul(part[3]));
    // The server counts a row as changed if the statement found it, as the other databases do.
    if (mysql_real_connect(connection_.get(), part.str(2).c_str(), part.str(1).c_str(), password,
                           part.str(4).c_str(), port, nullptr, CLIENT_FOUND_ROWS) == nullptr)
      throw Interrupted(mysql_error(connection_.get()));
  }

  [[nodiscard]] const Dialect& dialect() const override { return kMariadbDialect; }

  Result run(std::string_view sql, const std::vector<Value>& values) override {
    if (sql == kMariadbDialect.begin || sql == "COMMIT" || sql == "ROLLBACK") return begin_or_end(sql);
    const std::unique_ptr<MYSQL_STMT, CloseMariadb> owner(mysql_stmt_init(connection_.get()));
    MYSQL_STMT* statement = owner.get();
    std::vector<MYSQL_BIND> parameters;
    for (const Value& value : values) parameters.push_back(bound(value));
    const auto count = static_cast<unsigned>(parameters.size());
    mysql_stmt_attr_set(statement, STMT_ATTR_PREBIND_PARAMS, &count);
    const my_bool yes = 1;
    mysql_stmt_attr_set(statement, STMT_ATTR_UPDATE_MAX_LENGTH, &yes);  // rows() needs it
    if ((count > 0 && mysql_stmt_bind_param(statement, parameters.data()) != 0) ||
        mariadb_stmt_execute_direct(statement, sql.data(), sql.size()) != 0)
      fail(mysql_stmt_sqlstate(statement), mysql_stmt_error(statement));
    if (mysql_stmt_field_count(statement) > 0) return {rows(statement), 0};
    return {{},
            static_cast<std::int64_t>(mysql_stmt_affected_rows(statement)),
            static_cast<std::int64_t>(mysql_stmt_insert_id(statement))};
  }

 private:
  // MySQL has only one limit for all idle connections. So it is short while a transaction is open.
  Result begin_or_end(std::string_view sql) {
    const bool is_mysql = mariadb_connection(connection_.get()) == 0;
    const bool begins = sql == kMariadbDialect.begin;
    if (is_mysql && begins) send("SET wait_timeout = 3");
    send(sql);
    if (is_mysql && !begins) send("SET wait_timeout = DEFAULT");
    return {};
  }

  void send(std::string_view sql) {
    if (mysql_real_query(connection_.get(), sql.data(), sql.size()) != 0)
      fail(mysql_sqlstate(connection_.get()), mysql_error(connection_.get()));
  }

  static MYSQL_BIND bound(const Value& value) {
    MYSQL_BIND made{};
    if (const auto* number = std::get_if<std::int64_t>(&value)) {
      made.buffer_type = MYSQL_TYPE_LONGLONG;
      made.buffer = const_cast<std::int64_t*>(number);
    } else {
      const auto& text = std::get<std::string>(value);
      made.buffer_type = MYSQL_TYPE_STRING;
      made.buffer = const_cast<char*>(text.data());
      made.buffer_length = text.size();
    }
    return made;
  }

  // Fetches all rows as texts. The library has found the longest value of each column.
  static std::vector<Row> rows(MYSQL_STMT* statement) {
    if (mysql_stmt_store_result(statement) != 0)
      fail(mysql_stmt_sqlstate(statement), mysql_stmt_error(statement));
    const std::unique_ptr<MYSQL_RES, CloseMariadb> columns(mysql_stmt_result_metadata(statement));
    const unsigned count = mysql_num_fields(columns.get());
    std::vector<std::string> buffers(count);
    std::vector<unsigned long> lengths(count);
    std::vector<MYSQL_BIND> binds(count);
    for (unsigned i = 0; i < count; ++i) {
      buffers[i].resize(mysql_fetch_field_direct(columns.get(), i)->max_length + 1);
      binds[i].buffer_type = MYSQL_TYPE_STRING;
      binds[i].buffer = buffers[i].data();
      binds[i].buffer_length = buffers[i].size();
      binds[i].length = &lengths[i];
    }
    mysql_stmt_bind_result(statement, binds.data());
    std::vector<Row> all;
    while (mysql_stmt_fetch(statement) == 0) {
      Row& row = all.emplace_back();
      for (unsigned i = 0; i < count; ++i) row.push_back(buffers[i].substr(0, lengths[i]));
    }
    return all;
  }

  std::unique_ptr<MYSQL, CloseMariadb> connection_;
};

}  // namespace

std::unique_ptr<Database> connect_mariadb(const std::string& url, const char* password) {
  return std::make_unique<Mariadb>(url, password);
}

}  // namespace shop
