#include "agent/server/connection.h"

#include <utility>

#include "agent/server/server.h"

namespace redlock::agent {

struct Connection::Writing {
  uv_write_t request{};
  std::string bytes;
  std::shared_ptr<Connection> connection;
};

Connection::Connection(Server& server, Shared& shared, bool is_local, bool says_unavailable)
    : server_(server),
      journal_(shared.journal),
      says_unavailable_(says_unavailable),
      session_(std::make_shared<Session>(shared, [this](Reply message) { push(std::move(message)); })) {
  if (is_local) {
    uv_pipe_init(server.loop_, &handle_.pipe, 0);
  } else {
    uv_tcp_init(server.loop_, &handle_.tcp);
  }
  stream()->data = this;
}

Connection::~Connection() {
  server_.buffered_ -= counted_;
}

void Connection::count() {
  const std::size_t bytes =
      parser_.held() + (session_ ? session_->held() : 0) + pending_ + unread_ + output_.size();
  server_.buffered_ += bytes - std::exchange(counted_, bytes);
}

void Connection::start() {
  session_->on_accepted(stream());
  if (stream()->type == UV_TCP) uv_tcp_nodelay(&handle_.tcp, 1);
  pause_or_go_on();
}

bool Connection::is_held_up() const {
  return !answers_.empty() && !answers_.front().reply &&
         answers_.front().began == Journal::Clock::time_point{};
}

bool Connection::is_full() const {
  if (server_.is_short() && pending_ + unread_ >= kSureBytes) return true;
  if (is_held_up()) return pending_ >= kMaxBytes || unread_ >= kMaxHeldUp;
  return answers_.size() >= kMaxUnanswered || pending_ >= kMaxBytes || unread_ >= kMaxUnread;
}

// Stops or resumes reading from the socket. A client that does not read its answers is paused, which bounds
// its memory.
void Connection::pause_or_go_on() {
  const bool wanted = !closed_ && !over_ && !yields_ && !is_full();
  if (wanted == reading_) return;
  reading_ = wanted;
  if (!wanted) {
    if (!closed_) uv_read_stop(stream());
    return;
  }
  uv_read_start(
      stream(),
      [](uv_handle_t* handle, std::size_t, uv_buf_t* buffer) {
        Server& server = static_cast<Connection*>(handle->data)->server_;
        *buffer =
            uv_buf_init(server.input_.data(),
                        static_cast<unsigned>(server.is_short() ? kSureBytes / 4 : server.input_.size()));
      },
      [](uv_stream_t* stream, ssize_t size, const uv_buf_t* buffer) {
        static_cast<Connection*>(stream->data)->on_read(buffer->base, size);
      });
}

void Connection::on_read(const char* bytes, ssize_t size) {
  if (size < 0) return close();
  if (size == 0) return;
  parser_.add({bytes, static_cast<std::size_t>(size)});
  execute_all();
}

void Connection::execute_all() {
  if (executing_ || closed_) return;
  executing_ = true;
  const auto self = shared_from_this();
  yields_ = false;
  for (std::size_t commands = 1; !closed_ && !over_ && !is_full(); ++commands) {
    if (yields_ = commands % kCommandsInATurn == 0 && server_.is_busy(); yields_) break;
    auto args = parser_.next();
    if (args && !*args) break;
    if (args) {
      execute(std::move(**args));
    } else {
      parser_.has_seen_http() ? refuse_http() : refuse(std::move(args.error()));
    }
  }
  count();
  if (!over_ && server_.is_short() && (is_full() ? 0 : parser_.held()) + session_->held() > kSureBytes)
    refuse("ERR the agent does not have enough buffer space for this request; try again later");
  executing_ = false;
  write_later();
  pause_or_go_on();
}

void Connection::execute(Arguments args) {
  const std::uint64_t number = first_ + answers_.size();
  const std::string name = upper(args.front().substr(0, 16));
  Pending& pending = answers_.emplace_back(Pending{cost_of(args) + (name == "EXEC" ? session_->held() : 0)});
  pending.protocol = session_->protocol();
  pending.is_quiet = name == "AUTH" || name == "HELLO" || name == "CLIENT" || name == "CONFIG" ||
                     name == "CLUSTER" || name == "SENTINEL";
  if (!OwnCommands::waits(args)) pending.began = Journal::Clock::now();
  pending_ += pending.cost;
  count();
  // The connection's memory stays counted until its last command has ended, even if the client goes before.
  session_->execute(std::move(args), [self = shared_from_this(), number](Reply reply, auto good_until) {
    self->answer(number, std::move(reply), good_until);
  });
  over_ = over_ || session_->is_over();
}

// Sends this error after the outstanding answers, and then closes the connection.
void Connection::refuse(std::string error) {
  journal_.on_turned_away(error, Journal::Clock::now());
  over_ = true;
  (void)std::exchange(parser_, {});  // an assignment would keep the buffer
  answers_.push_back({.is_quiet = true});
  answer(first_ + answers_.size() - 1, Reply::error(std::move(error)), {});
}

// As Redis does, closes the connection at once and without a reply.
void Connection::refuse_http() {
  journal_.on_turned_away(
      "it sent an HTTP request, but this address speaks the Redis protocol. Point health checks at --health "
      "and Prometheus at --metrics; any other request may be a cross-protocol attack",
      Journal::Clock::now());
  close();
}

void Connection::answer(std::uint64_t number, Reply reply, std::optional<core::Instant> good_until) {
  if (closed_) return;
  Pending& pending = answers_[static_cast<std::size_t>(number - first_)];
  if (!executing_ && pending.began != Journal::Clock::time_point{})
    journal_.statistics().add_latency(
        std::chrono::floor<core::Micros>(Journal::Clock::now() - pending.began));
  if (server_.is_short() && unread_ + size_of(reply) > kSureBytes && size_of(reply) > kSureBytes / 16)
    reply = Reply::error("ERR the agent does not have enough buffer space for this reply");
  pending_ -= pending.cost;
  unread_ += pending.cost = size_of(reply);
  if (reply.is_push()) ++pushes_;
  pending.reply = std::move(reply);
  pending.good_until = good_until;
  // HELLO changes the protocol of its own reply, but not that of earlier commands.
  if (&pending == &answers_.back()) pending.protocol = session_->protocol();
  count();
  write_later();
}

// A message passes commands that still wait, so that a client hears of a lost lock in time. It never passes
// the answer to a subscription, or an earlier message.
void Connection::push(Reply message) {
  if (closed_) return;
  // As Redis does with a subscriber that reads nothing.
  if (unread_ + output_.size() >= (server_.is_short() ? kSureBytes : 8 * kMaxUnread)) return close();
  if (pushes_ == 0) {
    append(output_, message, session_->protocol());
    count();
    return write_later();
  }
  answers_.emplace_back();
  answer(first_ + answers_.size() - 1, std::move(message), {});
}

void Connection::write_later() {
  if (!std::exchange(will_write_, true)) server_.write_later(shared_from_this());
}

void Connection::write() {
  will_write_ = false;
  if (closed_) return;
  for (; !answers_.empty() && answers_.front().reply; answers_.pop_front(), ++first_) {
    Pending& pending = answers_.front();
    if (pending.good_until && core::passed(*pending.good_until, server_.now()))
      pending.reply = Reply::error("NOQUORUM the lock expired before this reply could be sent");
    if (pending.reply->is_push()) --pushes_;
    if (!pending.reply->is_push())
      journal_.on_answer(*pending.reply, pending.is_quiet, Journal::Clock::now());
    if (says_unavailable_ && (pending.reply->is_error(keeper::WireError::generic) ||
                              pending.reply->is_error(keeper::WireError::no_quorum)))
      pending.reply->text.insert(0, "UNAVAILABLE ");
    append(output_, *pending.reply, pending.protocol);
    unread_ -= pending.cost;
  }
  if (!output_.empty() && !send()) return close();
  count();
  if (over_ && answers_.empty() && unread_ == 0) return close();
  if (!reading_ && !over_ && !executing_ && !is_full()) execute_all();
  session_->set_full(!reading_ && !over_ && !yields_ && is_held_up());
}

// Most answers fit into the socket's buffer. The others wait for the client to read.
bool Connection::send() {
  std::string bytes = std::exchange(output_, {});
  const auto buffer_of = [](std::string& text) {
    return uv_buf_init(text.data(), static_cast<unsigned>(text.size()));
  };
  uv_buf_t buffer = buffer_of(bytes);
  const int sent = uv_try_write(stream(), &buffer, 1);
  if (sent < 0 && sent != UV_EAGAIN) return false;
  if (sent > 0) bytes.erase(0, static_cast<std::size_t>(sent));
  if (bytes.empty()) return true;
  auto writing = std::make_unique<Writing>();
  writing->bytes = std::move(bytes);
  writing->connection = shared_from_this();
  buffer = buffer_of(writing->bytes);
  writing->request.data = writing.get();
  const int status = uv_write(&writing->request, stream(), &buffer, 1, [](uv_write_t* request, int failed) {
    const std::unique_ptr<Writing> done(static_cast<Writing*>(request->data));
    Connection& connection = *done->connection;
    connection.unread_ -= done->bytes.size();
    if (failed != 0) return connection.close();
    if (connection.over_ && connection.answers_.empty() && connection.unread_ == 0) return connection.close();
    connection.execute_all();
  });
  if (status != 0) return false;
  unread_ += writing->bytes.size();
  writing.release();  // NOLINT(bugprone-unused-return-value): the callback deletes it
  return true;
}

void Connection::close() {
  if (std::exchange(closed_, true)) return;
  uv_close(reinterpret_cast<uv_handle_t*>(stream()), [](uv_handle_t* handle) {
    auto& connection = *static_cast<Connection*>(handle->data);
    connection.session_.reset();
    (void)std::exchange(connection.parser_, {});
    connection.count();
    connection.server_.forget(connection);
  });
}

}  // namespace redlock::agent
