// `redlock agent` in a build without Lua.
#include "cli/agent/agent.h"

namespace redlock::cli {

int serve_agent(const ClientOptions&, const AgentArguments&, Signals&, Output& output) {
  return output.fail(
      internal("agent: not included in this build; install liblua5.1-0-dev and rebuild redlock"));
}

}  // namespace redlock::cli
