#include "databases/postgresql/connector.h"

#include <utility>

#include "lock/os/system.h"

namespace redlock::postgresql {
namespace {

// How long an address may take to accept the connection if there are others to try. The caller limits the
// whole attempt, by default to a second.
constexpr std::uint64_t kAddressMs = 300;

// Does what libpq's tcp_user_timeout would do, on the systems that have it.
void limit_retransmissions([[maybe_unused]] const PGconn* connection) {
#ifdef TCP_USER_TIMEOUT
  os::set_option(PQsocket(connection), IPPROTO_TCP, TCP_USER_TIMEOUT, 10000);
#endif
}

}  // namespace

Connector::Connector(uv_loop_t* loop, Handles& handles, Socket& socket, Parameters parameters, Done done)
    : loop_(loop),
      handles_(handles),
      socket_(socket),
      parameters_(std::move(parameters)),
      done_(std::move(done)),
      timer_(loop, handles, [this] { addresses_.empty() ? begin() : abandon(); }) {
  timer_.start(0);  // the caller expects no callback before this returns
}

void Connector::begin() {
  if (parameters_.is_directory) return looked_up({{""}, {}});
  handles_.opened();
  lookup_ = os::look_up(
      loop_, parameters_.host, [this](os::Found found) { looked_up(std::move(found)); },
      [&handles = handles_] { handles.closed(); });
}

void Connector::looked_up(os::Found found) {
  lookup_.reset();
  addresses_ = std::move(found.addresses);
  failure_ = {Cause::not_connected, std::move(found.error)};
  try_next();
}

void Connector::try_next() {
  while (next_ < addresses_.size()) {
    const std::string& address = addresses_[next_++];
    std::vector<const char*> names;
    std::vector<const char*> values;
    const auto add = [&](const char* name, const std::string& value) {
      if (value.empty()) return;
      names.push_back(name);
      values.push_back(value.c_str());
    };
    add("host", parameters_.certified_name);
    add("hostaddr", address);
    for (const auto& [name, value] : parameters_.others) add(name.c_str(), value);
    names.push_back(nullptr);
    values.push_back(nullptr);
    connection_ = PQconnectStartParams(names.data(), values.data(), 0);
    if (connection_ == nullptr) {
      failure_ = {Cause::other, "out of memory"};
      return finish(nullptr);
    }
    PQsetErrorVerbosity(connection_, PQERRORS_VERBOSE);
    PQsetNoticeReceiver(
        connection_, [](void*, const PGresult*) {}, nullptr);  // libpq would print to stderr
    if (PQstatus(connection_) != CONNECTION_BAD && socket_.watch(PQsocket(connection_), UV_WRITABLE)) {
      if (next_ < addresses_.size()) timer_.start(kAddressMs);
      return;
    }
    failure_ = failure_of(connection_);
    PQfinish(std::exchange(connection_, nullptr));
  }
  finish(nullptr);
}

void Connector::advance() {
  if (connection_ == nullptr) return;
  const bool reached = PQstatus(connection_) != CONNECTION_STARTED;
  socket_.pause();
  const auto next = PQconnectPoll(connection_);
  if (PQstatus(connection_) != CONNECTION_STARTED) timer_.stop();
  if (next == PGRES_POLLING_OK) {
    if (parameters_.limits_retransmissions) limit_retransmissions(connection_);
    return finish(std::exchange(connection_, nullptr));
  }
  if (next != PGRES_POLLING_FAILED &&
      socket_.watch(PQsocket(connection_), next == PGRES_POLLING_READING ? UV_READABLE : UV_WRITABLE))
    return;
  failure_ = failure_of(connection_);
  PQfinish(std::exchange(connection_, nullptr));
  // A server that refuses us would do so at its other addresses as well.
  reached ? finish(nullptr) : try_next();
}

// Gives up on an address that has not answered in time, and tries the next one.
void Connector::abandon() {
  if (connection_ == nullptr) return;
  socket_.pause();
  PQfinish(std::exchange(connection_, nullptr));
  try_next();
}

void Connector::finish(PGconn* connection) {
  timer_.stop();
  const auto done = std::exchange(done_, nullptr);
  done(connection, std::move(failure_));
}

void Connector::close() {
  timer_.close();
  if (connection_ != nullptr) PQfinish(std::exchange(connection_, nullptr));
  lookup_.reset();
}

}  // namespace redlock::postgresql
