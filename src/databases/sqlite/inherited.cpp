#include "databases/sqlite/inherited.h"

#include <pthread.h>

#include <mutex>
#include <utility>
#include <vector>

namespace redlock::sqlite {
namespace {

struct Open {
  std::mutex mutex;  // protects the two lists; never locked during a fork, since it is used only under NoFork
  std::vector<sqlite3*> ours;
  std::vector<sqlite3*> inherited;
};
Open& open_now() {
  static auto* const open = new Open;  // never destroyed: threads may still use it when the process exits
  return *open;
}

// Shared by statements, exclusive for a fork. A fork that waits goes first, so that it cannot starve.
#ifdef __GLIBC__
#define REDLOCK_UNLOCKED PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP
#else  // musl has no such kind
#define REDLOCK_UNLOCKED PTHREAD_RWLOCK_INITIALIZER
#endif
constinit pthread_rwlock_t fork_lock = REDLOCK_UNLOCKED;

void before_fork() {
  pthread_rwlock_wrlock(&fork_lock);
}
void in_parent() {
  pthread_rwlock_unlock(&fork_lock);
}
// The child may call exec at once, so this does no more than it must.
void in_child() {
  fork_lock = REDLOCK_UNLOCKED;  // threads that waited for it do not exist here
  auto& open = open_now();
  open.inherited.insert(open.inherited.end(), open.ours.begin(), open.ours.end());
  open.ours.clear();
}

void finalize_and_close(sqlite3* database) {
  while (sqlite3_stmt* statement = sqlite3_next_stmt(database, nullptr)) sqlite3_finalize(statement);
  sqlite3_close(database);
}

}  // namespace

NoFork::NoFork() {
  static const int registered = pthread_atfork(before_fork, in_parent, in_child);
  static_cast<void>(registered);
  pthread_rwlock_rdlock(&fork_lock);
}
NoFork::~NoFork() {
  pthread_rwlock_unlock(&fork_lock);
}

void remember_open(sqlite3* database) {
  auto& open = open_now();
  const std::lock_guard lock(open.mutex);
  open.ours.push_back(database);
}

void close_ours(sqlite3* database) {
  auto& open = open_now();
  {
    const std::lock_guard lock(open.mutex);
    if (std::erase(open.ours, database) == 0) return;
  }
  finalize_and_close(database);
}

void close_inherited() {
  auto& open = open_now();
  const std::lock_guard lock(open.mutex);
  for (sqlite3* database : std::exchange(open.inherited, {})) {
    // The last connection to a file usually writes the WAL into the database. Only the parent may do that.
    sqlite3_db_config(database, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
    finalize_and_close(database);
  }
}

}  // namespace redlock::sqlite
