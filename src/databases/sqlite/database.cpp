#include "databases/sqlite/database.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>
#include <filesystem>
#include <thread>
#include <utility>
#include <vector>

#include "databases/sqlite/dialect.h"
#include "databases/sqlite/epoch.h"
#include "databases/sqlite/inherited.h"
#include "databases/sqlite/messages.h"
#include "databases/sqlite/schema_note.h"

namespace redlock::sqlite {
namespace {

// How long a statement waits while other processes write. A transaction of ours takes less than 0.1 ms.
constexpr std::chrono::milliseconds kMaxWait{200};
// In pages: 4 MB, as SQLite's own default. A longer WAL takes longer to read when the first process opens the
// file.
constexpr int kFramesPerCheckpoint = 4000;

constexpr const char* kServer = "SELECT server FROM redlock_node WHERE id = 1";

std::int64_t wall_clock() {
  return std::chrono::duration_cast<std::chrono::microseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

std::string uri_of(const std::string& path) {
  std::string uri = "file:";
  for (const char c : path) uri += c == '%' ? "%25" : c == '?' ? "%3f" : c == '#' ? "%23" : std::string(1, c);
  return uri;
}

bool is_busy(int code) {
  const int primary = code & 0xff;  // the upper bits are the extended code (sqlite.org/rescode.html)
  return primary == SQLITE_BUSY || primary == SQLITE_LOCKED || primary == SQLITE_PROTOCOL;
}
// After these errors the connection is of no use. The statement may have been written before a sync failed.
bool is_fatal(int code) {
  const int primary = code & 0xff;
  return primary == SQLITE_IOERR || primary == SQLITE_CORRUPT || primary == SQLITE_NOTADB ||
         primary == SQLITE_CANTOPEN || code == SQLITE_READONLY_DBMOVED;
}

// In these versions, a passive checkpoint can lose a commit that begins the WAL anew at the same moment, and
// with it a lock (sqlite.org/wal.html, "The WAL-Reset Bug"). During a full checkpoint nobody commits.
bool loses_commits() {
  const int version = sqlite3_libversion_number();
  const auto is_within = [&](int first, int repaired) { return version >= first && version < repaired; };
  return is_within(3007000, 3044006) || is_within(3045000, 3050007) || is_within(3051000, 3051003);
}

// SQLite has unhex() only since 3.41.
void from_hex(sqlite3_context* context, int /*count*/, sqlite3_value** arguments) {
  const auto* digits = static_cast<const char*>(sqlite3_value_blob(arguments[0]));
  std::vector<unsigned char> bytes(static_cast<std::size_t>(sqlite3_value_bytes(arguments[0])) / 2);
  for (std::size_t i = 0; i < bytes.size(); ++i)
    std::from_chars(digits + 2 * i, digits + 2 * i + 2, bytes[i], 16);
  sqlite3_result_blob(context, bytes.data(), static_cast<int>(bytes.size()), SQLITE_TRANSIENT);
}

}  // namespace

Database::Database(const std::string& path, bool read_only)
    // Make the path absolute: the application may change its working directory later, and SQLite treats names
    // like :memory: specially.
    : link_(std::filesystem::absolute(path).string()), read_only_(read_only) {}

std::optional<Failure> Database::open() {
  const NoFork no_fork;
  close_inherited();
  path_ = resolved(link_);
  std::optional<Failure> failure = check_file(path_);
  if (!failure && read_only_) return open_read_only();
  if (!failure) failure = make_file(path_);
  if (!failure) failure = connect(path_, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
  if (!failure) failure = identify();
  if (!failure) failure = set_up();
  if (!failure) failure = find_tables();
  return failure;
}

// Opens the file without leaving a trace. A missing file is read like an empty one. Reading a database
// creates its -wal and -shm files, and only a connection that may write deletes them again. But such a
// connection would also checkpoint an existing WAL, so it is used only if there is none. A user who may not
// write opens the file as immutable in that case, without any locks. Otherwise it would leave files behind
// that the owner could not use.
std::optional<Failure> Database::open_read_only() {
  file_text_ = path_;
  if (!look_at(path_)) return connect(":memory:", SQLITE_OPEN_READONLY);
  const bool has_journal = look_at(path_ + "-wal") || look_at(path_ + "-journal");
  std::optional<Failure> failure =
      has_journal        ? connect(path_, SQLITE_OPEN_READONLY)
      : may_write(path_) ? connect(path_, SQLITE_OPEN_READWRITE)
                         : connect(uri_of(path_) + "?immutable=1", SQLITE_OPEN_READONLY | SQLITE_OPEN_URI);
  if (!failure) failure = identify();
  for (const char* statement : {"PRAGMA query_only = ON", "PRAGMA schema_version"})
    if (const auto status = failure ? Status{} : once(statement); status.code != SQLITE_OK)
      failure = failure_of(status);
  share_side_files(path_);
  return failure;
}

std::optional<Failure> Database::connect(const std::string& name, int flags) {
  const int code =
      sqlite3_open_v2(name.c_str(), &database_, flags | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE, nullptr);
  if (database_ != nullptr) remember_open(database_);  // also after most errors
  if (code != SQLITE_OK)
    return explain(path_, database_ == nullptr ? "out of memory" : sqlite3_errmsg(database_));
  add_functions();
  return {};
}

void Database::add_functions() {
  sqlite3_busy_handler(
      database_, [](void* self, int count) { return static_cast<Database*>(self)->wait(count) ? 1 : 0; },
      this);
  sqlite3_wal_hook(
      database_,
      [](void* self, sqlite3*, const char*, int frames) {
        auto& database = *static_cast<Database*>(self);
        if (frames < database.frames_) database.checkpoint_at_ = kFramesPerCheckpoint;  // the WAL began anew
        database.frames_ = frames;
        return SQLITE_OK;
      },
      this);
  checkpoint_at_ = kFramesPerCheckpoint;
  // Within one statement, each of the two functions always returns the same value. So SQLite need call it
  // only once.
  constexpr int kFunction = SQLITE_UTF8 | SQLITE_DETERMINISTIC | SQLITE_DIRECTONLY;
  sqlite3_create_function(
      database_, "now_us", 0, kFunction, this,
      [](sqlite3_context* context, int, sqlite3_value**) {
        auto& database = *static_cast<Database*>(sqlite3_user_data(context));
        if (database.clock_ == 0) database.clock_ = wall_clock();
        sqlite3_result_int64(context, database.clock_);
      },
      nullptr, nullptr);
  sqlite3_create_function(
      database_, "file_id", 0, kFunction, this,
      [](sqlite3_context* context, int, sqlite3_value**) {
        const auto& text = static_cast<Database*>(sqlite3_user_data(context))->file_text_;
        sqlite3_result_text(context, text.c_str(), static_cast<int>(text.size()), SQLITE_STATIC);
      },
      nullptr, nullptr);
  sqlite3_create_function(database_, "from_hex", 1, kFunction, nullptr, from_hex, nullptr, nullptr);
}

std::optional<Failure> Database::identify() {
  const auto found = look_at(path_);
  int moved = 0;
  sqlite3_file_control(database_, "main", SQLITE_FCNTL_HAS_MOVED, &moved);
  if (!found || moved != 0)
    return Failure{Cause::disconnected, "the database file was replaced while it was being opened"};
  // A device may get another number when the machine restarts. So that number is used only if the file has
  // no creation time.
  const auto& id = found->id;
  std::array<char, 64> text{};
  std::snprintf(
      text.data(), text.size(), "-%llx-%llx", static_cast<unsigned long long>(id.inode),
      static_cast<unsigned long long>(id.born != 0 ? id.born : static_cast<std::int64_t>(id.device)));
  file_text_ = text.data();
  return {};
}

std::optional<Failure> Database::set_up() {
  // Each commit writes at least one page, and a lock needs a tenth of one. This changes only a new file.
  if (const auto status = once("PRAGMA page_size = 1024"); status.code != SQLITE_OK)
    return failure_of(status);
  std::string mode;
  if (const auto status = once("PRAGMA journal_mode = WAL", &mode); status.code != SQLITE_OK)
    return failure_of(status);
  if (mode != "wal") return Failure{Cause::other, "SQLite cannot use WAL mode for this file"};
  if (sqlite3_db_readonly(database_, "main") != 0) return explain(path_, "the file is read-only");
  if (const auto status = once("PRAGMA synchronous = NORMAL"); status.code != SQLITE_OK)
    return failure_of(status);
  return {};
}

std::optional<Failure> Database::find_tables() {
  if (once(kServer, &server_).code != SQLITE_OK || server_.empty()) {
    for (const auto& statement : dialect().create)
      if (const auto status = once(statement.text); status.code != SQLITE_OK) return failure_of(status);
  }
  if (auto failure = note_schema(server_)) return failure;
  share_side_files(path_);
  epoch_ = epoch_in_file(database_, server_);
  if (epoch_ == 0) {  // a new file: all its data are still in the WAL
    write_back();
    epoch_ = epoch_in_file(database_, server_);
  }
  watch_.begin(path_, link_);
  return {};
}

// Updates the note about the schema (schema_note.h), which may give the data a new id. Reads that id into
// `server`.
std::optional<Failure> Database::note_schema(std::string& server) {
  std::string read;
  Status status = once(kReadSchema, &read);
  const SchemaNote note = check_schema(read);
  if (status.code == SQLITE_OK && !note.statements.empty()) status = once(note.statements);
  if (status.code == SQLITE_OK) status = once(kServer, &server);
  if (status.code != SQLITE_OK) return failure_of(status);
  schema_version_ = note.version;
  return {};
}

std::optional<Failure> Database::check_restore() {
  const NoFork no_fork;
  std::vector<sql::Row> rows;
  if (!read_version_.ready()) read_version_.prepare(database_, "PRAGMA schema_version");
  if (read_version_.ready() && read_version_.run({}, rows).code == SQLITE_OK &&
      rows.at(0).at(0) == schema_version_)
    return {};
  std::string server;
  if (auto failure = note_schema(server)) return failure;
  if (server == server_) return {};
  return Failure{Cause::disconnected, "the file was restored from a backup or rewritten by VACUUM"};
}

// Several processes may open a new file at the same moment. While one of them switches it to a WAL, SQLite
// refuses the others without asking the busy handler. So this tries again for about 0.1 s.
Status Database::once(const std::string& text, std::string* cell) {
  Prepared statement;
  Status status;
  std::vector<sql::Row> rows;
  for (int tries = 0; tries < 11; ++tries) {
    if (tries > 0) std::this_thread::sleep_for(std::chrono::microseconds(50 << tries));
    status = statement.ready() ? Status{} : statement.prepare(database_, text);
    if (status.code == SQLITE_OK) status = statement.run({}, rows);
    if (!is_busy(status.code) || hurried_) break;
  }
  if (cell != nullptr && !rows.empty()) *cell = rows.front().front().value_or("");
  statement.finalize();
  return status;
}

sql::Outcome Database::execute(const sql::Statement& statement, const sql::Parameters& parameters) {
  using End = sql::Outcome::End;
  const NoFork no_fork;
  clock_ = 0;
  // A release needs no check of the file: if other processes do not see it, the lock only stays taken for
  // longer.
  if (&statement != &dialect().release) must_look_ = true;
  sql::Outcome outcome;
  Prepared& prepared = prepared_[&statement];
  Status status;
  if (!prepared.ready()) status = prepared.prepare(database_, statement.text);
  const auto before = sqlite3_total_changes64(database_);
  if (status.code == SQLITE_OK) status = prepared.run(parameters, outcome.rows);
  if (status.code == SQLITE_OK) {
    outcome.end = End::done;
    outcome.changed = sqlite3_total_changes64(database_) - before;
    may_wait_ = true;
    const bool may_send = &statement == &dialect().write || &statement == &dialect().insert ||
                          &statement == &dialect().write_value;
    // The messages precede the last parameter, which is the row's source.
    if (may_send && outcome.changed != 0)
      if (const auto* messages = std::get_if<std::string>(&parameters.at(parameters.size() - 2)))
        send_messages(identity(), *messages);
    return outcome;
  }
  if (is_busy(status.code)) {
    outcome.end = End::conflict;
    may_wait_ = false;  // the next statements need not wait as long for the same process
  } else {
    auto failure = failure_of(status);
    outcome.end = is_fatal(status.code) ? End::unknown : End::refused;
    outcome.cause = failure.cause;
    if (is_fatal(status.code)) broken_ = std::move(failure);
  }
  outcome.text = std::move(status.text);
  return outcome;
}

Failure Database::failure_of(const Status& status) const {
  if (is_busy(status.code)) return {Cause::timed_out, "another program has locked the file"};
  switch (status.code & 0xff) {
    case SQLITE_FULL:
    case SQLITE_IOERR:
      return {Cause::misconfigured, status.text};
    case SQLITE_NOMEM:
      return {Cause::out_of_memory, status.text};
    case SQLITE_READONLY:
    case SQLITE_CANTOPEN:
    case SQLITE_PERM:
      return explain(path_, status.text);
    default:
      return {status.text.starts_with("no such table") ? Cause::missing : Cause::other, status.text};
  }
}

// SQLite's own handler sleeps at least 1 ms, which is ten times as long as a transaction takes.
bool Database::wait(int count) {
  const auto now = std::chrono::steady_clock::now();
  if (count == 0) busy_since_ = now;
  if (hurried_ || (count > 0 && !may_wait_) || now - busy_since_ > kMaxWait) return false;
  std::this_thread::sleep_for(std::chrono::microseconds(20 << std::min(count, 6)));
  return true;
}

std::optional<Failure> Database::check() {
  may_wait_ = true;
  if (broken_) return broken_;
  if (!std::exchange(must_look_, false) || read_only_) return {};
  switch (watch_.look()) {
    case Watch::Change::written:
      if (auto failure = check_epoch()) return failure;
      [[fallthrough]];
    case Watch::Change::none:
      return check_restore();
    case Watch::Change::replaced:
      return Failure{Cause::disconnected, "the file was moved, deleted or replaced"};
    case Watch::Change::parted:
      return Failure{Cause::disconnected, "the database's -wal or -shm file was deleted"};
  }
  return {};
}

// The file was written: by a checkpoint, or by somebody who copied another file over it.
std::optional<Failure> Database::check_epoch() {
  const NoFork no_fork;
  const auto epoch = epoch_in_file(database_, server_);
  if (epoch >= epoch_) {
    epoch_ = epoch;
    return {};
  }
  // A new id tells every client that these are not the data that it knows. Only the first process to notice
  // changes it.
  once("UPDATE redlock_node SET server = lower(hex(randomblob(16))) WHERE server = '" + server_ + "'");
  return Failure{Cause::disconnected, "the file was overwritten with an older copy"};
}

void Database::checkpoint() {
  const NoFork no_fork;
  write_back();
}

void Database::raise_epoch() {
  once("UPDATE redlock_node SET epoch = printf('%016d', epoch + 1) WHERE id = 1");
}

void Database::write_back() {
  raise_epoch();
  // If another process is also making a checkpoint, or still reads the WAL, the rest is written next time.
  // The WAL starts anew only when all of it was written back. If others write all the time, that takes a
  // RESTART checkpoint, which makes them wait.
  const bool too_long = frames_ > 4 * kFramesPerCheckpoint;
  const int gentle = loses_commits() ? SQLITE_CHECKPOINT_FULL : SQLITE_CHECKPOINT_PASSIVE;
  sqlite3_wal_checkpoint_v2(database_, "main", too_long ? SQLITE_CHECKPOINT_RESTART : gentle, nullptr,
                            nullptr);
  checkpoint_at_ = frames_ + kFramesPerCheckpoint;
}

void Database::close() {
  if (database_ == nullptr) return;
  const NoFork no_fork;
  if (frames_ > 0) raise_epoch();  // the last process to close the file makes a checkpoint
  close_ours(std::exchange(database_, nullptr));
  watch_.end();
}

}  // namespace redlock::sqlite
