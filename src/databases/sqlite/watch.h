// Notices when an open database is no longer the one that other processes find: because it was moved, deleted
// or replaced, or because somebody deleted the files that SQLite keeps next to it (-wal, -shm). SQLite itself
// would go on as if nothing had happened.
//
// The check runs after each statement, and looking up three paths takes half as long as a statement. So
// usually it only compares the change times of the directory and the file.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "databases/sqlite/file.h"

namespace redlock::sqlite {

class Watch {
 public:
  enum class Change : std::uint8_t {
    none,
    written,   // the content of the file has changed, by a checkpoint or by another program
    replaced,  // the path names another file, or none
    parted     // a file next to it is another one, or is missing
  };

  Watch() = default;
  ~Watch() { end(); }
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  // Call this when SQLite has opened the file and those next to it. `link` leads to the file, or is its path.
  void begin(const std::string& path, const std::string& link);
  // Returns what has changed since the last call.
  Change look();
  void end();

 private:
  Change look_up();

  std::string path_;
  std::string link_;  // empty if the path has no symbolic link
  // Descriptors that cannot read or write (O_PATH). Closing one does not end the POSIX locks of the process.
  int directory_ = -1;
  int file_ = -1;
  FileLook directory_seen_, file_seen_;
  FileId wal_, shm_;
  bool sure_ = false;  // the times that we saw are old enough that any later change has another one
  std::chrono::steady_clock::time_point looked_up_;
};

}  // namespace redlock::sqlite
