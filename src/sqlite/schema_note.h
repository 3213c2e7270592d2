// Notices that SQLite itself has restored a backup into the file (`.restore`, sqlite3_backup). The file stays the same one,
// and so does the id in redlock_node. But SQLite raises the version of the schema.
//
// A note has this version and a hash of the schema. If the version is another one although the schema is the same, all
// pages were written anew, and the data get another id. VACUUM looks the same. A new table of another program does not.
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
  std::string statements;  // that bring the note up to date; empty if it is
};

SchemaNote check_schema(std::string_view read);

}  // namespace redlock::sqlite
