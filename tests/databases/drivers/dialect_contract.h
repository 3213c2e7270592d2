// The tests that the dialect of every database must pass: what databases/sql/driver/driver.h says about each
// statement. To run them, add dialect_contract.cpp to the sources of a test, and write there:
//
//   const Backend& my_database() {
//     static const Backend backend{connect, dialect(), true, restore};  // starts the server first
//     return backend;
//   }
//   INSTANTIATE_TEST_SUITE_P(MyDatabase, DialectContract, testing::Values(&my_database));
//
// The tables need not be empty: each test uses locks of its own.
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "databases/sql/driver/driver.h"
#include "tests/databases/drivers/client.h"

namespace redlock::test {

struct Backend {
  Connect connect;
  const sql::Dialect& dialect;
  bool has_simple_case = true;  // `acquire` and `extend` do something
  // Statements that give the same rows a new source, as a restore or a failover does.
  std::vector<sql::Statement> restore;
};

class DialectContract : public testing::TestWithParam<const Backend& (*)()> {
 protected:
  struct Facts {
    std::int64_t clock = 0;
    std::string server, history;
    bool writable = false;
    sql::Cell mark;
    std::optional<std::int64_t> settles;
  };
  struct Record {
    sql::Cell version, owner, expires, fence, more;
    friend bool operator==(const Record&, const Record&) = default;
  };

  static inline const std::string kAda = "0123456789abcdef0123456789abcdef";
  static inline const std::string kBob = "fedcba9876543210fedcba9876543210";
  static constexpr std::int64_t kMinute = 60'000;  // in ms; no test lasts as long
  static constexpr std::int64_t kDay = 86'400'000;
  // What `more` may contain: a text that no database may change.
  static inline const std::string kMore =
      "1\nwaits \"it's\" \\ 50% $1 ?1 \xc3\xa4 \xe2\x82\xac \xf0\x9f\x94\x92\n";

  static std::int64_t number(const sql::Cell& cell) {
    return cell ? std::strtoll(cell->c_str(), nullptr, 10) : -1;
  }

  DialectContract();
  void SetUp() override;

  // The key of a lock that only this test uses.
  static sql::Bytes key(std::string_view name = {});
  sql::Outcome run(const sql::Statement& statement, sql::Parameters parameters = {});
  // Executes a statement that must return facts. Returns them with the columns after them.
  std::vector<sql::Cell> facts_and(const sql::Statement& statement, sql::Parameters parameters, Facts& facts);
  Facts facts();
  Record read(const sql::Bytes& key);
  std::int64_t now() { return facts().clock / 1000; }  // in ms
  // Stores a record as it is. `expires` is relative to the server's clock.
  void store(const sql::Bytes& key, const sql::Parameter& owner, std::int64_t expires, std::int64_t fence,
             const sql::Parameter& more);

  // Each returns whether the statement had an effect.
  std::optional<std::int64_t> acquire(const sql::Bytes& key, const std::string& token, std::int64_t ttl,
                                      std::int64_t proposal = 0, std::int64_t slack = 0);
  bool extend(const sql::Bytes& key, const std::string& token, std::int64_t ttl, std::int64_t wanted = 0,
              std::int64_t ahead = 0);
  bool release(const sql::Bytes& key, const std::string& token);

  const Backend& backend_;
  const sql::Dialect& dialect_;
  std::unique_ptr<Client> client_;
};

}  // namespace redlock::test
