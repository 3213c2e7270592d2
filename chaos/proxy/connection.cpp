#include "proxy/connection.h"

#include <algorithm>
#include <utility>

namespace redlock::chaos {
namespace {

// In bytes. If more are queued in one direction, the proxy stops reading. So the sender must wait, as with a
// full TCP window.
constexpr std::size_t kMaxQueued = 4 << 20;

std::int64_t now_us() {
  return static_cast<std::int64_t>(uv_hrtime() / 1000);
}

uv_handle_t* handle(uv_tcp_t& tcp) {
  return reinterpret_cast<uv_handle_t*>(&tcp);
}
uv_handle_t* handle(uv_timer_t& timer) {
  return reinterpret_cast<uv_handle_t*>(&timer);
}

// libuv reads from one connection at a time, so all connections share one buffer.
void lend_buffer(uv_handle_t* /*unused*/, std::size_t /*unused*/, uv_buf_t* out) {
  static std::array<char, 65536> buffer;
  *out = uv_buf_init(buffer.data(), buffer.size());
}

}  // namespace

struct Connection::Write {
  uv_write_t request{};
  Pipe* pipe;
  std::string bytes;
};

Connection::Connection(uv_loop_t* loop, ConnectionHost& host) : host_(host) {
  uv_tcp_init(loop, &client_);
  uv_tcp_init(loop, &server_);
  client_.data = server_.data = connect_.data = this;
  for (const Direction direction : kDirections) {
    Pipe& p = pipe(direction);
    p.connection = this;
    p.direction = direction;
    uv_timer_init(loop, &p.timer);
    p.timer.data = &p;
    draw_truncation(p);
  }
}

Connection* Connection::accept(uv_stream_t* listener, ConnectionHost& host, const sockaddr_in& server) {
  auto* const connection = new Connection(listener->loop, host);
  uv_tcp_nodelay(&connection->client_, 1);
  uv_tcp_nodelay(&connection->server_, 1);
  const auto connected = [](uv_connect_t* request, int status) {
    static_cast<Connection*>(request->data)->connected(status);
  };
  if (uv_accept(listener, stream(connection->client_)) != 0 ||
      uv_tcp_connect(&connection->connect_, &connection->server_, reinterpret_cast<const sockaddr*>(&server),
                     connected) != 0) {
    connection->close();
    return nullptr;
  }
  ++host.counters().accepted;
  connection->read_on(connection->pipe(Direction::up));
  return connection;
}

void Connection::connected(int status) {
  if (closing_) return;
  if (status != 0) {
    ++host_.counters().unreachable;
    return reset();
  }
  server_up_ = true;
  read_on(pipe(Direction::down));
  pump(pipe(Direction::up));
}

void Connection::read_on(Pipe& pipe) {
  if (pipe.reading || pipe.source_ended) return;
  source(pipe).data = &pipe;
  pipe.reading =
      uv_read_start(stream(source(pipe)), lend_buffer,
                    [](uv_stream_t* from, ssize_t size, const uv_buf_t* buffer) {
                      auto& pipe = *static_cast<Pipe*>(from->data);
                      if (size > 0)
                        return pipe.connection->took(pipe, buffer->base, static_cast<std::size_t>(size));
                      if (size == 0) return;
                      if (size != UV_EOF) return pipe.connection->close();
                      pipe.source_ended = true;
                      pipe.connection->end_if_drained(pipe);
                    }) == 0;
}

void Connection::took(Pipe& pipe, const char* bytes, std::size_t size) {
  Counters& counters = host_.counters();
  const std::size_t at = index(pipe.direction);
  const Passage passage = host_.conditions(pipe.direction).passage;
  if (half_open_ || passage == Passage::dropped) {
    counters.dropped[at] += size;
    gap_ = true;
    return;
  }
  // Earlier bytes were dropped, so send nothing more. The receiver would take later bytes for the missing
  // ones.
  if (gap_) return;
  if (passage == Passage::held) counters.held[at] += size;
  pipe.queue.push_back({due_of(pipe, size), std::string(bytes, size)});
  pipe.queued += size;
  if (pipe.queued > kMaxQueued) {
    uv_read_stop(stream(source(pipe)));
    pipe.reading = false;
  }
  pump(pipe);
}

// Returns when to deliver these bytes. That is never before the bytes ahead of them, so a stall delays
// everything after it.
std::int64_t Connection::due_of(Pipe& pipe, std::size_t size) {
  const Conditions& conditions = host_.conditions(pipe.direction);
  const std::int64_t now = now_us();
  std::int64_t due = now + conditions.delay_us;
  if (conditions.jitter_us > 0)
    due += std::uniform_int_distribution<std::int64_t>(0, conditions.jitter_us)(host_.random());
  if (conditions.loss_percent > 0 &&
      std::uniform_int_distribution<int>(0, 99)(host_.random()) < conditions.loss_percent) {
    due += conditions.stall_us;
    host_.counters().stalled[index(pipe.direction)] += size;
  }
  due = std::max(due, pipe.last_due_us);
  if (conditions.bytes_per_s > 0) {
    const auto takes = static_cast<std::int64_t>(size) * 1000000 / conditions.bytes_per_s;
    due = std::max(due, std::max(now, pipe.last_due_us) + takes);
  }
  if (due > now) host_.counters().delayed[index(pipe.direction)] += size;
  pipe.last_due_us = due;
  return due;
}

void Connection::pump(Pipe& pipe) {
  if (closing_ || half_open_ || (pipe.direction == Direction::up && !server_up_)) return;
  if (host_.conditions(pipe.direction).passage != Passage::open) return;
  while (!pipe.queue.empty()) {
    const std::int64_t wait_us = pipe.queue.front().due_us - now_us();
    if (wait_us > 0) {
      // libuv's timers count whole milliseconds, so this one may fire a moment too early. Then this function
      // starts it again.
      uv_update_time(pipe.timer.loop);
      uv_timer_start(
          &pipe.timer,
          [](uv_timer_t* timer) {
            auto& p = *static_cast<Pipe*>(timer->data);
            p.connection->pump(p);
          },
          static_cast<std::uint64_t>((wait_us + 999) / 1000), 0);
      return;
    }
    std::string bytes = std::move(pipe.queue.front().bytes);
    pipe.queue.pop_front();
    pipe.queued -= bytes.size();
    write(pipe, std::move(bytes));
    if (closing_) return;
  }
  if (pipe.queued <= kMaxQueued && !pipe.reading) read_on(pipe);
  end_if_drained(pipe);
}

void Connection::write(Pipe& pipe, std::string bytes) {
  const bool cut = pipe.left && static_cast<std::int64_t>(bytes.size()) >= *pipe.left;
  if (cut) bytes.resize(static_cast<std::size_t>(*pipe.left));
  if (pipe.left) *pipe.left -= static_cast<std::int64_t>(bytes.size());
  host_.counters().passed[index(pipe.direction)] += bytes.size();
  if (cut) {
    // The bytes before the cut must arrive. A normal close sends them first; a reset would discard them.
    uv_buf_t rest = uv_buf_init(bytes.data(), static_cast<unsigned>(bytes.size()));
    if (!bytes.empty()) uv_try_write(stream(sink(pipe)), &rest, 1);
    ++host_.counters().truncated;
    return close();
  }
  auto request = std::make_unique<Write>();
  request->pipe = &pipe;
  request->bytes = std::move(bytes);
  request->request.data = request.get();
  const uv_buf_t buffer = uv_buf_init(request->bytes.data(), static_cast<unsigned>(request->bytes.size()));
  const int status =
      uv_write(&request->request, stream(sink(pipe)), &buffer, 1, [](uv_write_t* done, int result) {
        const std::unique_ptr<Write> owner(static_cast<Write*>(done->data));
        owner->pipe->connection->wrote(*owner->pipe, result);
      });
  if (status != 0) return close();
  ++pipe.writing;
  static_cast<void>(request.release());
}

void Connection::wrote(Pipe& pipe, int status) {
  --pipe.writing;
  if (closing_) return;
  if (status != 0) return close();
  end_if_drained(pipe);
}

void Connection::draw_truncation(Pipe& pipe) {
  const std::int64_t below = host_.conditions(pipe.direction).truncate_below;
  pipe.left.reset();
  if (below > 0) pipe.left = std::uniform_int_distribution<std::int64_t>(0, below - 1)(host_.random());
}

void Connection::conditions_changed() {
  for (Pipe& p : pipes_) {
    if (closing_) return;
    const bool truncates = host_.conditions(p.direction).truncate_below > 0;
    if (truncates != p.left.has_value()) draw_truncation(p);
    pump(p);
  }
}

// Closes the connection when one side has closed its end, and everything that this side sent was delivered. A
// fault may delay the delivery. If bytes were dropped, the rest cannot be delivered, so the connection closes
// at once.
void Connection::end_if_drained(Pipe& pipe) {
  if (closing_ || !pipe.source_ended) return;
  if (gap_ || half_open_ || (pipe.queue.empty() && pipe.writing == 0)) close();
}

void Connection::leave_client() {
  if (closing_ || half_open_ || !server_up_) return;
  half_open_ = gap_ = true;
  ++host_.counters().half_open;
  // The server sees a reset, as from a client machine that restarted.
  uv_read_stop(stream(server_));
  pipe(Direction::down).reading = false;
  uv_tcp_close_reset(&server_, [](uv_handle_t* h) { static_cast<Pipe*>(h->data)->connection->closed_one(); });
}

void Connection::reset() {
  if (closing_) return;
  ++host_.counters().reset;
  // If the proxy never reached the server, the socket to the server cannot be reset, only closed.
  client_.data = &pipe(Direction::up);
  const auto closed = [](uv_handle_t* h) { static_cast<Pipe*>(h->data)->connection->closed_one(); };
  if (uv_tcp_close_reset(&client_, closed) == 0 && server_up_ && !half_open_) {
    server_.data = &pipe(Direction::down);
    uv_tcp_close_reset(&server_, closed);
  }
  close();
}

void Connection::close() {
  if (closing_) return;
  closing_ = true;
  host_.forget(this);
  client_.data = &pipe(Direction::up);
  server_.data = &pipe(Direction::down);
  for (uv_handle_t* const h :
       {handle(client_), handle(server_), handle(pipes_[0].timer), handle(pipes_[1].timer)}) {
    if (!uv_is_closing(h))
      uv_close(h, [](uv_handle_t* closed) { static_cast<Pipe*>(closed->data)->connection->closed_one(); });
  }
}

// Called when libuv has closed a handle. libuv calls the callbacks of pending writes before that. So after
// the last handle, nothing uses this object any more.
void Connection::closed_one() {
  if (--open_handles_ == 0) delete this;
}

}  // namespace redlock::chaos
