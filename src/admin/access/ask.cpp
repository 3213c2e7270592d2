#include "admin/access/ask.h"

#include <cstddef>
#include <utility>

#include "lock/net/redis/redis_node.h"
#include "lock/redis/codec.h"

namespace redlock::admin {
namespace {

// Whether the argument at this index is a key, or a pattern of keys. List every command with keys that is
// asked.
bool is_key(const std::vector<std::string>& command, std::size_t index) {
  const std::string& name = command.front();
  if (name == "GET" || name == "SET" || name == "TYPE" || name == "PTTL" || name == "PEXPIRE")
    return index == 1;
  if (name == "MGET" || name == "DEL") return index >= 1;
  if (name == "EVAL" || name == "EVALSHA") return index >= 3 && index < 3 + std::stoul(command[2]);
  return name == "SCAN" && index == 3;  // SCAN cursor MATCH pattern
}

}  // namespace

Question& Question::add(const std::vector<std::string_view>& arguments) {
  commands.emplace_back(arguments.begin(), arguments.end());
  return *this;
}

const redis::Tag& tag_of(net::UvHost& host, core::Node node) {
  return dynamic_cast<net::RedisNode&>(host.link(node)).tag();
}

void send_question(net::UvHost& host, core::Node node, const Question& question, core::Millis timeout,
                   std::function<void(net::RawAnswer)> done) {
  const redis::Tag& tag = tag_of(host, node);
  std::string resp;
  for (std::vector<std::string> command : question.commands) {
    for (std::size_t i = 1; i < command.size(); ++i)
      if (is_key(command, i)) command[i] = tag.key(command[i]);
    redis::append_command(resp, {command.begin(), command.end()});
  }
  host.raw(node, resp, static_cast<int>(question.commands.size()), timeout, std::move(done));
}

bool has_reply(const net::RawAnswer& answer, redis::Value::Type type, std::size_t position) {
  return answer.cause == Cause::none && position < answer.values.size() &&
         answer.values[position].type == type;
}

std::vector<net::RawAnswer> ask(OneShot& shot, const std::vector<Question>& questions, core::Millis timeout) {
  return shot.ask_all<net::RawAnswer>([&](std::size_t i, auto done) {
    if (questions[i].commands.empty()) return done({});
    send_question(shot.engine().host(), core::node_at(static_cast<int>(i)), questions[i], timeout,
                  std::move(done));
  });
}

std::vector<net::RawAnswer> ask_all(OneShot& shot, const Question& question, core::Millis timeout) {
  return ask(shot, std::vector<Question>(shot.engine().labels().size(), question), timeout);
}

}  // namespace redlock::admin
