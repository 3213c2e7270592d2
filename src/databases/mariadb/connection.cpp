#include "databases/mariadb/connection.h"

#include <sys/socket.h>

#include <deque>
#include <string>
#include <unordered_map>
#include <utility>

#include "databases/mariadb/connector.h"
#include "databases/mariadb/errors.h"
#include "databases/mariadb/prepared.h"
#include "databases/mariadb/session.h"

namespace redlock::mariadb {
namespace {

// How often a connection with session locks sends something, in ms. The server ends it after ten seconds of
// silence (dialect.cpp), so that the locks of a machine that has failed become free.
constexpr std::uint64_t kPing = 3000;

class MariadbConnection final : public sql::Connection {
 public:
  MariadbConnection(uv_loop_t* loop, const NodeUrl& url, const TlsOptions& tls, Events events,
                    sql::Access access);
  ~MariadbConnection() override { cut(); }

  void execute(const sql::Statement& statement, sql::Parameters parameters, Done done) override;
  bool listen(std::string_view /*channel*/, Done /*done*/) override { return false; }
  void close(std::function<void()> closed) override;
  [[nodiscard]] bool is_pooled() const override { return is_pooled_; }
  [[nodiscard]] bool may_replace(std::string_view mark) const override { return replaceable_mark_ == mark; }

 private:
  struct Call {
    const sql::Statement* statement = nullptr;
    sql::Parameters parameters;
    Done done;
  };

  template <class Handle>
  void own(Handle& handle);
  void on_connected(Connected connected);
  void on_socket(int status, int events);
  void proceed();
  void start_next();
  void go_on(int waits_for);
  void finish();
  void watch(int events);
  void end(const Failure& failure);
  void close_poll();
  void cut();
  void drop();
  static void on_closed(uv_handle_t* handle) { static_cast<MariadbConnection*>(handle->data)->drop(); }

  uv_loop_t* loop_;
  Events events_;
  bool has_session_locks_;
  std::unique_ptr<Connector> connector_;
  Session session_;
  Product product_ = Product::mariadb;
  sql::Cell replaceable_mark_;
  bool is_pooled_ = false;
  bool with_tls_ = false;

  std::deque<Call> calls_;
  Call call_;                    // the one that the library executes
  Prepared* running_ = nullptr;  // its statement; null if there is none
  int waits_for_ = 0;            // MYSQL_WAIT_...
  std::unordered_map<const sql::Statement*, std::unique_ptr<Prepared>> prepared_;

  uv_poll_t socket_{};
  int watched_ = 0;       // UV_READABLE, UV_WRITABLE
  uv_check_t soon_{};     // starts queued statements after the events of this loop iteration
  uv_idle_t no_sleep_{};  // active together with `soon_`, so that the loop's poll does not block
  uv_timer_t ping_{};
  int live_ = 0;  // handles that are not closed, and the connector
  bool is_closing_ = false;
  std::function<void()> closed_;
};

MariadbConnection::MariadbConnection(uv_loop_t* loop, const NodeUrl& url, const TlsOptions& tls,
                                     Events events, sql::Access access)
    : loop_(loop), events_(std::move(events)), has_session_locks_(url.session_locks) {
  uv_check_init(loop, &soon_);
  own(soon_);
  uv_idle_init(loop, &no_sleep_);
  own(no_sleep_);
  uv_timer_init(loop, &ping_);
  own(ping_);
  connector_ = std::make_unique<Connector>(url, tls, access);
  ++live_;
  connector_->start(loop, [this](Connected connected) { on_connected(std::move(connected)); });
}

template <class Handle>
void MariadbConnection::own(Handle& handle) {
  handle.data = this;
  ++live_;
}

void MariadbConnection::on_connected(Connected connected) {
  connector_.reset();
  session_ = std::move(connected.session);
  if (is_closing_) {
    cut();
    return drop();
  }
  --live_;
  if (session_ == nullptr) return end(connected.failure);
  is_pooled_ = connected.is_pooled;
  product_ = connected.product;
  replaceable_mark_ = std::move(connected.replaceable_mark);
  with_tls_ = uses_tls(session_.get());
  if (const int status = uv_poll_init(loop_, &socket_, mysql_get_socket(session_.get())); status != 0)
    return end({Cause::not_connected, uv_strerror(status)});
  own(socket_);
  watch(UV_READABLE);
  if (has_session_locks_)
    uv_timer_start(
        &ping_,
        [](uv_timer_t* timer) {
          static const auto& ping = *new sql::Statement{"SELECT 1"};
          auto& self = *static_cast<MariadbConnection*>(timer->data);
          if (self.running_ == nullptr) self.execute(ping, {}, [](const sql::Outcome&) {});
        },
        kPing, kPing);
  if (events_.ready) events_.ready();
}

// Nothing is sent from inside this call, since the library may report an error at once.
void MariadbConnection::execute(const sql::Statement& statement, sql::Parameters parameters, Done done) {
  calls_.push_back({&statement, std::move(parameters), std::move(done)});
  if (running_ != nullptr) return;
  uv_check_start(&soon_, [](uv_check_t* check) { static_cast<MariadbConnection*>(check->data)->proceed(); });
  uv_idle_start(&no_sleep_, [](uv_idle_t*) {});
}

void MariadbConnection::proceed() {
  uv_check_stop(&soon_);
  uv_idle_stop(&no_sleep_);
  while (!is_closing_ && session_ != nullptr && running_ == nullptr && !calls_.empty()) start_next();
}

void MariadbConnection::start_next() {
  call_ = std::move(calls_.front());
  calls_.pop_front();
  auto& prepared = prepared_[call_.statement];
  if (prepared == nullptr) prepared = std::make_unique<Prepared>(session_.get(), *call_.statement, product_);
  if (prepared->is_empty()) return std::exchange(call_.done, nullptr)({sql::Outcome::End::done});
  running_ = prepared.get();
  const NoSigpipe quiet(with_tls_);
  go_on(running_->start(call_.parameters));
}

void MariadbConnection::go_on(int waits_for) {
  waits_for_ = waits_for;
  if (waits_for == 0) return finish();
  watch(((waits_for & MYSQL_WAIT_READ) != 0 ? UV_READABLE : 0) |
        ((waits_for & MYSQL_WAIT_WRITE) != 0 ? UV_WRITABLE : 0));
}

void MariadbConnection::on_socket(int status, int events) {
  if (running_ == nullptr) return end({Cause::disconnected, "the server closed the connection"});
  int ready = ((events & UV_READABLE) != 0 ? MYSQL_WAIT_READ : 0) |
              ((events & UV_WRITABLE) != 0 ? MYSQL_WAIT_WRITE : 0);
  if (status != 0) ready = waits_for_;  // the library then finds the error itself
  {
    const NoSigpipe quiet(with_tls_);
    go_on(running_->go_on(ready));
  }
  proceed();
}

void MariadbConnection::finish() {
  Prepared& prepared = *std::exchange(running_, nullptr);
  watch(UV_READABLE);
  const unsigned error = prepared.error();
  if (ends_connection(error)) {
    const Failure failure{cause_of(error), prepared.error_text()};
    if (prepared.was_sent()) {
      std::exchange(call_.done, nullptr)({sql::Outcome::End::unknown, failure.cause, failure.text});
    } else {
      calls_.push_front(std::move(call_));
    }
    return end(failure);
  }
  const Done done = std::exchange(call_.done, nullptr);
  done(error == 0 ? prepared.outcome() : refusal(error, prepared.error_text()));
}

void MariadbConnection::watch(int events) {
  if (events == watched_ || is_closing_) return;
  watched_ = events;
  uv_poll_start(&socket_, events, [](uv_poll_t* socket, int status, int ready) {
    static_cast<MariadbConnection*>(socket->data)->on_socket(status, ready);
  });
}

// The calls that are left were not sent. Their callbacks may add others, or close the connection.
void MariadbConnection::end(const Failure& failure) {
  if (is_closing_) return;
  close_poll();
  uv_timer_stop(&ping_);
  cut();
  while (!is_closing_ && !calls_.empty()) {
    const Call call = std::move(calls_.front());
    calls_.pop_front();
    call.done({sql::Outcome::End::refused, Cause::not_connected, failure.text});
  }
  uv_check_stop(&soon_);
  uv_idle_stop(&no_sleep_);
  if (!is_closing_ && events_.ended) events_.ended(failure.cause, failure.text);
}

// libuv must forget the socket before it is closed. Otherwise a later connection could get the same
// descriptor, and lose its events when this one is closed.
void MariadbConnection::close_poll() {
  auto* handle = reinterpret_cast<uv_handle_t*>(&socket_);
  if (handle->data != nullptr && uv_is_closing(handle) == 0) uv_close(handle, on_closed);
}

// The client library sends a QUIT command when it frees the session. If a statement is running, that write
// could block, so the socket is shut down first.
void MariadbConnection::cut() {
  if (session_ != nullptr && running_ != nullptr) shutdown(mysql_get_socket(session_.get()), SHUT_RDWR);
  running_ = nullptr;
  session_.reset();
  prepared_.clear();
}

void MariadbConnection::close(std::function<void()> closed) {
  closed_ = std::move(closed);
  is_closing_ = true;
  calls_.clear();
  if (connector_ != nullptr) connector_->cancel();
  close_poll();
  uv_close(reinterpret_cast<uv_handle_t*>(&soon_), on_closed);
  uv_close(reinterpret_cast<uv_handle_t*>(&no_sleep_), on_closed);
  uv_close(reinterpret_cast<uv_handle_t*>(&ping_), on_closed);
}

void MariadbConnection::drop() {
  if (--live_ != 0) return;
  cut();
  const auto closed = std::move(closed_);
  if (closed) closed();
}

}  // namespace

std::unique_ptr<sql::Connection> connect(uv_loop_t* loop, const NodeUrl& url, const TlsOptions& tls,
                                         sql::Connection::Events events, sql::Access access) {
  return std::make_unique<MariadbConnection>(loop, url, tls, std::move(events), access);
}

}  // namespace redlock::mariadb
