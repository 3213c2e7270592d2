#include "agent/plain_redis/redis_server.h"

#include <optional>
#include <string_view>
#include <utility>

#include "lock/net/configure.h"
#include "lock/net/uv_host.h"
#include "lock/redis/codec.h"
#include "lock/redis/info.h"

namespace redlock::plain {
namespace {

Answer answer_of(redis::Value& value) {
  using Type = redis::Value::Type;
  if (value.type == Type::integer) return {Answer::Kind::integer, value.integer};
  if (value.type == Type::status || value.type == Type::bulk)
    return {Answer::Kind::text, 0, std::move(value.text)};
  return {};
}

auto configure(ClientOptions options) {
  options.guard.enabled = false;  // the guard would store its mark on this server
  options.waiting_line = false;
  return net::configure(options);
}

}  // namespace

struct RedisServer::Impl {
  Impl(uv_loop_t* loop, net::Configuration configuration)
      : label(configuration.client.node_labels.front()), host(loop, std::move(configuration)) {}

  // Each error begins with the server's address, so that it is not mistaken for an error of a lock node.
  [[nodiscard]] expected<std::vector<Answer>, std::string> read(net::RawAnswer raw) const {
    if (raw.cause != Cause::none)
      return unexpected<std::string>(label + ": " +
                                     (raw.text.empty() ? std::string(to_string(raw.cause)) : raw.text));
    std::vector<Answer> answers;
    for (redis::Value& value : raw.values) {
      if (value.type == redis::Value::Type::error) return unexpected<std::string>(label + ": " + value.text);
      answers.push_back(answer_of(value));
    }
    return answers;
  }

  std::string label;
  net::UvHost host;
};

expected<std::unique_ptr<RedisServer>, Error> RedisServer::connect(uv_loop_t* loop,
                                                                   const ClientOptions& options) {
  auto configuration = configure(options);
  if (!configuration) return unexpected<Error>(std::move(configuration.error()));
  auto impl = std::make_unique<Impl>(loop, std::move(*configuration));
  impl->host.start();
  return std::unique_ptr<RedisServer>(new RedisServer(std::move(impl)));
}

RedisServer::RedisServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
RedisServer::~RedisServer() = default;

void RedisServer::ask(const std::vector<Command>& commands, std::chrono::milliseconds timeout,
                      Answered answered) {
  std::string bytes;
  for (const Command& command : commands)
    redis::append_command(bytes, std::vector<std::string_view>(command.begin(), command.end()));
  impl_->host.raw(
      core::node_at(0), bytes, static_cast<int>(commands.size()), timeout,
      [this, answered = std::move(answered)](net::RawAnswer raw) { answered(impl_->read(std::move(raw))); });
}

void RedisServer::close() {
  impl_->host.close();
}

bool is_cluster_member(const ClientOptions& options) {
  auto configuration = configure(options);
  uv_loop_t loop{};
  if (!configuration || uv_loop_init(&loop) != 0) return false;
  configuration->host.allows_cluster_members = true;
  const auto timeout = configuration->host.connect_timeout;
  net::UvHost host(&loop, std::move(*configuration));
  host.start();
  std::string command;
  redis::append_command(command, {"INFO", "server"});
  std::optional<bool> is_member;
  host.raw(core::node_at(0), command, 1, timeout, [&is_member](const net::RawAnswer& info) {
    is_member = info.cause == Cause::none && redis::server_mode(info.values.front().text) == "cluster";
  });
  while (!is_member) uv_run(&loop, UV_RUN_ONCE);
  host.close();
  uv_run(&loop, UV_RUN_DEFAULT);
  uv_loop_close(&loop);
  return *is_member;
}

}  // namespace redlock::plain
