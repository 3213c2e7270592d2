// Connects the tests of the SQLite driver to a file.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "databases/sqlite/connection.h"
#include "tests/databases/drivers/client.h"

namespace redlock::test {

inline Connect to(const std::string& path) {
  return [path](uv_loop_t* loop, sql::Connection::Events events) {
    return std::make_unique<sqlite::Connection>(loop, path, std::move(events));
  };
}

}  // namespace redlock::test
