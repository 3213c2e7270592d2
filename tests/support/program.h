// A program that a test starts. Its output is stored, and it is killed at the latest when the object is
// destroyed or the test ends.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

namespace redlock::test {

// Returns the first directory of PATH that has one of these programs, or an empty text. scripts/servers
// chooses a server so.
std::string directory_on_path(const std::vector<std::string>& programs);

class Program {
 public:
  // `command`: the path and the arguments. `environment`: "NAME=value", added to the test's own.
  explicit Program(const std::vector<std::string>& command, const std::vector<std::string>& environment = {});
  ~Program();
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  // After SIGSTOP, a program may run for another moment. This returns when it has stopped.
  void signal(int number) const;
  // The exit code, or 128 + signal. Empty while it runs.
  std::optional<int> ended();
  // Waits up to 60 s for the end. Returns the same as ended(), or -1 if the program still runs.
  int wait();
  // The complete lines of standard output and standard error together.
  [[nodiscard]] std::vector<std::string> lines() const;
  [[nodiscard]] std::string output() const;
  [[nodiscard]] pid_t pid() const { return pid_; }

 private:
  std::string path_;  // the file with its output
  pid_t pid_ = -1;
  std::optional<int> ended_;
};

}  // namespace redlock::test
