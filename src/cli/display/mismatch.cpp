#include "cli/display/mismatch.h"

namespace redlock::cli {

std::optional<std::string> command_to_heal(const admin::Status& status) {
  using admin::GuardState;
  std::string options;
  int ours = 0;
  for (const admin::NodeStatus& node : status.nodes) {
    // A shell would take the brackets of an IPv6 address, or a question mark, for a pattern.
    const char* const quote = node.node.find_first_of("[? ") == std::string::npos ? "" : "'";
    // Our list of nodes is wrong, so healing would not help.
    if (node.state == GuardState::mismatched && node.cause == Cause::not_listed) return std::nullopt;
    if (node.state == GuardState::mismatched) options += " --heal " + (quote + node.node) + quote;
    if (node.state == GuardState::ready || node.state == GuardState::settling ||
        node.state == GuardState::changed)
      ++ours;
  }
  if (options.empty() || ours < status.quorum) return std::nullopt;
  return "redlock init" + options;
}

}  // namespace redlock::cli
