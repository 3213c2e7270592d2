// The file of an SQLite database, as the operating system sees it: whether locks can be kept there, who may
// use them, and whether the path still names the same file.
//
// Nothing here may open the database itself. If a process closes any descriptor of a file, it loses all its
// POSIX locks on that file, including those of SQLite.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "redlock/error.h"

namespace redlock::sqlite {

struct Failure {
  Cause cause = Cause::none;
  std::string text;  // one line: what is wrong and how to correct it
};

// Inode numbers are used again after a file was deleted, so the time when the file was made is compared, too.
struct FileId {
  std::uint64_t device = 0;
  std::uint64_t inode = 0;
  std::int64_t born = 0;  // in ns since 1970; 0 if the file system does not keep it

  friend bool operator==(const FileId&, const FileId&) = default;
};
struct FileLook {
  FileId id;
  std::int64_t changed = 0;  // when content or permissions were last changed, in ns since 1970
};

// Returns nothing if the path names no file.
std::optional<FileLook> look_at(const std::string& path);
std::optional<FileLook> look_at(int descriptor);

// Follows symbolic links, also one whose file does not exist yet. SQLite keeps -wal and -shm next to the file
// itself.
std::string resolved(const std::string& path);

// Checks the directory, and the file if there is one. `path` is resolved.
std::optional<Failure> check_file(const std::string& path);

// Makes an empty file if there is none. Whoever may create files in the directory may use
// the locks: the file gets the directory's permissions and group, whatever the umask is.
std::optional<Failure> make_file(const std::string& path);

// Gives the files that SQLite keeps next to the database (-wal, -shm) the database's group. SQLite copies
// only the permissions, so other users of the group could not open them.
void share_side_files(const std::string& path);

bool may_write(const std::string& path);

// Says why SQLite could not open or write the file.
Failure explain(const std::string& path, std::string_view message);

// Returns whether SQLite's locks work on a file system. `type` is statfs' f_type. `name` is only needed for
// FUSE, whose file systems all have the same type.
bool is_local(std::uint32_t type, std::string_view name);

}  // namespace redlock::sqlite
