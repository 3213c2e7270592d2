// Detects that SQLite itself has restored a backup into the file (`.restore`, sqlite3_backup). The file stays
// the same one, and so does the id in redlock_node. But SQLite raises the version of the schema.
//
// A row in redlock_notes stores this version and a hash of the schema. If the version has changed but the
// schema has not, all pages were written anew, and the data get a new id. VACUUM has the same effect. If
// another program adds a table, the schema changes too, so the id stays.
#pragma once

#include <string>
#include <string_view>

namespace redlock::sqlite {

// Returns one text: the version, the note and the schema, with a line feed between them.
inline constexpr const char* kReadSchema =
    "SELECT (SELECT schema_version FROM pragma_schema_version) || char(10) ||"
    " ifnull((SELECT text FROM redlock_notes WHERE token = 'schema1'), '') || char(10) ||"
    " (SELECT group_concat(sql, ';') FROM (SELECT sql FROM sqlite_schema ORDER BY name))";

struct SchemaNote {
  std::string version;
  std::string statements;  // SQL that updates the note; empty if it is up to date
};

SchemaNote check_schema(std::string_view read);

}  // namespace redlock::sqlite
