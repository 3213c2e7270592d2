// Runs a shell command and collects its output, hidden from the rest of the CLI. `redlock run` waits for all
// its children, and takes them for processes that its own command has left behind. It never sees these.
//
// The command has no terminal, and /dev/null as standard input and error. It inherits no other descriptor.
// Its process group is killed when it takes too long, and when this process ends in any way.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "redlock/result.h"

namespace redlock::cli {

// Blocks until the shell has ended. Any thread may call this. The error contains nothing that the command
// printed.
expected<std::string, std::string> run_hidden(const std::string& command,
                                              std::vector<std::string> environment,
                                              std::chrono::milliseconds timeout);

// Makes running and later calls of run_hidden() fail at once. Call it when the CLI is asked to terminate,
// since other threads may be waiting for a command's output.
void end_hidden_commands();

}  // namespace redlock::cli
