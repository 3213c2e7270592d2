// Lets a command that a message advises reach the same deployment as the running one.
#pragma once

#include <string>

namespace redlock::cli {

// "redlock", followed by the client's options from the command line. It is set before any other thread
// starts.
inline std::string& own_command() {
  static std::string command = "redlock";
  return command;
}

}  // namespace redlock::cli
