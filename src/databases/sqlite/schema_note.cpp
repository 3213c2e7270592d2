#include "databases/sqlite/schema_note.h"

#include <algorithm>

#include "databases/sql/access/fnv.h"

namespace redlock::sqlite {
namespace {

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  return line;
}

}  // namespace

SchemaNote check_schema(std::string_view read) {
  SchemaNote found{std::string(take_line(read)), {}};
  const std::string_view stored = take_line(read);
  const std::string hash = ' ' + std::to_string(sql::fnv1a(read));
  const std::string note = found.version + hash;
  if (stored == note) return found;
  // Of several processes, only the first one changes the id.
  if (stored.ends_with(hash))
    found.statements =
        "UPDATE redlock_node SET server = lower(hex(randomblob(16))) WHERE NOT EXISTS"
        " (SELECT 1 FROM redlock_notes WHERE token = 'schema1' AND text = '" +
        note + "');";
  found.statements +=
      "REPLACE INTO redlock_notes (token, text, expires) VALUES ('schema1', '" + note + "', 1 << 62)";
  return found;
}

}  // namespace redlock::sqlite
