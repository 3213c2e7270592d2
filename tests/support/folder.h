// A new folder for the files of a test. It is deleted at the end.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <string>

namespace redlock::test {

class Folder {
 public:
  Folder() {
    std::string name = std::filesystem::temp_directory_path() / "redlock-sqlite-XXXXXX";
    EXPECT_NE(mkdtemp(name.data()), nullptr);
    path_ = name;
  }
  ~Folder() { std::filesystem::remove_all(path_); }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  [[nodiscard]] std::string file(const std::string& name = "locks.db") const { return path_ / name; }

 private:
  std::filesystem::path path_;
};

}  // namespace redlock::test
