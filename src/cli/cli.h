// The CLI, `redlock`. It runs programs under a lock, inspects and administers nodes, and starts the agent and
// the exporter. Like any application, it acquires locks through the public headers in include/redlock.
//
// Start with cli.cpp, which takes a command line from parsing to the exit code. Then read a short command,
// such as commands/release.cpp. The directories, in reading order:
//
//   commands   one file per command: its help text, arguments, checks, execution and output
//   parse      the Command type, the parser, --help, and the options for the library's client
//   settings   the table of options, and their values from the command line, the environment and the file
//   output     results, errors, logs and JSON
//   display    tables and full-screen views
//   acquire    waiting for a lock and explaining a refusal, for `acquire` and `run`
//   run        supervising a process, so that it never outlives its lease
//   list, top, agent, exporter    the larger parts of those commands
//   health     the HTTP server for --health and metrics
//   password   --password-command
//   system     signals, terminals, descriptors and text
//   pages      a tool that writes the commands and options into the manual
//   units      systemd units
#pragma once

#include <string>
#include <vector>

#include "cli/output/output.h"

namespace redlock::cli {

// Executes a command line and returns the exit code. `arguments` is argv without the name of the executable.
// Call it once, before any thread has started.
int run_command_line(const std::vector<std::string>& arguments, Output& output);

}  // namespace redlock::cli
