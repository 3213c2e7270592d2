// The functions of libmariadb that src/databases/mariadb calls. If one is missing here, the CLI does not
// link.
#include <mysql.h>

#include "databases/on_demand/forward.h"

// The library exports this function, but its headers do not declare it.
extern "C" int ma_pvio_register_callback(my_bool, void (*)(int, MYSQL*, const unsigned char*, size_t));

REDLOCK_FORWARD(libmariadb, ma_pvio_register_callback, 2)
REDLOCK_FORWARD(libmariadb, mariadb_stmt_fetch_fields, 1)
REDLOCK_FORWARD(libmariadb, mysql_close, 1)
REDLOCK_FORWARD(libmariadb, mysql_errno, 1)
REDLOCK_FORWARD(libmariadb, mysql_error, 1)
REDLOCK_FORWARD(libmariadb, mysql_fetch_row, 1)
REDLOCK_FORWARD(libmariadb, mysql_free_result, 1)
REDLOCK_FORWARD(libmariadb, mysql_get_socket, 1)
REDLOCK_FORWARD(libmariadb, mysql_get_ssl_cipher, 1)
REDLOCK_FORWARD(libmariadb, mysql_init, 1)
REDLOCK_FORWARD(libmariadb, mysql_num_fields, 1)
REDLOCK_FORWARD(libmariadb, mysql_options, 3)
REDLOCK_FORWARD(libmariadb, mysql_real_connect, 8)
REDLOCK_FORWARD(libmariadb, mysql_real_query, 3)
REDLOCK_FORWARD(libmariadb, mysql_server_init, 3)
REDLOCK_FORWARD(libmariadb, mysql_stmt_affected_rows, 1)
REDLOCK_FORWARD(libmariadb, mysql_stmt_bind_param, 2)
REDLOCK_FORWARD(libmariadb, mysql_stmt_bind_result, 2)
REDLOCK_FORWARD(libmariadb, mysql_stmt_close, 1)
REDLOCK_FORWARD(libmariadb, mysql_stmt_errno, 1)
REDLOCK_FORWARD(libmariadb, mysql_stmt_error, 1)
REDLOCK_FORWARD(libmariadb, mysql_stmt_execute_cont, 3)
REDLOCK_FORWARD(libmariadb, mysql_stmt_execute_start, 2)
REDLOCK_FORWARD(libmariadb, mysql_stmt_fetch, 1)
REDLOCK_FORWARD(libmariadb, mysql_stmt_fetch_column, 4)
REDLOCK_FORWARD(libmariadb, mysql_stmt_field_count, 1)
REDLOCK_FORWARD(libmariadb, mysql_stmt_free_result, 1)
REDLOCK_FORWARD(libmariadb, mysql_stmt_init, 1)
REDLOCK_FORWARD(libmariadb, mysql_stmt_prepare_cont, 3)
REDLOCK_FORWARD(libmariadb, mysql_stmt_prepare_start, 4)
REDLOCK_FORWARD(libmariadb, mysql_stmt_store_result_cont, 3)
REDLOCK_FORWARD(libmariadb, mysql_stmt_store_result_start, 2)
REDLOCK_FORWARD(libmariadb, mysql_store_result, 1)
REDLOCK_FORWARD(libmariadb, mysql_thread_id, 1)
