// `redlock extend`: extends a lock that `redlock acquire` has acquired.
#include <chrono>

#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "redlock/admin.h"
#include "redlock/token.h"

namespace redlock::cli {

namespace {

struct ExtendArguments {
  LockName name;
  Token token;
  std::chrono::milliseconds ttl;
};

int extend(const ClientOptions& client, const ExtendArguments& arguments, Output& output) {
  const auto extension = admin::extend(client, arguments.name, arguments.token, arguments.ttl);
  if (!extension) return output.fail(failure(client, extension.error(), arguments.name.str()));
  if (!output.json) return number(Exit::ok);
  return output.finish(
      lease_json(arguments.name.str(), arguments.token.to_string(), extension->validity, extension->nodes));
}

Action prepare_extend(const Input& input) {
  input.reject_session_locks();
  // No shorter default is safe, since the script may rely on the TTL that it gave to `acquire`.
  const auto ttl = input.settings.find("ttl") ? input.ttl() : input.client.max_ttl;
  return action(
      extend, {input.lock_name(), or_reject(Token::parse(input.line.arguments.at("TOKEN")), "TOKEN: "), ttl});
}

}  // namespace

extern const Command kExtendCommand{
    .name = "extend",
    .task = Task::locks,
    .arguments = "NAME TOKEN",
    .summary = "extend the TTL of a lock",
    .description =
        "Resets the lock's remaining TTL to --ttl, but never shortens it. Exits with 76 if TOKEN does not "
        "hold the lock.",
    .prepare = prepare_extend};

}  // namespace redlock::cli
