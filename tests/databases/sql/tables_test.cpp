// When a client that has missed its tables creates them.
#include "databases/sql/access/tables.h"

#include <gtest/gtest.h>

#include <functional>
#include <optional>
#include <string_view>
#include <utility>

namespace redlock::sql {
namespace {

// Answers the veto with `veto`, and counts all other statements.
class VetoingServer final : public Connection {
 public:
  explicit VetoingServer(Outcome veto) : veto_(std::move(veto)) {
    dialect.creation_veto.text = "veto";
    dialect.create = {{"create"}};
  }

  void execute(const Statement& statement, Parameters /*parameters*/, Done done) override {
    if (&statement == &dialect.creation_veto) return done(veto_);
    ++creations;
    done(Outcome{Outcome::End::done});
  }
  bool listen(std::string_view /*channel*/, Done /*done*/) override { return false; }
  void close(std::function<void()> /*closed*/) override {}

  Dialect dialect;
  int creations = 0;

 private:
  Outcome veto_;
};

TEST(CreateTables, SendsNothingIfARestoreHasBroughtThemBack) {  // I1
  for (const bool have_reappeared : {false, true}) {
    Outcome veto{Outcome::End::done};
    if (have_reappeared) veto.rows.push_back({std::nullopt});
    VetoingServer server(veto);
    const Driver driver{.dialect = &server.dialect};
    bool is_done = false;
    create_tables(server, driver,
                  [&](const Outcome& outcome) { is_done = outcome.end == Outcome::End::done; });
    EXPECT_TRUE(is_done);
    EXPECT_EQ(server.creations, have_reappeared ? 0 : 1);
  }
}

}  // namespace
}  // namespace redlock::sql
