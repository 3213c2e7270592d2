#include "agent/server/old_server.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "lock/redis/info.h"
#include "redlock/node_url.h"

namespace redlock::agent {
namespace {

// After this time the client gets an error, rather than waiting for a silent server until its own timeout.
constexpr Millis kTimeout{1000};

// The last arguments are the options of SET for the key's TTL.
constexpr std::string_view kTake = R"(
if redis.call('SET', KEYS[1], ARGV[1], 'NX', unpack(ARGV, 2)) then return 1 end
return 0)";
constexpr std::string_view kExtend = R"(
local value = redis.call('GET', KEYS[1])
if value ~= ARGV[1] and (value or ARGV[3] == '0') then return 0 end
redis.call('SET', KEYS[1], ARGV[2], unpack(ARGV, 4))
return 1)";
constexpr std::string_view kLengthen = R"(
local left = redis.call('PTTL', KEYS[1])
if redis.call('GET', KEYS[1]) ~= ARGV[1] or left < 0 or left > tonumber(ARGV[2]) then return 0 end
return redis.call('PEXPIRE', KEYS[1], ARGV[2]))";
constexpr std::string_view kRelease = R"(
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('DEL', KEYS[1]))";

auto configuration_for(ClientOptions client, const std::string& url) {
  client.nodes = {url};
  client.user.reset();  // the credentials are for the nodes alone
  client.password.reset();
  client.observer.reset();
  client.password_file.reset();
  client.credentials = {};
  if (!parse_node_url(url)->tls) client.tls = {};  // the TLS settings are meant for the nodes
  client.guard.enabled = false;                    // the guard would store its mark on this server
  client.waiting_line = false;
  return net::configure(client);
}

unexpected<std::string> failure(const std::string& text) {
  return unexpected<std::string>("NOQUORUM the --also server failed: " + text);
}

std::int64_t integer_of(const redis::Value& reply) {
  return reply.type == redis::Value::Type::integer ? reply.integer : 0;
}

Arguments with_ttl(Arguments args, Millis ttl) {
  if (ttl != keeper::kEndless) args.insert(args.end(), {"PX", std::to_string(ttl.count())});
  return args;
}

}  // namespace

expected<std::unique_ptr<OldServer>, Error> OldServer::connect(uv_loop_t* loop, const ClientOptions& client,
                                                               const std::string& url) {
  if (url.empty()) return nullptr;
  auto configuration = configuration_for(client, url);
  if (!configuration) return unexpected<Error>(std::move(configuration.error()));
  return std::unique_ptr<OldServer>(
      new OldServer(loop, std::move(*configuration), parse_node_url(url)->database));
}

OldServer::OldServer(uv_loop_t* loop, net::Configuration configuration, std::uint32_t database)
    : label_(configuration.client.node_labels.front()),
      database_(database),
      host_(loop, std::move(configuration)) {
  host_.start();
  // Detects that --also names a redlock agent by mistake. Each lock would then be taken twice on the same
  // nodes, and the second attempt would always fail.
  ask({{"INFO", "server"}}, [this](const Replies& replies) {
    if (replies && replies->front().text.find("redlock_version:") != std::string::npos)
      mistake_ = "this server is a redlock agent; specify the Redis server that you are migrating from";
  });
}

// The server's errors begin with its address, so that they are not mistaken for those of a lock node.
void OldServer::ask(const std::vector<Arguments>& commands, std::function<void(Replies)> done) {
  if (!mistake_.empty()) return done(failure(mistake_));
  std::string resp;
  for (const Arguments& command : commands)
    redis::append_command(resp, std::vector<std::string_view>(command.begin(), command.end()));
  auto answered = [this, done = std::move(done)](net::RawAnswer raw) {
    if (raw.cause != Cause::none)
      return done(failure(label_ + ": " + (raw.text.empty() ? std::string(to_string(raw.cause)) : raw.text)));
    for (const redis::Value& reply : raw.values)
      if (reply.type == redis::Value::Type::error) return done(failure(label_ + ": " + reply.text));
    done(std::move(raw.values));
  };
  host_.raw(core::node_at(0), resp, static_cast<int>(commands.size()), kTimeout, std::move(answered));
}

Arguments OldServer::select(std::uint32_t database) const {
  return {"SELECT", std::to_string(database == 0 ? database_ : database)};
}

void OldServer::run(std::string_view script, const std::string& name, const Arguments& args,
                    const Done& done) {
  const LockPlace place = LockPlace::of(name);
  Arguments command{"EVAL", std::string(script), "1", place.key};
  command.insert(command.end(), args.begin(), args.end());
  ask({select(place.database), std::move(command)}, [done](const Replies& replies) {
    done(replies.map([](const auto& all) { return integer_of(all.back()) == 1; }));
  });
}

void OldServer::take(const Change& change, const Done& done) {
  run(kTake, change.name, with_ttl({change.value}, change.ttl), done);
}

void OldServer::extend(const Change& change, bool may_be_gone, const Done& done) {
  run(kExtend, change.name, with_ttl({change.before, change.value, may_be_gone ? "1" : "0"}, change.ttl),
      done);
}

void OldServer::lengthen(const std::string& name, const std::string& before, Millis ttl, const Done& done) {
  run(kLengthen, name, {before, std::to_string(ttl.count())}, done);
}

void OldServer::release(const std::string& name, const std::string& before, const Done& done) {
  run(kRelease, name, {before}, done);
}

void OldServer::look(const std::string& name, keeper::Looked looked) {
  const LockPlace place = LockPlace::of(name);
  const auto state_of = [](const std::vector<redis::Value>& replies) {
    const std::int64_t ttl = integer_of(replies.at(1));
    const redis::Value& value = replies.at(2);
    if (value.type != redis::Value::Type::bulk && value.type != redis::Value::Type::status)
      return KeyState{KeyState::Kind::missing};
    return KeyState{KeyState::Kind::held,
                    {},
                    value.text,
                    ttl == -1 ? keeper::kEndless : std::max(Millis{ttl}, Millis{1})};
  };
  ask({select(place.database), {"PTTL", place.key}, {"GET", place.key}},
      [state_of, looked = std::move(looked)](const Replies& replies) { looked(replies.map(state_of)); });
}

bool is_cluster_member(const ClientOptions& client, const std::string& url) {
  auto configuration = configuration_for(client, url);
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

}  // namespace redlock::agent
