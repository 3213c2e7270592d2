#include "databases/sqlite/epoch.h"

#include <algorithm>
#include <charconv>
#include <string_view>

namespace redlock::sqlite {
namespace {

std::int64_t number(sqlite3* database, const char* text) {
  sqlite3_stmt* statement = nullptr;
  std::int64_t found = 0;
  if (sqlite3_prepare_v2(database, text, -1, &statement, nullptr) == SQLITE_OK &&
      sqlite3_step(statement) == SQLITE_ROW)
    found = sqlite3_column_int64(statement, 0);
  sqlite3_finalize(statement);
  return found;
}

}  // namespace

std::int64_t epoch_in_file(sqlite3* database, const std::string& server) {
  constexpr std::size_t kDigits = 16;
  // The table has one row, so its first page has everything.
  const auto page = number(database, "SELECT rootpage FROM sqlite_schema WHERE name = 'redlock_node'");
  const auto size = number(database, "PRAGMA page_size");
  sqlite3_file* file = nullptr;
  if (page <= 0 || size <= 0 ||
      sqlite3_file_control(database, "main", SQLITE_FCNTL_FILE_POINTER, &file) != SQLITE_OK ||
      file == nullptr || file->pMethods == nullptr)
    return 0;
  std::string bytes(static_cast<std::size_t>(size), '\0');
  if (file->pMethods->xRead(file, bytes.data(), static_cast<int>(size), (page - 1) * size) != SQLITE_OK)
    return 0;
  // SQLite may leave copies of former versions of the row in the page. They have lower epochs.
  std::int64_t highest = 0;
  for (auto at = bytes.find(server); at != std::string::npos; at = bytes.find(server, at + 1)) {
    const auto digits = std::string_view(bytes).substr(at + server.size(), kDigits);
    std::int64_t epoch = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), epoch);
    highest = std::max(highest, epoch);
  }
  return highest;
}

}  // namespace redlock::sqlite
