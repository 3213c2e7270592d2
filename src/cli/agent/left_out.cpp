// `redlock agent` of a program that was built without Lua.
#include "cli/output/commands.h"

namespace redlock::cli {

int agent(const ClientOptions&, const AgentArguments&, Signals&, Output& output) {
  return output.fail(
      internal("agent: not included in this build; install liblua5.1-0-dev and rebuild redlock"));
}

}  // namespace redlock::cli
