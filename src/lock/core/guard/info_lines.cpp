#include "lock/core/guard/info_lines.h"

namespace redlock::core {

std::string describe_missing(InfoLines missing) {
  std::string names;
  for (std::size_t i = 0; i < kInfoLines.size(); ++i) {
    if (!missing.has(static_cast<InfoLine>(i))) continue;
    names += names.empty() ? "" : " or ";
    names += kInfoLines[i];
  }
  return "the node's INFO reply has no " + names +
         ", so the guard cannot tell whether the node has lost any locks";
}

}  // namespace redlock::core
