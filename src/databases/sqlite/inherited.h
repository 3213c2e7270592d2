// Lets a forked child use SQLite. SQLite remembers which POSIX locks its process has on a file. A child
// inherits that memory, but not the locks. If it opened the same file, it would work without locks, and
// destroy the database.
//
// So no statement of this library runs during a fork. The child closes what it inherited before it opens a
// file. That changes nothing for the parent. A fork waits until the running statements have ended.
#pragma once

#include <sqlite3.h>

namespace redlock::sqlite {

// Every call of SQLite is made while an object of this class exists.
class NoFork {
 public:
  NoFork();
  ~NoFork();
  NoFork(const NoFork&) = delete;
  NoFork& operator=(const NoFork&) = delete;
};

// Call these under NoFork.
void remember_open(sqlite3* database);
// Closes the connection with its statements. Does nothing if the parent of this process opened it.
void close_ours(sqlite3* database);
// Closes the connections that the parent had when it forked this process.
void close_inherited();

}  // namespace redlock::sqlite
