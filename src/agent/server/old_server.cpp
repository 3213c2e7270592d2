#include "agent/server/old_server.h"

#include <algorithm>
#include <utility>

#include "redlock/node_url.h"

namespace redlock::agent {
namespace {

using plain::Answer;
using Answers = std::vector<Answer>;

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
constexpr std::string_view kRelease = R"(
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('DEL', KEYS[1]))";

std::string refusal(const std::string& text) {
  return "NOQUORUM the --also server failed: " + text;
}

Words with_ttl(Words words, Millis ttl) {
  if (ttl != keeper::kEndless) words.insert(words.end(), {"PX", std::to_string(ttl.count())});
  return words;
}

}  // namespace

expected<std::unique_ptr<OldServer>, Error> OldServer::connect(uv_loop_t* loop,
                                                               const ClientOptions& options) {
  auto server = plain::RedisServer::connect(loop, options);
  if (!server) return unexpected<Error>(std::move(server.error()));
  std::unique_ptr<OldServer> old(
      new OldServer(std::move(*server), parse_node_url(options.nodes.front())->database));
  old->find_mistake();
  return old;
}

// Detects that --also names a redlock agent by mistake. Each lock would then be taken twice on the same nodes, and
// the second attempt would always fail.
void OldServer::find_mistake() {
  server_->ask({{"INFO", "server"}}, kTimeout, [this](const expected<Answers, std::string>& answers) {
    if (answers && answers->front().text.find("redlock_version:") != std::string::npos)
      mistake_ = "this server is a redlock agent; specify the Redis server that you are migrating from";
  });
}

plain::RedisServer::Command OldServer::select(std::uint32_t database) const {
  return {"SELECT", std::to_string(database == 0 ? database_ : database)};
}

void OldServer::run(std::string_view script, const std::string& name,
                    const std::vector<std::string>& arguments, const Done& done) {
  if (!mistake_.empty()) return done(unexpected<std::string>(refusal(mistake_)));
  const LockPlace place = LockPlace::of(name);
  plain::RedisServer::Command command{"EVAL", std::string(script), "1", place.key};
  command.insert(command.end(), arguments.begin(), arguments.end());
  server_->ask({select(place.database), std::move(command)}, kTimeout,
               [done](expected<Answers, std::string> answers) {
                 if (!answers) return done(unexpected<std::string>(refusal(answers.error())));
                 done(answers->back().number == 1);
               });
}

void OldServer::take(const Change& change, const Done& done) {
  run(kTake, change.name, with_ttl({change.value}, change.ttl), done);
}

void OldServer::extend(const Change& change, bool may_be_gone, const Done& done) {
  run(kExtend, change.name, with_ttl({change.before, change.value, may_be_gone ? "1" : "0"}, change.ttl),
      done);
}

void OldServer::release(const std::string& name, const std::string& before, const Done& done) {
  run(kRelease, name, {before}, done);
}

void OldServer::look(const std::string& name, keeper::Looked looked) {
  if (!mistake_.empty()) return looked(unexpected<std::string>(refusal(mistake_)));
  const LockPlace place = LockPlace::of(name);
  server_->ask({select(place.database), {"PTTL", place.key}, {"GET", place.key}}, kTimeout,
               [looked = std::move(looked)](expected<Answers, std::string> answers) {
                 if (!answers) return looked(unexpected<std::string>(refusal(answers.error())));
                 const std::int64_t left = answers->at(1).number;
                 if (answers->at(2).kind != Answer::Kind::text)
                   return looked(KeyState{KeyState::Kind::missing});
                 looked(KeyState{KeyState::Kind::held,
                                 {},
                                 std::move(answers->at(2).text),
                                 left == -1 ? keeper::kEndless : std::max(Millis{left}, Millis{1})});
               });
}

}  // namespace redlock::agent
