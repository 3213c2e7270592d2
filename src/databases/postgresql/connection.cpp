// Statements are sent at once, without waiting for the results of earlier ones (libpq's pipeline mode). Each
// is followed by a sync message, which makes it a transaction of its own. The server answers the sync when
// the transaction is committed. The statement's result arrives before that, so it does not prove the commit.
//
// A pooler, such as pgbouncer, may run each transaction in another session. So prepared statements, settings
// of the session and LISTEN do not work there. The process id reveals a pooler: the one that it reports while
// connecting is invented, and differs from pg_backend_pid().
#include "databases/postgresql/connection.h"

#include <libpq-fe.h>

#include <deque>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "databases/postgresql/call.h"
#include "databases/postgresql/connector.h"
#include "databases/postgresql/dialect.h"
#include "databases/postgresql/errors.h"
#include "databases/postgresql/handles.h"
#include "databases/postgresql/parameters.h"
#include "databases/postgresql/pooled_tables.h"

namespace redlock::postgresql {
namespace {

using End = sql::Outcome::End;

// PostgreSQL cuts longer names of channels.
constexpr std::size_t kMaxChannel = 63;

class PgConnection final : public sql::Connection {
 public:
  PgConnection(uv_loop_t* loop, const NodeUrl& url, const TlsOptions& tls, Events events)
      : events_(std::move(events)),
        session_locks_(url.session_locks),
        search_path_(search_path_of(url)),
        socket_(loop, handles_, [this] { db_ == nullptr ? connector_.advance() : receive(); }),
        broken_(loop, handles_, [this] { end(failure_of(db_)); }),
        connector_(loop, handles_, socket_, parameters_of(url, tls),
                   [this](PGconn* made, const Failure& failure) { connected(made, failure); }) {}

  void execute(const sql::Statement& statement, sql::Parameters parameters, Done done) override {
    start({.statement = &statement, .parameters = std::move(parameters), .done = std::move(done)});
  }

  bool listen(std::string_view channel, Done done) override {
    if (pooled_ || db_ == nullptr || channel.empty() || channel.size() > kMaxChannel) return false;
    char* const quoted = PQescapeIdentifier(db_, channel.data(), channel.size());
    if (quoted == nullptr) return false;  // not UTF-8
    Call call{.text = std::string("LISTEN ") + quoted, .done = std::move(done)};
    PQfreemem(quoted);
    start(std::move(call));
    return true;
  }

  void close(std::function<void()> closed) override {
    closing_ = true;
    handles_.when_none(std::move(closed));
    disconnect();
    socket_.close();
    broken_.close();
    connector_.close();
  }

  [[nodiscard]] bool is_pooled() const override { return pooled_; }

 private:
  void connected(PGconn* made, const Failure& failure) {
    if (made == nullptr) return end(failure);
    db_ = made;
    PQsetErrorVerbosity(db_, PQERRORS_VERBOSE);
    PQsetNoticeReceiver(
        db_, [](void* self, const PGresult* notice) { static_cast<PgConnection*>(self)->noticed(notice); },
        this);
    if (PQsetnonblocking(db_, 1) != 0 || PQenterPipelineMode(db_) != 1) return end(failure_of(db_));
    set_up_session();
  }

  void set_up_session() {
    Call call;
    call.text = set_up(identity_).text;
    call.parameters = {std::int64_t{PQbackendPID(db_)}, search_path_, std::int64_t{session_locks_ ? 1 : 0},
                       std::string(checks_client_ ? "2000" : "0")};
    call.done = [this](const sql::Outcome& outcome) {
      if (outcome.end == End::unknown) return;  // end() reports it
      // On Windows, and in version 14 on anything but Linux, only 0 is valid. The error names the setting in
      // every language. This is no reason to give up the better identity.
      if (outcome.text.find("client_connection_check_interval") != std::string::npos &&
          std::exchange(checks_client_, false))
        return set_up_session();
      // The server may refuse the functions for WAL and control data as forbidden, missing or unsupported. It
      // is then identified by its start time.
      const bool is_refused = outcome.cause == Cause::permission || outcome.cause == Cause::other;
      if (is_refused && std::exchange(identity_, Identity::by_start) == Identity::by_wal)
        return set_up_session();
      if (outcome.end != End::done) return end({outcome.cause, outcome.text});
      pooled_ = outcome.rows.at(0).at(0) == "0";
      events_.ready();
    };
    start(std::move(call));
  }

  // Behind a pooler, only one statement is sent at a time, since not every pooler can handle more.
  void start(Call call) {
    if (db_ == nullptr || (pooled_ && !sent_.empty())) {
      waiting_.push_back(std::move(call));
    } else {
      send_now(std::move(call));
    }
  }

  void send_now(Call call) {
    bool fine = true;
    if (pooled_) {
      fine = send_pooled_set_up(call);
    } else if (call.statement != nullptr) {
      unsigned& number = prepared_[call.statement];
      call.preparing = number == 0;
      if (call.preparing) number = ++last_prepared_;
      call.prepared = number;
      if (call.preparing) fine = send_prepare(db_, call);
    }
    fine = fine && send(db_, call);
    if (call.statement == &session_dialect().wait)
      for (const sql::Statement& step : wait_steps()) fine = fine && send(db_, Call{.statement = &step});
    fine = fine && PQpipelineSync(db_) == 1;
    call.parameters.clear();
    sent_.push_back(std::move(call));
    if (!fine || !watch()) broken_.start(0);  // the caller expects no callback before this returns
  }

  bool send_pooled_set_up(Call& call) {
    const auto with_path = [this](const sql::Statement& statement) {
      return send(db_, Call{.statement = &statement, .parameters = {search_path_}});
    };
    if (defaults_confirmed_) return with_path(set_up_transaction(identity_));
    call.until_choice = 4;
    const auto& [set_path, remember] = examine_session();
    return with_path(set_path) && send(db_, Call{.statement = &remember}) &&
           with_path(set_up_transaction(identity_)) && with_path(choose_tables());
  }

  void take_result(Call& call, PGresult* result) {
    call.take(result);
    if (call.failed || call.until_choice == 0 || --call.until_choice > 0) return;
    TableChoice choice = read_choice(call.outcome.rows.at(0));
    defaults_confirmed_ = choice.defaults_confirmed;
    call.failed = !choice.refusal.empty();
    if (call.failed) call.outcome = {End::refused, Cause::other, std::move(choice.refusal)};
  }

  bool watch() {
    const int left = PQflush(db_);
    return left >= 0 && socket_.watch(PQsocket(db_), left == 0 ? UV_READABLE : UV_READABLE | UV_WRITABLE);
  }

  void receive() {
    bool alive = PQconsumeInput(db_) == 1;
    take_results();
    if (db_ != nullptr) take_notifications();
    if (db_ == nullptr) return;  // closed by a callback
    alive = alive && PQstatus(db_) == CONNECTION_OK && watch();
    if (!alive) end(failure_of(db_));
  }

  // PQgetResult() returns null between the results of two statements. A second null means that nothing is
  // left. Read on until then: otherwise libpq would hold back notifications that follow certain other
  // messages.
  void take_results() {
    for (int nulls = 0; nulls < 2 && db_ != nullptr && PQisBusy(db_) == 0;) {
      PGresult* const result = PQgetResult(db_);
      if (result == nullptr) {
        ++nulls;
        continue;
      }
      nulls = 0;
      if (PQresultStatus(result) == PGRES_PIPELINE_SYNC) {
        PQclear(result);
        finish_first();
        continue;
      }
      if (!sent_.empty()) take_result(sent_.front(), result);
      PQclear(result);
    }
  }

  void finish_first() {
    if (sent_.empty()) return;
    Call call = std::move(sent_.front());
    sent_.pop_front();
    call.commit();
    // The server may not have this prepared statement, or may not be able to use it any more.
    if (call.failed && (call.preparing || call.outcome.end == End::conflict)) {
      const auto found = prepared_.find(call.statement);
      if (found != prepared_.end() && found->second == call.prepared) prepared_.erase(found);
    }
    if (!waiting_.empty() && sent_.empty()) {
      Call next = std::move(waiting_.front());
      waiting_.pop_front();
      send_now(std::move(next));
    }
    call.done(std::move(call.outcome));
  }

  void take_notifications() {
    while (PGnotify* const found = db_ == nullptr ? nullptr : PQnotifies(db_)) {
      const std::string channel = found->relname;
      const std::string payload = found->extra;
      PQfreemem(found);
      if (events_.notified) events_.notified(channel, payload);
    }
  }

  void noticed(const PGresult* notice) {
    // The text of the warning depends on the server's language, the name of the function does not.
    const char* const function = PQresultErrorField(notice, PG_DIAG_SOURCE_FUNCTION);
    if (function != nullptr && std::string_view(function) == "SyncRepWaitForLSN" && !sent_.empty())
      sent_.front().unsure = true;
    const char* const severity = PQresultErrorField(notice, PG_DIAG_SEVERITY_NONLOCALIZED);
    if (severity == nullptr || std::string_view(severity) != "FATAL") return;
    sql::Outcome last;
    refuse(notice, last);
    fatal_ = last.text;
  }

  void disconnect() {
    socket_.pause();
    if (db_ != nullptr) PQfinish(std::exchange(db_, nullptr));
  }

  void end(Failure failure) {
    if (ended_) return;
    ended_ = true;
    if (!fatal_.empty()) failure.text = fatal_;
    disconnect();
    while (!closing_ && !sent_.empty()) {
      const Call call = std::move(sent_.front());
      sent_.pop_front();
      call.done({End::unknown, Cause::disconnected, failure.text});
    }
    while (!closing_ && !waiting_.empty()) {
      const Call call = std::move(waiting_.front());
      waiting_.pop_front();
      call.done({End::refused, Cause::not_connected, failure.text});
    }
    if (!closing_) events_.ended(failure.cause, failure.text);
  }

  Events events_;
  bool session_locks_;
  std::string search_path_;
  Identity identity_ = Identity::by_wal;
  bool checks_client_ = true;  // during a statement, the server checks that we are still connected
  Handles handles_;
  PGconn* db_ = nullptr;  // null before the connection is made, and after it has ended
  Socket socket_;
  Timer broken_;  // defers an error that a call found, so that the loop reports it
  std::deque<Call> sent_;
  std::deque<Call> waiting_;
  std::unordered_map<const sql::Statement*, unsigned> prepared_;
  unsigned last_prepared_ = 0;
  std::string fatal_;  // why the server ends the connection
  bool pooled_ = false;
  bool defaults_confirmed_ = false;  // see TableChoice
  bool closing_ = false;
  bool ended_ = false;
  Connector connector_;
};

}  // namespace

std::unique_ptr<sql::Connection> connect(uv_loop_t* loop, const NodeUrl& url, const TlsOptions& tls,
                                         sql::Connection::Events events, sql::Access /*access*/) {
  return std::make_unique<PgConnection>(loop, url, tls, std::move(events));
}

}  // namespace redlock::postgresql
