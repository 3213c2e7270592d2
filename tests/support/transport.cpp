// At the end of each loop iteration, Transport delivers replies and writes requests, as UvHost does in a real
// client.
#include "tests/support/transport.h"

#include <thread>
#include <utility>

namespace redlock::test {

core::AcquireRequest acquire_request(std::uint64_t token, core::Millis ttl) {
  return {.token = {0, token}, .ttl = ttl};
}

NodeUrl tcp_url(std::uint16_t port, std::string host) {
  NodeUrl url;
  url.host = std::move(host);
  url.port = port;
  return url;
}

NodeUrl unix_url(std::string path) {
  NodeUrl url;
  url.transport = NodeUrl::Transport::unix_socket;
  url.path = std::move(path);
  return url;
}

namespace {

uv_loop_t* initialized(uv_loop_t* loop) {
  EXPECT_EQ(uv_loop_init(loop), 0);
  return loop;
}

}  // namespace

Transport::Transport(NodeUrl url, TransportOptions options)
    : iteration_end_(initialized(&loop), lifetime_, [this](bool after_poll) { end_iteration(after_poll); }) {
  shared_.loop = &loop;
  shared_.lifetime = &lifetime_;
  shared_.iteration_end = &iteration_end_;
  shared_.connect_timeout = options.connect_timeout;
  shared_.min_node_timeout = options.min_node_timeout;
  shared_.tls = net::TlsContext(options.tls);
  shared_.password_file = options.password_file;
  shared_.ask_again = options.ask_again;
  shared_.log = [this](LogLevel, std::string_view line) { log.emplace_back(line); };
  net::Connection::Events events;
  events.reply = [this](const client::RequestTag& tag, const core::Reply& reply, std::string_view text) {
    EXPECT_FALSE(inside_send) << "a reply from inside send()";
    replies.push_back({tag.slot, reply, std::string(text)});
    if (on_reply) on_reply(Got(replies.back()));
  };
  events.up = [this](core::ServerId, const core::Verification*) {
    ++ups;
    replies_at_last_up = replies.size();
    if (on_up) on_up();
  };
  events.down = [this] {
    if (on_down) on_down();
  };
  events.heard = [this](const redis::Value& value) { return on_push && on_push(value); };
  connection = std::make_unique<net::Connection>(shared_, url, std::move(events));
}

Transport::~Transport() {
  close();
  EXPECT_EQ(uv_loop_close(&loop), 0) << "a handle is left";
}

void Transport::end_iteration(bool after_poll) {
  if (after_poll) connection->check_timers();
  connection->deliver();
  connection->flush();
}

std::uint32_t Transport::send(const core::Request& request, std::string_view key, core::Micros cap) {
  client::RequestTag tag;
  tag.slot = next_slot_++;
  inside_send = true;
  connection->send(tag, request, key, cap);
  inside_send = false;
  return tag.slot;
}

std::uint32_t Transport::acquire(std::string_view key, std::uint64_t token) {
  return send(acquire_request(token), key);
}

std::uint32_t Transport::release(std::string_view key, std::uint64_t token) {
  return send(core::RemoveRequest{.token = {0, token}}, key);
}

void Transport::raw(const std::vector<std::string_view>& arguments, core::Micros timeout) {
  std::string resp;
  redis::append_command(resp, arguments);
  inside_send = true;
  connection->raw(resp, 1, timeout, [this](net::RawAnswer answer) {
    EXPECT_FALSE(inside_send) << "an answer from inside raw()";
    answers.push_back(std::move(answer));
  });
  inside_send = false;
}

bool Transport::run_until(const std::function<bool()>& over) {
  uv_timer_t wait_timer;
  bool ran_out = false;
  uv_timer_init(&loop, &wait_timer);
  wait_timer.data = &ran_out;
  uv_update_time(&loop);
  uv_timer_start(
      &wait_timer, [](uv_timer_t* timer) { *static_cast<bool*>(timer->data) = true; },
      static_cast<std::uint64_t>(std::chrono::milliseconds(kWaitTimeout).count()), 0);
  bool is_over = over();
  while (!is_over && !ran_out) {
    uv_run(&loop, UV_RUN_ONCE);
    is_over = over();
  }
  uv_close(reinterpret_cast<uv_handle_t*>(&wait_timer), [](uv_handle_t* handle) { handle->data = nullptr; });
  while (wait_timer.data != nullptr) uv_run(&loop, UV_RUN_NOWAIT);
  return is_over;
}

bool Transport::run_for_replies(std::size_t count) {
  return run_until([&] { return replies.size() >= count; });
}

bool Transport::spin_until(const std::function<bool()>& over) {
  const auto limit = std::chrono::steady_clock::now() + kWaitTimeout;
  while (!over()) {
    if (std::chrono::steady_clock::now() > limit) return false;
    spin(1);
    std::this_thread::yield();
  }
  return true;
}

void Transport::spin(int iterations) {
  for (int i = 0; i < iterations; ++i) uv_run(&loop, UV_RUN_NOWAIT);
}

void Transport::close() {
  if (std::exchange(closed_, true)) return;
  on_reply = nullptr;
  int over = 0;
  lifetime_.when_over([&over] { ++over; });
  connection->close();
  iteration_end_.close();
  const std::size_t before = replies.size() + answers.size();
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(over, 1);
  EXPECT_EQ(replies.size() + answers.size(), before) << "an answer after close()";
}

Got Transport::reply_to(std::uint32_t slot) const {
  int found = 0;
  Got result;
  for (const auto& got : replies) {
    if (got.slot != slot) continue;
    ++found;
    result = got;
  }
  EXPECT_EQ(found, 1) << "replies to request " << slot;
  return result;
}

bool Transport::logged(std::string_view part) const {
  for (const auto& line : log)
    if (line.find(part) != std::string::npos) return true;
  return false;
}

}  // namespace redlock::test
