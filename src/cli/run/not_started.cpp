// Explains why a command could not be started. exec() fails with ENOENT if the file is missing, and also if
// the interpreter that its first line names is missing. This file finds out which.
#include "cli/run/not_started.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>
#include <utility>

#include "cli/settings/settings.h"
#include "cli/system/advice.h"
#include "cli/system/text.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

// Returns the path of the command's file. If `command` is no path, searches the directories of PATH for a
// file that permits the access `mode`. Returns an empty text if there is none.
std::string file_of(const std::string& command, int mode) {
  if (command.find('/') != std::string::npos) return ::access(command.c_str(), F_OK) == 0 ? command : "";
  const std::string directories = environment("PATH").value_or("");
  for (const std::string_view directory : split(directories, ':')) {
    std::string path = std::string(directory.empty() ? "." : directory) + "/" + command;
    if (::access(path.c_str(), mode) == 0) return path;
  }
  return {};
}

// Returns the first line of the file without its newline. Reads only 256 bytes, as the kernel does to find
// the interpreter.
std::string first_line(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string line(256, '\0');
  file.read(line.data(), static_cast<std::streamsize>(line.size()));
  line.resize(static_cast<std::size_t>(file.gcount()));
  if (line.starts_with("\xef\xbb\xbf")) line.erase(0, 3);
  return line.substr(0, line.find('\n'));
}

std::string windows_lines(const std::string& path) {
  return fmt::format(
      "'{}': interpreter not found because the script has Windows line endings; to convert them, run: {}",
      printable(path), advised({"sed", "-i", "s/\\r$//", path}));
}

std::string why_missing(const std::string& command) {
  const std::string shown = printable(command);
  if (command.empty()) return "cannot run '': the command is empty; check for an unset variable";
  const std::string path = file_of(command, X_OK);
  if (path.empty() && command.find_first_of(" \t\n|&;<>$`*?") != std::string::npos)
    return fmt::format("'{}': command not found; to run a shell command, use: {}", shown,
                       advised({"--", "sh", "-c", command}));
  if (path.empty() && command.find('/') != std::string::npos) return fmt::format("'{}': no such file", shown);
  if (path.empty())
    return fmt::format("'{}': command not found; use its full path, or add its directory to PATH", shown);
  const std::string line = first_line(path);
  const bool script = line.starts_with("#!");
  if (script && line.ends_with('\r')) return windows_lines(path);
  const std::string_view interpreter = script ? trimmed(std::string_view(line).substr(2)) : "";
  if (!interpreter.empty())
    return fmt::format("'{}': interpreter '{}' not found; install it, or correct the #! line",
                       printable(path), printable(interpreter.substr(0, interpreter.find(' '))));
  return fmt::format(
      "'{}': a required loader or library is missing; the program may have been built for another system",
      printable(path));
}

}  // namespace

Failure not_started(const std::string& command, int error) {
  std::error_code ignored;
  // If a directory of PATH is not accessible, exec() fails with EACCES even if no directory has the command.
  // Report a missing command then, not a missing permission.
  const bool nowhere = command.find('/') == std::string::npos && file_of(command, F_OK).empty();
  if (error == ENOENT || (error == EACCES && nowhere))
    return {kNotFound, "not_found", why_missing(command), {}};
  std::string line =
      fmt::format("'{}': cannot start the command: {}; check that the file is a valid executable",
                  printable(command), std::strerror(error));
  const std::string path = file_of(command, F_OK);
  if (error == EACCES && std::filesystem::is_regular_file(path, ignored) && ::access(path.c_str(), X_OK) != 0)
    line += fmt::format(". To make it executable, run: {}", advised({"chmod", "+x", path}));
  return {number(Exit::not_executable), "not_executable", std::move(line), {}};
}

std::optional<std::string> why_not_found(const std::string& command) {
  const std::string path = file_of(command, X_OK);
  const std::string line = first_line(path);
  if (!line.starts_with("#!") || !line.ends_with('\r')) return std::nullopt;
  return windows_lines(path);
}

}  // namespace redlock::cli
