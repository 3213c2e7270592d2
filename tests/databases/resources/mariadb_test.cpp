// Tests that MariaDB or MySQL refuses the late write of a former lock holder, with the SQL statements of
// docs/concepts/fencing.md.
#include "tests/support/databases/mariadb.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <thread>

#include "tests/databases/resources/statements.h"
#include "tests/support/five_masters.h"

namespace redlock::test {
namespace {

class MariadbResource : public testing::Test {
 protected:
  static void SetUpTestSuite() { server_ = std::make_unique<Mariadb>(); }
  static void TearDownTestSuite() { server_.reset(); }

  void SetUp() override {
    run("DROP TABLE IF EXISTS redlock_fence; DROP TABLE IF EXISTS stock;"
        "CREATE TABLE stock (item BIGINT PRIMARY KEY, amount BIGINT NOT NULL)");
    run(documented_.table);
  }
  static std::string run(const std::string& sql) { return server_->run(sql); }
  // The two statements that check this token. They print the largest token so far.
  [[nodiscard]] std::string check(const std::string& resource, const std::string& token) const {
    return "SET @resource = '" + resource + "', @token = " + token + "; PREPARE s FROM '" +
           documented_.check + "'; EXECUTE s USING @resource, @token; PREPARE s FROM '" + documented_.read +
           "'; EXECUTE s USING @resource";
  }

  const Statements documented_ = statements("MariaDB and MySQL");
  static inline std::unique_ptr<Mariadb> server_;
};

TEST_F(MariadbResource, TransactionSeesALargerTokenThanItsOwn) {
  EXPECT_EQ(run(check("stock", "1790000000000000")), "1790000000000000\n");
  EXPECT_EQ(run(check("stock", "1790000000000001")), "1790000000000001\n");
  EXPECT_EQ(run(check("stock", "1790000000000000")), "1790000000000001\n");
  EXPECT_EQ(run(check("Stock", "5")), "5\n") << "names of locks differ in upper and lower case";
  EXPECT_EQ(run(check("stock", "9007199254740991")), "9007199254740991\n");
  EXPECT_EQ(run(check("stock", "9007199254740990")), "9007199254740991\n");
}

// A former holder checks its token while the next holder's transaction is open. It waits for the locked row,
// and then sees the newer token, although its own transaction began earlier.
TEST_F(MariadbResource, FormerHolderThatWaitedForTheRowSeesTheNewerToken) {
  ASSERT_EQ(run(check("stock", "10")), "10\n");
  std::jthread next_holder([this] { run("BEGIN; " + check("stock", "11") + "; DO SLEEP(1); COMMIT"); });
  ASSERT_TRUE(eventually([] {
    return run("SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'User sleep'") == "1\n";
  }));
  EXPECT_EQ(run("BEGIN; " + check("stock", "10") + "; ROLLBACK"), "11\n");
}

}  // namespace
}  // namespace redlock::test
