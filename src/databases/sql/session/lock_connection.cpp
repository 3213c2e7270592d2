#include "databases/sql/session/lock_connection.h"

#include <utility>

namespace redlock::sql {

LockConnection::~LockConnection() {
  if (connection_) connections_.close(std::move(connection_));
}

std::optional<std::string> LockConnection::open() {
  Connection::Events events;
  events.ready = [this] { begin(); };
  events.ended = [this](Cause cause, const std::string& text) { end(cause, text); };
  auto opened = connections_.open(std::move(events));
  if (!opened) return opened.error();
  connection_ = std::move(*opened);
  return std::nullopt;
}

void LockConnection::begin() {
  up_ = true;
  for (Call& call : std::exchange(waiting_, {})) send(std::move(call));
}

void LockConnection::execute(const Statement& statement, Parameters parameters, Done done) {
  Call call{&statement, std::move(parameters), std::move(done)};
  up_ ? send(std::move(call)) : waiting_.push_back(std::move(call));
}

void LockConnection::send(Call call) {
  connection_->execute(*call.statement, std::move(call.parameters),
                       [this, done = std::move(call.done)](const Outcome& outcome) {
                         const bool ended =
                             outcome.end == Outcome::End::unknown || outcome.cause == Cause::not_connected;
                         ended ? end(Cause::disconnected, outcome.text) : done(outcome);
                       });
}

void LockConnection::limit_silence(core::Millis time, Done done) {
  silence_ = time;
  execute(dialect_.limit, {time.count()}, std::move(done));
}

// Calls a copy of ended_, since the callback may destroy this object.
void LockConnection::end(Cause cause, const std::string& text) const {
  const Ended ended = ended_;
  if (ended) ended(cause, text);
}

}  // namespace redlock::sql
