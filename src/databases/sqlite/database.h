// An open SQLite file in which locks are kept. Every call may block, and is made on the thread of
// databases/sqlite/worker.h.
//
// Durability: a commit is in the page cache of the kernel, so it survives the end of any process. After a
// power failure, the last commits may be missing (PRAGMA synchronous = NORMAL). By then, no process on this
// machine has a lock. To sync each commit would take a hundred times as long. To sync nothing could destroy
// the file.
#pragma once

#include <sqlite3.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>

#include "databases/sql/driver/driver.h"
#include "databases/sqlite/file.h"
#include "databases/sqlite/prepared.h"
#include "databases/sqlite/watch.h"

namespace redlock::sqlite {

class Database {
 public:
  // With `read_only`, the object creates no file, and changes none.
  Database(const std::string& path, bool read_only);
  ~Database() { close(); }
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  // Opens the file. Makes it and its tables if they do not exist.
  std::optional<Failure> open();
  // Also sends the messages among the parameters, once the statement is committed.
  sql::Outcome execute(const sql::Statement& statement, const sql::Parameters& parameters);
  // Call this after executing statements, before anybody learns their outcome. Returns a failure if other
  // processes may not see their changes, for instance because the file was replaced. The connection must then
  // end.
  std::optional<Failure> check();
  void close();
  // Identifies the file to all its users. Does not change between open() and close().
  [[nodiscard]] std::string identity() const { return server_ + file_text_; }

  // checkpoint() writes the WAL into the database, and syncs both. It is a separate call so that no
  // statement's outcome has to wait for it.
  [[nodiscard]] bool needs_checkpoint() const { return frames_ >= checkpoint_at_; }
  void checkpoint();

  // Ends waiting for other processes, now and in future. Any thread may call this.
  void hurry() { hurried_ = true; }
  [[nodiscard]] bool hurried() const { return hurried_; }

 private:
  std::optional<Failure> connect(const std::string& name, int flags);
  void add_functions();
  std::optional<Failure> identify();
  std::optional<Failure> open_read_only();
  std::optional<Failure> set_up();
  std::optional<Failure> find_tables();
  std::optional<Failure> note_schema(std::string& server);
  std::optional<Failure> check_restore();
  void raise_epoch();
  void write_back();
  Status once(const std::string& text, std::string* cell = nullptr);
  Failure failure_of(const Status& status) const;
  std::optional<Failure> check_epoch();
  bool wait(int count);

  std::string link_;  // the path as it was given
  std::string path_;
  bool read_only_;
  sqlite3* database_ = nullptr;
  std::unordered_map<const sql::Statement*, Prepared> prepared_;

  Watch watch_;
  std::string file_text_;  // what file_id() returns
  std::string server_;     // the random id in the table redlock_node
  std::int64_t epoch_ = 0;
  std::string schema_version_;
  Prepared read_version_;
  std::optional<Failure> broken_;
  bool must_look_ = false;  // whether check() must look at the file

  std::int64_t clock_ = 0;  // what now_us() returns in this statement; 0 before the first call
  std::atomic<bool> hurried_ = false;
  bool may_wait_ = true;
  std::chrono::steady_clock::time_point busy_since_;
  int frames_ = 0;  // the length of the WAL
  int checkpoint_at_ = 0;
};

}  // namespace redlock::sqlite
