// `redlock release`: releases a lock that `redlock acquire` has acquired.
#include <fmt/format.h>

#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "redlock/admin.h"
#include "redlock/token.h"

namespace redlock::cli {

namespace {

struct ReleaseArguments {
  LockName name;
  Token token;
};

int release(const ClientOptions& client, const ReleaseArguments& arguments, Output& output) {
  const auto release = admin::release(client, arguments.name, arguments.token);
  if (!release) return output.fail(failure(client, release.error(), arguments.name.str()));
  const std::string& name = arguments.name.str();
  const Json json = {{"name", name},
                     {"token", arguments.token.to_string()},
                     {"result", identifier(to_string(release->result))},
                     {"nodes", reports(release->nodes)}};
  if (output.json && !output.print(line(json))) return number(Exit::internal);
  if (release->result == Released::released) return number(Exit::ok);
  output.note(fmt::format("'{}' was no longer held by this token", name));
  return number(Exit::already_gone);
}

Action prepare_release(const Input& input) {
  input.reject_session_locks();
  return action(release,
                {input.lock_name(), or_reject(Token::parse(input.line.arguments.at("TOKEN")), "TOKEN: ")});
}

}  // namespace

extern const Command kReleaseCommand{
    .name = "release",
    .task = Task::locks,
    .arguments = "NAME TOKEN",
    .summary = "release a lock",
    .description = "Releases the lock. Exits with 1 if TOKEN no longer holds it.",
    .prepare = prepare_release};

}  // namespace redlock::cli
