// Reads the SQL statements of one section of docs/concepts/fencing.md, each as one line without its comment.
#pragma once

#include <fstream>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

namespace redlock::test {

struct Statements {
  std::string table, check, read;  // empty if the section has no such statement
};

inline Statements statements(const std::string& section = "PostgreSQL and SQLite") {
  std::ifstream page(REDLOCK_DOCS "/concepts/fencing.md");
  std::vector<std::string> found;
  std::string line, statement;
  bool here = false, inside = false;
  while (std::getline(page, line)) {
    if (line.starts_with("### ")) here = line == "### " + section;
    if (line == "```sql" || line == "```") {
      inside = here && line == "```sql";
      continue;
    }
    if (!inside) continue;
    std::istringstream words(line.substr(0, line.find("--")));
    for (std::string word; words >> word;) {
      if (!statement.empty()) statement += ' ';
      statement += word;
      if (statement.back() != ';') continue;
      statement.pop_back();
      found.push_back(statement);
      statement.clear();
    }
  }
  if (found.empty())
    throw std::runtime_error("docs/concepts/fencing.md has no SQL in its section " + section);
  const auto one = [&](const std::string& begin) -> std::string {
    for (const auto& each : found)
      if (each.starts_with(begin)) return each;
    return {};
  };
  return {one("CREATE TABLE"), one("INSERT INTO redlock_fence"), one("SELECT token")};
}

}  // namespace redlock::test
