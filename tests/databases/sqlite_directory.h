// A temporary directory for the SQLite files of a test.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <string>

namespace redlock::test {

class SqliteDirectory {
 public:
  SqliteDirectory() {
    std::string name = std::filesystem::temp_directory_path() / "redlock-sqlite-XXXXXX";
    EXPECT_NE(mkdtemp(name.data()), nullptr);
    path_ = name;
  }
  ~SqliteDirectory() { std::filesystem::remove_all(path_); }
  SqliteDirectory(const SqliteDirectory&) = delete;
  SqliteDirectory& operator=(const SqliteDirectory&) = delete;

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  [[nodiscard]] std::string file(const std::string& name = "locks.db") const { return path_ / name; }

 private:
  std::filesystem::path path_;
};

}  // namespace redlock::test
