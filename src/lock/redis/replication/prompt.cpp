#include "lock/redis/replication/prompt.h"

#include <utility>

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

int append_prompt(std::string& out, const Tag& tag, const core::Prompt& prompt) {
  using enum core::Prompt::Kind;
  if (prompt.kind != sample)
    append_command(
        out, {"WAIT", prompt.kind == after_write ? std::to_string(prompt.replicas) : "1000", kWaitMillis});
  out += check_commands(Sections::apart, tag, ErrorList::skipped);
  if (prompt.reads_ages) append_command(out, {"CLIENT", "LIST", "TYPE", "replica"});
  return (prompt.kind != sample ? 1 : 0) + kCheckReplies + (prompt.reads_ages ? 1 : 0);
}

core::PromptAnswer read_prompt_answer(const core::Prompt& prompt, std::span<const Value> replies) {
  const bool has_wait = prompt.kind != core::Prompt::Kind::sample;
  core::PromptAnswer answer;
  if (has_wait) answer.wait = read_wait(replies.front());
  answer.reading.failed = Cause::protocol;
  if (auto check = read_check(&replies[has_wait ? 1 : 0], Sections::apart))
    answer.reading = std::move(*check);
  if (prompt.reads_ages)
    answer.reading.replication.ages =
        read_link_ages(replies.back().type == Value::Type::bulk ? replies.back().text : std::string_view());
  return answer;
}

}  // namespace redlock::redis
