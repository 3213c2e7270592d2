// The client library calls back into this file while it connects:
//   - on_wait() waits for the socket on the library's behalf (MARIADB_OPT_IO_WAIT), so that cancel() can
//     interrupt it.
//   - on_transfer() gives the library the name that the server's certificate must have. It knows only an IP
//     address. It also notices a broken connection, which the library does not always report as such.
#include "databases/mariadb/connector.h"

#include <errmsg.h>
#include <fcntl.h>
#include <openssl/crypto.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "databases/mariadb/dialect.h"
#include "lock/os/thread.h"

// The client library exports this function for plugins that trace connections, but its headers do not declare
// it. The callback gets all bytes that any connection of the process has sent (mode 1) or received.
extern "C" int ma_pvio_register_callback(my_bool add,
                                         void (*callback)(int mode, MYSQL* session,
                                                          const unsigned char* bytes, size_t size));

namespace redlock::mariadb {
namespace {

// How long to wait for an address that may drop all packets, in ms, if the name has others.
constexpr int kAddressLimit = 400;
// The client library reports a failed read with the size -1, which is above this limit as a size_t.
constexpr std::size_t kMaxRead = 1U << 20U;

constexpr const char* kNoTls = "the server does not offer TLS";

thread_local Connector* connecting = nullptr;

// Whether the server's greeting says that it has no TLS. A greeting consists of the packet header, the
// protocol version 10, the server's version with a terminating zero, 13 other bytes, and then the capability
// flags.
bool denies_tls(std::string_view greeting) {
  constexpr std::size_t kHeader = 4;
  const auto end = greeting.find('\0', kHeader);
  if (end == std::string_view::npos || greeting[kHeader] != 10 || end + 15 >= greeting.size()) return false;
  return (static_cast<unsigned char>(greeting[end + 15]) & (CLIENT_SSL >> 8U)) == 0;
}

// src/databases/url has checked the parameters, and has translated their names to those of the client
// `mariadb`.
Parameters parameters_of(const NodeUrl& url, const TlsOptions& tls) {
  Parameters parameters;
  const bool is_local = url.host.empty() || url.host.starts_with('/');
  (is_local ? parameters.socket : parameters.host) = url.host;
  parameters.tls = tls;
  parameters.with_tls = parameters.needs_tls = url.tls;
  for (const auto& [name, value] : url.parameters) {
    if (name == "ssl-mode") parameters.with_tls = true;
    if (name == "ssl-ca") parameters.tls.ca_file = value;
    if (name == "ssl-cert") parameters.tls.certificate_file = value;
    if (name == "ssl-key") parameters.tls.key_file = value;
  }
  // If the client would also accept a connection without TLS, checking the certificate gains nothing.
  if (!parameters.needs_tls) parameters.tls.verify = false;
  return parameters;
}

// Blocks until the statement has ended. Returns false if it failed.
bool query(MYSQL* session, const std::string& statement, std::vector<sql::Row>& rows) {
  if (mysql_real_query(session, statement.data(), static_cast<unsigned long>(statement.size())) != 0)
    return false;
  MYSQL_RES* result = mysql_store_result(session);
  if (result == nullptr) return mysql_errno(session) == 0;
  while (MYSQL_ROW cells = mysql_fetch_row(result)) {
    sql::Row& row = rows.emplace_back();
    for (unsigned i = 0; i < mysql_num_fields(result); ++i)
      row.push_back(cells[i] == nullptr ? sql::Cell() : sql::Cell(cells[i]));
  }
  mysql_free_result(result);
  return true;
}

}  // namespace

Connector::Connector(const NodeUrl& url, const TlsOptions& tls, sql::Access access)
    : url_(url),
      to_(parameters_of(url, tls)),
      access_(access),
      cancelled_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

Connector::~Connector() {
  if (cancelled_ >= 0) close(cancelled_);
}

void Connector::start(uv_loop_t* loop, Done done) {
  done_ = std::move(done);
  if (to_.host.empty()) {
    found_.addresses.emplace_back();  // a Unix socket
    return start_thread(loop);
  }
  const auto looked_up = [this](os::Found found) {
    found_ = std::move(found);
    lookup_.reset();
  };
  lookup_ = os::look_up(loop, to_.host, looked_up, [this, loop] {
    if (!found_.addresses.empty()) return start_thread(loop);
    fail(Cause::not_connected, found_.error);
    finish();
  });
}

void Connector::start_thread(uv_loop_t* loop) {
  bell_ = os::make_bell(loop, [this] { bell_->close([this] { finish(); }); });
  const auto work = [this, bell = bell_] {
    connect();
    bell->ring();
  };
  if (os::start_thread("redlock-connect", work)) return;
  fail(Cause::not_connected, os::kThreadLimit);
  bell_->ring();
}

void Connector::finish() {
  const Done done = std::move(done_);
  done(std::move(result_));
}

void Connector::cancel() {
  lookup_.reset();
  eventfd_write(cancelled_, 1);
}

// The client library calls this on any thread that uses the connection. Only the thread of a connector may
// block.
int Connector::on_wait(my_socket socket, my_bool to_read, int /*limit*/) {
  if (connecting != nullptr) return connecting->wait(socket, to_read != 0);
  errno = ETIMEDOUT;
  return -1;
}

int Connector::wait(my_socket socket, bool to_read) {
  const int limit = has_waited_ || is_last_address_ ? -1 : kAddressLimit;
  has_waited_ = true;
  std::array<pollfd, 2> both{
      {{socket, static_cast<short>(to_read ? POLLIN : POLLOUT), 0}, {cancelled_, POLLIN, 0}}};
  int ready = 0;
  do {
    ready = poll(both.data(), both.size(), limit);
  } while (ready < 0 && errno == EINTR);
  if (ready > 0 && both[1].revents == 0) return 1;
  errno = ready == 0 ? ETIMEDOUT : ECANCELED;
  return -1;
}

// The first write is the client library's request for TLS. After the handshake, and before it sends the
// password, the library compares the certificate with `session->host`. That holds the IP address, so this
// puts the name there. It also makes the socket non-blocking, since the handshake would otherwise block in
// read().
void Connector::on_transfer(int mode, MYSQL* session, const unsigned char* bytes, std::size_t size) {
  if (connecting == nullptr) return;
  if (size == 0 || size > kMaxRead) connecting->is_broken_ = true;
  if (!connecting->to_.with_tls || connecting->has_name_ || session == nullptr) return;
  if (mode != 1) return connecting->on_greeting(session, {reinterpret_cast<const char*>(bytes), size});
  if (session->host == nullptr) return;
  const Parameters& to = connecting->to_;
  std::free(session->host);
  session->host = strdup(sql::tls_name(to.tls, to.host).c_str());
  const int socket = mysql_get_socket(session);
  fcntl(socket, F_SETFL, fcntl(socket, F_GETFL) | O_NONBLOCK);
  connecting->has_name_ = true;
}

// Cuts the connection if the server offers no TLS. Unless it has to check the certificate, the client library
// would log in all the same. It would believe that the connection is encrypted, and send MySQL the password
// as clear text.
void Connector::on_greeting(MYSQL* session, std::string_view bytes) {
  if (std::exchange(is_greeted_, true) || bytes.size() > kMaxRead) return;
  lacks_tls_ = denies_tls(bytes);
  if (lacks_tls_) shutdown(mysql_get_socket(session), SHUT_RDWR);
}

void Connector::connect() {
  static const int registered = ma_pvio_register_callback(1, &Connector::on_transfer);
  static_cast<void>(registered);
  connecting = this;
  for (const std::string& address : found_.addresses)
    if (try_address(address) || result_.failure.cause != Cause::not_connected) break;
  connecting = nullptr;
  // Frees what OpenSSL keeps for this thread now, since the process may end before the thread does.
  OPENSSL_thread_stop();
}

bool Connector::try_address(const std::string& address) {
  Session session = make_session();
  if (session == nullptr) return fail(Cause::out_of_memory, "not enough memory for a connection");
  set_options(session.get());
  is_last_address_ = &address == &found_.addresses.back();
  has_waited_ = has_name_ = is_greeted_ = is_broken_ = lacks_tls_ = false;
  const NoSigpipe quiet(to_.with_tls);
  const bool local = to_.host.empty();
  if (mysql_real_connect(session.get(), local ? nullptr : address.c_str(), url_.user.c_str(),
                         url_.password.c_str(), url_.database_name.c_str(), url_.port,
                         local && !to_.socket.empty() ? to_.socket.c_str() : nullptr, 0) == nullptr) {
    if (!lacks_tls_) return fail(session.get());
    if (to_.needs_tls) return fail(Cause::tls, kNoTls);
    to_.with_tls = false;
    return try_address(address);
  }
  // The library leaves the socket open for programs that this process starts. They would keep the connection,
  // and with it the session's locks, after this process has ended.
  fcntl(mysql_get_socket(session.get()), F_SETFD, FD_CLOEXEC);
  if (to_.with_tls && !uses_tls(session.get())) return fail(Cause::tls, kNoTls);
  if (!set_up(session.get())) return false;
  // From here on, only non-blocking calls are used. The option is set last, since with it the blocking calls
  // would block in read().
  mysql_options(session.get(), MYSQL_OPT_NONBLOCK, nullptr);
  result_.session = std::move(session);
  return true;
}

void Connector::set_options(MYSQL* session) const {
  const auto set = [&](mysql_option option, const std::string& value) {
    if (!value.empty()) mysql_options(session, option, value.c_str());
  };
  mysql_options(session, MARIADB_OPT_IO_WAIT, reinterpret_cast<const void*>(&Connector::on_wait));
  mysql_options(session, MYSQL_SET_CHARSET_NAME, "utf8mb4");
  const unsigned protocol = to_.host.empty() ? MYSQL_PROTOCOL_SOCKET : MYSQL_PROTOCOL_TCP;
  mysql_options(session, MYSQL_OPT_PROTOCOL, &protocol);
  if (!to_.with_tls) return;
  const my_bool yes = 1;
  const my_bool verify = to_.tls.verify ? 1 : 0;
  mysql_options(session, MYSQL_OPT_SSL_ENFORCE, &yes);
  mysql_options(session, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verify);
  set(MYSQL_OPT_SSL_CA, to_.tls.verify ? to_.tls.ca_file : std::string());
  set(MYSQL_OPT_SSL_CERT, to_.tls.certificate_file);
  set(MYSQL_OPT_SSL_KEY, to_.tls.key_file);
  set(MARIADB_OPT_TLS_VERSION, "TLSv1.2,TLSv1.3");
}

// Sends the statements that each new connection needs, and finds out the server's product and version.
bool Connector::set_up(MYSQL* session) {
  sql::Row row;
  if (!ask(session, check(), row) || row.size() != 4 || !row[0] || !row[1]) return fail(session);
  result_.is_pooled = *row[0] != std::to_string(mysql_thread_id(session));
  const Server server(*row[1]);
  result_.product = server.product;
  if (!server.is_supported())
    return fail(Cause::other,
                "the server is version " + *row[1] + ", but redlock needs MariaDB 10.5, MySQL 8.0 or later");
  if (!ask(session, mariadb::set_up(server, url_.session_locks), row)) return fail(session);
  if (url_.session_locks && !rule_out_cluster(session)) return false;
  if (row[3] == "1" && !rule_out_replica(session, row[2].has_value())) return false;
  if (!row[2]) return true;
  if (*row[2] != "InnoDB")
    return fail(Cause::other, "the table redlock_locks must use the InnoDB engine, not " + *row[2]);
  if (access_ == sql::Access::read_only) return true;
  if (ask(session, count_copies(), row) && (row == sql::Row{"0"} || ask(session, rename_copy(), row)))
    return true;
  // A user who may not write can still inspect locks.
  const Cause cause = cause_of(mysql_errno(session));
  return cause == Cause::read_only || cause == Cause::permission || fail(session);
}

bool Connector::rule_out_cluster(MYSQL* session) {
  Values variables;
  if (!ask(session, cluster_variables(), variables)) return fail(session);
  const std::string refusal = multi_primary_refusal(std::move(variables));
  return refusal.empty() || fail(Cause::other, refusal);
}

// This precedes every write, since a replica that has changed a row may stop replicating.
bool Connector::rule_out_replica(MYSQL* session, bool has_table) {
  // A user who cannot read the table is refused later, with the missing privileges.
  const auto is_denied = [session] { return cause_of(mysql_errno(session)) == Cause::permission; };
  sql::Row guard;
  Values status;
  if (has_table && !ask(session, guard_origin(), guard) && !is_denied()) return fail(session);
  if (!ask(session, replication_status(result_.product), status) && !is_denied()) return fail(session);
  const std::string refusal = replica_refusal(result_.product, std::move(status), guard);
  if (!guard.empty()) result_.replaceable_mark = guard.front();
  return refusal.empty() || fail(Cause::read_only, refusal);
}

// Leaves `row` as it is if the statement returns none.
bool Connector::ask(MYSQL* session, const std::string& statement, sql::Row& row) {
  std::vector<sql::Row> rows;
  if (!query(session, statement, rows)) return false;
  if (!rows.empty()) row = std::move(rows.front());
  return true;
}

bool Connector::ask(MYSQL* session, const std::string& statement, Values& values) {
  std::vector<sql::Row> rows;
  if (!query(session, statement, rows)) return false;
  for (const sql::Row& row : rows) values[row.at(0).value_or("")] = row.at(1).value_or("");
  return true;
}

bool Connector::fail(Cause cause, std::string text) {
  result_.failure = {cause, std::move(text)};
  return false;
}

bool Connector::fail(MYSQL* session) {
  // MySQL's caching_sha2_password reports the same error whether the server refuses to send its RSA key, or
  // the connection breaks first.
  if (mysql_errno(session) == CR_AUTH_PLUGIN_ERR && is_broken_)
    return fail(Cause::disconnected, "the connection was lost during authentication");
  const Cause cause = cause_of(mysql_errno(session));
  std::string text = mysql_error(session);
  if (cause == Cause::tls && !to_.with_tls) text += " Add ?ssl-mode=REQUIRED to the URL";
  if (cause == Cause::tls && to_.tls.verify && to_.tls.ca_file.empty() &&
      text.find("certificate") != std::string::npos)
    text += "; specify its CA with ?ssl-ca=FILE";
  return fail(cause, std::move(text));
}

}  // namespace redlock::mariadb
