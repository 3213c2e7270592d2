#include "lock/redis/replication/prompt.h"

#include "lock/redis/guard_wire.h"

namespace redlock::redis {
namespace {

// WAIT blocks the connection until then, or until an idle server's next timer, which takes up to 100 ms.
constexpr std::string_view kWaitMillis = "20";

// Other errors pass: BUSY during a long script, for instance, or that of a server that has become a replica.
core::PromptAnswer::Wait read_wait(const Value& reply) {
  using enum core::PromptAnswer::Wait;
  if (reply.type == Value::Type::integer) return done;
  if (reply.type != Value::Type::error) return failed;
  return reply.text.starts_with("NOPERM") || is_unknown_command(reply.text) ? denied : failed;
}

}  // namespace

int append_prompt(std::string& out, core::Prompt prompt) {
  if (prompt != core::Prompt::none)
    append_command(out, {"WAIT", prompt == core::Prompt::after_write ? "1" : "1000", kWaitMillis});
  append_command(out, {"INFO", "replication"});
  return prompt == core::Prompt::none ? 1 : 2;
}

core::PromptAnswer read_prompt_answer(std::span<const Value> replies) {
  core::PromptAnswer answer{.reading = read_replication_info(replies.back())};
  if (replies.size() > 1) answer.wait = read_wait(replies.front());
  return answer;
}

}  // namespace redlock::redis
