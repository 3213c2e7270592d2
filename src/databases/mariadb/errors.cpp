#include "databases/mariadb/errors.h"

#include <errmsg.h>
#include <mysqld_error.h>

#include <utility>

namespace redlock::mariadb {
namespace {

// MySQL has its own numbers above 3000.
constexpr unsigned kMysqlQueryTimeout = 3024;
constexpr unsigned kInsecureTransport = 3159;  // require_secure_transport
constexpr unsigned kMysqlIdleTimeout = 4031;

// Not executed, and the same statement may work now. The table may also have been made anew since the
// statement was prepared.
bool is_conflict(unsigned number) {
  switch (number) {
    case ER_LOCK_WAIT_TIMEOUT:
    case ER_LOCK_DEADLOCK:
    case ER_CHECKREAD:
    case ER_TABLE_DEF_CHANGED:
    case ER_NEED_REPREPARE:
      return true;
    default:
      return false;
  }
}

}  // namespace

Cause cause_of(unsigned number) {
  switch (number) {
    case ER_OPTION_PREVENTS_STATEMENT:  // --read-only
    case ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION:
    case ER_READ_ONLY_MODE:
      return Cause::read_only;
    case ER_TABLEACCESS_DENIED_ERROR:
    case ER_COLUMNACCESS_DENIED_ERROR:
    case ER_DBACCESS_DENIED_ERROR:
    case ER_SPECIFIC_ACCESS_DENIED_ERROR:
      return Cause::permission;
    case ER_ACCESS_DENIED_ERROR:
    case ER_ACCESS_DENIED_NO_PASSWORD_ERROR:
    case ER_HOST_NOT_PRIVILEGED:
    case ER_HOST_IS_BLOCKED:
    case ER_MUST_CHANGE_PASSWORD:
    case ER_MUST_CHANGE_PASSWORD_LOGIN:
    case CR_AUTH_PLUGIN_CANNOT_LOAD:
    case CR_AUTH_PLUGIN_ERR:
      return Cause::authentication;
    case ER_CON_COUNT_ERROR:
    case ER_TOO_MANY_USER_CONNECTIONS:
    case ER_USER_LIMIT_REACHED:
      return Cause::max_clients;
    case ER_OUTOFMEMORY:
    case ER_OUT_OF_SORTMEMORY:
    case ER_OUT_OF_RESOURCES:
      return Cause::out_of_memory;
    case 3:  // mysys reports a full disk with this number
    case ER_DISK_FULL:
    case ER_RECORD_FILE_FULL:
    case ER_ERROR_ON_WRITE:
    case ER_GET_ERRNO:
      return Cause::misconfigured;
    case ER_NO_SUCH_TABLE:
      return Cause::missing;
    case ER_STATEMENT_TIMEOUT:
    case ER_QUERY_INTERRUPTED:
    case kMysqlQueryTimeout:
      return Cause::timed_out;
    case CR_SSL_CONNECTION_ERROR:
    case kInsecureTransport:
      return Cause::tls;
    case CR_CONNECTION_ERROR:
    case CR_CONN_HOST_ERROR:
    case CR_IPSOCK_ERROR:
    case CR_SOCKET_CREATE_ERROR:
    case CR_UNKNOWN_HOST:
      return Cause::not_connected;
    default:
      return ends_connection(number) ? Cause::disconnected : Cause::other;
  }
}

bool ends_connection(unsigned number) {
  switch (number) {
    case ER_SERVER_SHUTDOWN:
    case ER_NORMAL_SHUTDOWN:
    case ER_SHUTDOWN_COMPLETE:
    case ER_CONNECTION_KILLED:
    case kMysqlIdleTimeout:
    case ER_ERROR_DURING_COMMIT:  // the transaction was committed, or it was not
      return true;
    default:
      return number >= CR_MIN_ERROR && number <= CR_MAX_ERROR;
  }
}

sql::Outcome refusal(unsigned number, std::string text) {
  using End = sql::Outcome::End;
  // Only the statement `insert` can meet a duplicate key, and is then meant to succeed without a change.
  if (number == ER_DUP_ENTRY) return {End::done};
  if (number == ER_NO_SUCH_TABLE) text += "; run 'redlock init' to create the table";
  return {is_conflict(number) ? End::conflict : End::refused, cause_of(number), std::move(text)};
}

}  // namespace redlock::mariadb
