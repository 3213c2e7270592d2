// A shop with 100 teapots and 5 cups, five lock nodes, and each of the three databases.
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "instance.h"
#include "tests/outside/examples/ready_masters.h"

namespace redlock::test {

// Database servers start when the first test needs them, and end with the program.
class ShopTest : public ReadyMasters, public testing::WithParamInterface<std::string> {
 protected:
  void SetUp() override;

  // The URL of the database, through `port` if it is a server.
  [[nodiscard]] std::string url(std::uint16_t port) const;
  [[nodiscard]] std::uint16_t server_port() const;
  [[nodiscard]] std::string url() const { return url(server_port()); }

  [[nodiscard]] Instance instance(const std::vector<std::string>& options = {}) const {
    return {url(), servers().urls(), options};
  }
  // The number that this statement selects from the database.
  [[nodiscard]] int number(const std::string& sql) const;
  // All rows that a sale writes, for the message of a failed test.
  [[nodiscard]] std::string tables() const;
  [[nodiscard]] int teapots() const { return number("SELECT quantity FROM stock WHERE product = 'teapot'"); }
  [[nodiscard]] int orders() const { return number("SELECT COUNT(*) FROM orders"); }
};

// The name of the parameter, for INSTANTIATE_TEST_SUITE_P.
inline std::string database_name(const testing::TestParamInfo<std::string>& info) {
  return info.param;
}

inline constexpr auto kDeduct = "/api/stock/teapot/deduct?count=1";

}  // namespace redlock::test
