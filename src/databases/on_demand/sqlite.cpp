// The functions of libsqlite3 that src/databases/sqlite calls. If one is missing here, the CLI does not link.
#include <sqlite3.h>

#include <cstdarg>

#include "databases/on_demand/forward.h"

REDLOCK_FORWARD(libsqlite3, sqlite3_bind_blob64, 5)
REDLOCK_FORWARD(libsqlite3, sqlite3_bind_int64, 3)
REDLOCK_FORWARD(libsqlite3, sqlite3_bind_null, 2)
REDLOCK_FORWARD(libsqlite3, sqlite3_bind_parameter_count, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_bind_parameter_name, 2)
REDLOCK_FORWARD(libsqlite3, sqlite3_bind_text64, 6)
REDLOCK_FORWARD(libsqlite3, sqlite3_busy_handler, 3)
REDLOCK_FORWARD(libsqlite3, sqlite3_close, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_column_blob, 2)
REDLOCK_FORWARD(libsqlite3, sqlite3_column_bytes, 2)
REDLOCK_FORWARD(libsqlite3, sqlite3_column_count, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_column_int64, 2)
REDLOCK_FORWARD(libsqlite3, sqlite3_column_type, 2)
REDLOCK_FORWARD(libsqlite3, sqlite3_create_function, 8)
REDLOCK_FORWARD(libsqlite3, sqlite3_db_readonly, 2)
REDLOCK_FORWARD(libsqlite3, sqlite3_errmsg, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_exec, 5)
REDLOCK_FORWARD(libsqlite3, sqlite3_file_control, 4)
REDLOCK_FORWARD(libsqlite3, sqlite3_finalize, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_get_autocommit, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_libversion_number, 0)
REDLOCK_FORWARD(libsqlite3, sqlite3_next_stmt, 2)
REDLOCK_FORWARD(libsqlite3, sqlite3_open_v2, 4)
REDLOCK_FORWARD(libsqlite3, sqlite3_prepare_v2, 5)
REDLOCK_FORWARD(libsqlite3, sqlite3_prepare_v3, 6)
REDLOCK_FORWARD(libsqlite3, sqlite3_reset, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_result_blob, 4)
REDLOCK_FORWARD(libsqlite3, sqlite3_result_int64, 2)
REDLOCK_FORWARD(libsqlite3, sqlite3_result_text, 4)
REDLOCK_FORWARD(libsqlite3, sqlite3_step, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_total_changes64, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_user_data, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_value_blob, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_value_bytes, 1)
REDLOCK_FORWARD(libsqlite3, sqlite3_wal_checkpoint_v2, 5)
REDLOCK_FORWARD(libsqlite3, sqlite3_wal_hook, 3)

// C cannot pass on `...`. The driver uses only options that take an int and a pointer for the result.
REDLOCK_NEEDED(libsqlite3, sqlite3_db_config)
extern "C" int sqlite3_db_config(sqlite3* database, int option, ...) {
  std::va_list rest;
  va_start(rest, option);
  const int value = va_arg(rest, int);
  int* const result = va_arg(rest, int*);
  va_end(rest);
  return real_sqlite3_db_config.get()(database, option, value, result);
}
