// The floor is the minimum work of a lock on a majority of nodes, as a lower bound for benchmarks
// (floor_worker.h). Like the library, it collects the commands of one loop iteration, and sends them in a
// single write per node. It does so just before the loop waits for events.
#include "floor_worker.h"

#include <hiredis/hiredis.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include "loop.h"

namespace redlock::bench {

namespace {

constexpr std::uint64_t kPauseMs = 1;
constexpr int kCheckCommands = 3;
constexpr const char* kDelete =
    "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end";

std::string resp(const std::vector<std::string>& arguments) {
  std::string out = "*" + std::to_string(arguments.size()) + "\r\n";
  for (const auto& word : arguments) out += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
  return out;
}

// Not taken from the library, so that a more expensive check shows in the comparison.
std::string check_commands() {
  return resp({"MGET", "redlock:guard", "redlock:settling"}) + resp({"TIME"}) +
         resp({"INFO", "replication", "stats"});
}

[[noreturn]] void fail(const char* what) {
  std::fprintf(stderr, "bench_redlock: floor: %s\n", what);
  std::exit(70);
}

// Loads the script that deletes a key if it has the right token. Returns the script's hash, by which EVALSHA
// runs it.
std::string load_script(redisContext* connection) {
  if (connection == nullptr || connection->err != 0) fail("cannot connect");
  auto* reply = static_cast<redisReply*>(redisCommand(connection, "SCRIPT LOAD %s", kDelete));
  if (reply == nullptr || reply->type != REDIS_REPLY_STRING) fail("cannot load the script");
  std::string hash = reply->str;
  freeReplyObject(reply);
  redisFree(connection);
  return hash;
}

}  // namespace

FloorSide::FloorSide(const Arguments& a) : quorum_(static_cast<int>(a.ports.size()) / 2 + 1) {
  if (a.node.empty()) {
    for (const int port : a.ports) script_hash_ = load_script(redisConnect("127.0.0.1", port));
    for (const int port : a.ports) connect(port, "");
  } else {
    quorum_ = 1;
    script_hash_ = load_script(redisConnectUnix(a.node.c_str()));
    connect(0, a.node);
  }
  uv_prepare_init(loop(), &before_poll_);
  before_poll_.data = this;
  uv_prepare_start(&before_poll_,
                   [](uv_prepare_t* handle) { static_cast<FloorSide*>(handle->data)->flush(); });
  while (pending_connects_ > 0) uv_run(loop(), UV_RUN_ONCE);
}

void FloorSide::connect(int port, const std::string& path) {
  auto& connection = *connections_.emplace_back(std::make_unique<Connection>());
  connection.side = this;
  connection.reader = redisReaderCreate();
  ++pending_connects_;
  const auto connected = [](uv_connect_t* request, int status) {
    if (status != 0) fail("cannot connect");
    auto* c = static_cast<Connection*>(request->data);
    --c->side->pending_connects_;
    uv_read_start(
        c->stream(),
        [](uv_handle_t* handle, std::size_t, uv_buf_t* buffer) {
          auto* of = static_cast<Connection*>(handle->data);
          *buffer = uv_buf_init(of->in, sizeof of->in);
        },
        [](uv_stream_t* stream, ssize_t count, const uv_buf_t* buffer) {
          auto* of = static_cast<Connection*>(stream->data);
          of->side->on_bytes(*of, count, buffer->base);
        });
  };
  if (path.empty()) {
    uv_tcp_init(loop(), &connection.tcp);
    uv_tcp_nodelay(&connection.tcp, 1);
    sockaddr_in address{};
    uv_ip4_addr("127.0.0.1", port, &address);
    uv_tcp_connect(&connection.connecting, &connection.tcp, reinterpret_cast<sockaddr*>(&address), connected);
  } else {
    uv_pipe_init(loop(), &connection.pipe, 0);
    uv_pipe_connect(&connection.connecting, &connection.pipe, path.c_str(), connected);
  }
  connection.stream()->data = connection.connecting.data = &connection;
}

FloorSide::~FloorSide() {
  int open = static_cast<int>(connections_.size()) + 1;
  const auto closed = [](uv_handle_t* handle) { --*static_cast<int*>(handle->data); };
  before_poll_.data = &open;
  uv_close(reinterpret_cast<uv_handle_t*>(&before_poll_), closed);
  for (const auto& connection : connections_) {
    redisReaderFree(connection->reader);
    connection->stream()->data = &open;
    uv_close(reinterpret_cast<uv_handle_t*>(connection->stream()), closed);
  }
  while (open > 0) uv_run(loop(), UV_RUN_ONCE);
}

void FloorSide::send(const std::string& bytes, std::function<void(bool)> done, int commands) {
  auto operation = std::make_shared<Operation>();
  operation->commands = commands;
  operation->done = std::move(done);
  for (const auto& connection : connections_) {
    connection->out += bytes;
    connection->waiting.push_back(operation);
  }
  dirty_ = true;
}

void FloorSide::flush() {
  if (!dirty_) return;
  dirty_ = false;
  for (const auto& connection : connections_) {
    if (connection->out.empty()) continue;
    auto buffer = uv_buf_init(connection->out.data(), static_cast<unsigned>(connection->out.size()));
    const int sent = uv_try_write(connection->stream(), &buffer, 1);
    if (sent < 0 && sent != UV_EAGAIN) fail("a node does not take what it is sent");
    // The socket to a slow node may be full. Then a part of `out` remains, and a later loop iteration sends
    // it.
    connection->out.erase(0, sent > 0 ? static_cast<std::size_t>(sent) : 0);
    dirty_ = dirty_ || !connection->out.empty();
  }
}

void FloorSide::on_bytes(Connection& connection, ssize_t count_of_bytes, const char* bytes) {
  if (count_of_bytes == 0) return;
  if (count_of_bytes < 0) fail("a node closed the connection");
  redisReaderFeed(connection.reader, bytes, static_cast<std::size_t>(count_of_bytes));
  void* raw = nullptr;
  while (redisReaderGetReply(connection.reader, &raw) == REDIS_OK && raw != nullptr) {
    auto* reply = static_cast<redisReply*>(raw);
    if (++connection.replies == 1)
      connection.yes =
          reply->type == REDIS_REPLY_STATUS || (reply->type == REDIS_REPLY_INTEGER && reply->integer == 1);
    freeReplyObject(reply);
    if (connection.replies < connection.waiting.front()->commands) continue;
    connection.replies = 0;
    const auto operation = std::move(connection.waiting.front());
    connection.waiting.pop_front();
    count(*operation, connection.yes);
  }
}

void FloorSide::count(Operation& operation, bool yes) const {
  yes ? ++operation.yes : ++operation.no;
  const bool won = yes && operation.yes == quorum_;
  const bool lost = !yes && operation.no == static_cast<int>(connections_.size()) - quorum_ + 1;
  if (!won && !lost) return;
  const auto done = std::move(operation.done);
  done(won);
}

FloorWorker::FloorWorker(Side& side, const Arguments& a, std::optional<std::chrono::milliseconds> wait)
    : side_(side),
      ttl_(std::to_string(a.ttl_ms)),
      once_(wait == std::chrono::milliseconds{0}),
      check_(a.peer == "floor-checked" ? check_commands() : ""),
      pause_(new uv_timer_t) {
  uv_timer_init(loop(), pause_);
}

void FloorWorker::acquire(const std::string& name, std::function<void(const std::string&)> done) {
  name_ = name;
  done_ = std::move(done);
  attempt();
}

void FloorWorker::attempt() {
  static unsigned long attempts = 0;
  // Several processes share the nodes, so the process id makes the token unique.
  token_ = "floor-" + std::to_string(getpid()) + "-" + std::to_string(++attempts);
  const auto voted = [this](bool won) {
    if (won || once_) {
      const auto told = std::move(done_);  // told() may begin the next acquire, which sets done_
      return told(won ? "" : "not acquired");
    }
    release([](bool) {});
    pause_->data = this;
    uv_timer_start(
        pause_, [](uv_timer_t* timer) { static_cast<FloorWorker*>(timer->data)->attempt(); }, kPauseMs, 0);
  };
  side_.send(resp({"SET", name_, token_, "NX", "PX", ttl_}) + check_, voted,
             check_.empty() ? 1 : 1 + kCheckCommands);
}

void FloorWorker::release(std::function<void(bool)> done) const {
  side_.send(resp({"EVALSHA", side_.script_hash(), "1", name_, token_}), std::move(done));
}

}  // namespace redlock::bench
