// Prints everything that the CLI itself says. Results go to standard output, errors to standard error as
// one line, which is folded only on a terminal. With --json the error is printed to standard output as well,
// always in this form:
//   {"error": {"code": "contended", "message": "...", "nodes": [{"node", "vote", "ms", "error"}, ...]}}
#pragma once

#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "cli/system/exit_code.h"
#include "redlock/error.h"
#include "redlock/options.h"

namespace redlock::cli {

enum class Color { automatic, always, never };

struct Failure {
  int exit = number(Exit::internal);
  std::string code = "internal";  // for --json
  std::string message;            // one line, without "redlock: "
  std::vector<NodeReport> nodes;
};

Failure usage(std::string message);
Failure internal(std::string message);
// Returns a failure with the usual exit code for `code`.
Failure failure(ErrorCode code, std::string message, std::vector<NodeReport> nodes = {});
// For work that was given up after a signal, or at the user's request.
Failure cancelled(int exit, std::string message);
// Describes an error of the library. `name` is that of the lock, if the call was about one.
Failure failure(const ClientOptions& client, const Error& error, std::string_view name = {});

// Whether a node has refused the credentials, or the user lacks a permission.
constexpr bool is_denied(Cause cause) {
  return cause == Cause::authentication || cause == Cause::permission;
}

// Returns the message as it is written to standard error. `label` is "redlock:", with any terminal codes.
std::string message_line(std::string_view label, std::string_view message);

class Output {
 public:
  bool json = false;
  bool quiet = false;
  bool verbose = false;
  Color color = Color::automatic;
  // See options::guessed_server(). fail() clears it, and prints it if the nodes could not be used.
  std::string guessed_server;
  [[nodiscard]] bool doubts_server_type() const;

  // Prints the failure and returns the exit code.
  int fail(const Failure& failure);
  // Call this when standard output belongs to the command of `run`, or already has the result. Errors then go
  // to standard error only.
  void leave_stdout() { stdout_is_ours_ = false; }
  // Prints one line to standard error, unless -q is given.
  void note(std::string_view line) const;
  // Prints a question to standard error.
  static void prompt(std::string_view text);
  // Prints what a question is about to standard error.
  static void show(std::string_view table);
  // Prints all of `text`. If that fails, prints the error and returns false. A thread that does not read the
  // signals passes `stop` to end the wait for a full pipe.
  [[nodiscard]] bool print(std::string_view text, const std::stop_token& stop = {});
  // The same without for_terminal(), for code whose meaning an escape would change.
  [[nodiscard]] bool print_verbatim(std::string_view text, const std::stop_token& stop = {});
  // Prints a command's result. Returns the exit code: `code`, unless printing fails.
  [[nodiscard]] int finish(std::string_view text, Exit code = Exit::ok) {
    return number(print(text) ? code : Exit::internal);
  }

  [[nodiscard]] bool colored(int descriptor) const;

 private:
  bool stdout_is_ours_ = true;
};

}  // namespace redlock::cli
