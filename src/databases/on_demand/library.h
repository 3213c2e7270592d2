// The client libraries of databases, which the CLI loads only when a URL asks for them. Linking them would
// load some 20 more shared libraries at each start, and the CLI would not start where one of them is missing.
//
// Only the CLI does this. A user's program that links redlock::postgresql also links libpq, and so chooses
// which copy it gets. That matters for SQLite: two copies in one process break each other's file locks.
#pragma once

#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace redlock::on_demand {

class Library {
 public:
  // `file` is the SONAME, `package` the Debian package that has it.
  Library(const char* file, const char* package) : file_(file), package_(package) {}

  // Makes load() store the address of a function in `address`. Call it before main().
  void need(const char* function, void** address) { needed_.emplace_back(function, address); }

  // Loads the library at the first call, from any thread. If it or a function is missing, returns one line
  // that says what to install.
  const std::optional<std::string>& load();
  // Loads the library, or else prints that line and ends the process.
  void require();

 private:
  std::optional<std::string> open();

  const char* file_;
  const char* package_;
  std::vector<std::pair<const char*, void**>> needed_;
  std::once_flag tried_;
  std::optional<std::string> error_;
};

// They are never destroyed or unloaded, since threads may still use them when the process exits.
inline Library& libpq() {
  static auto& library = *new Library("libpq.so.5", "libpq5");
  return library;
}

inline Library& libmariadb() {
  static auto& library = *new Library("libmariadb.so.3", "libmariadb3");
  return library;
}

inline Library& libsqlite3() {
  static auto& library = *new Library("libsqlite3.so.0", "libsqlite3-0");
  return library;
}

}  // namespace redlock::on_demand
