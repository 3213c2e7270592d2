#include "plain_redis/redis_server.h"

#include <string_view>
#include <utility>

#include "redis/codec.h"
#include "uv/configure.h"
#include "uv/hosted_client.h"

namespace redlock::plain {
namespace {

Answer answer_of(redis::Value& value) {
  using Type = redis::Value::Type;
  if (value.type == Type::integer) return {Answer::Kind::integer, value.integer};
  if (value.type == Type::status || value.type == Type::bulk)
    return {Answer::Kind::text, 0, std::move(value.text)};
  return {};
}

}  // namespace

struct RedisServer::Impl {
  Impl(uv_loop_t* loop, uv::Configuration configuration)
      : label(configuration.client.node_labels.front()), hosted(loop, std::move(configuration)) {}

  // Each error begins with the server's address, so that it is not mistaken for an error of a lock node.
  [[nodiscard]] expected<std::vector<Answer>, std::string> read(uv::RawAnswer raw) const {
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
  uv::HostedClient hosted;
};

expected<std::unique_ptr<RedisServer>, Error> RedisServer::connect(uv_loop_t* loop,
                                                                   const ClientOptions& options) {
  ClientOptions plain = options;
  plain.guard.enabled = false;  // the guard would store its mark on this server
  plain.waiting_line = false;
  auto configuration = uv::configure(plain);
  if (!configuration) return unexpected<Error>(std::move(configuration.error()));
  auto impl = std::make_unique<Impl>(loop, std::move(*configuration));
  impl->hosted.host().start();
  return std::unique_ptr<RedisServer>(new RedisServer(std::move(impl)));
}

RedisServer::RedisServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
RedisServer::~RedisServer() = default;

void RedisServer::ask(const std::vector<Command>& commands, std::chrono::milliseconds timeout,
                      Answered answered) {
  std::string bytes;
  for (const Command& command : commands)
    redis::append_command(bytes, std::vector<std::string_view>(command.begin(), command.end()));
  impl_->hosted.host().raw(
      core::node_at(0), bytes, static_cast<int>(commands.size()), timeout,
      [this, answered = std::move(answered)](uv::RawAnswer raw) { answered(impl_->read(std::move(raw))); });
}

void RedisServer::close() {
  impl_->hosted.close();
}

}  // namespace redlock::plain
