// The entry point of the CLI. The order of its first steps matters:
// - Occupy closed standard descriptors before any file is opened. Otherwise the file could get the number of
//   standard output, and printed text would go there.
// - Remove passwords from the process list before anything slow. Until then, other users can read them.
// - Block signals before the first thread starts, because threads inherit the blocked signals.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <exception>
#include <string>
#include <system_error>
#include <vector>

#include "cli/cli.h"
#include "cli/settings/settings.h"
#include "cli/system/standard_error.h"
#include "lock/os/descriptors.h"
#include "lock/os/thread.h"

namespace redlock::cli {

namespace {

Failure failure_of(const std::exception& error) {
  const auto* system = dynamic_cast<const std::system_error*>(&error);
  if (system != nullptr && system->code() == std::errc::resource_unavailable_try_again)
    return internal(fmt::format("cannot start a thread: {}", os::kThreadLimit));
  const bool full = system != nullptr && system->code() == std::errc::too_many_files_open;
  return internal(std::string(error.what()) + (full ? "; raise the open file limit (ulimit -n)" : ""));
}

// Reports an exception that ends another thread than the main one.
[[noreturn]] void on_terminate() {
  try {
    if (const auto thrown = std::current_exception()) std::rethrow_exception(thrown);
  } catch (const std::exception& error) {
    std::_Exit(Output().fail(failure_of(error)));
  }
  std::abort();
}

}  // namespace

}  // namespace redlock::cli

int main(int argc, char** argv) {
  using namespace redlock::cli;
  Output output;
  int code = number(Exit::internal);
  try {
    redlock::os::occupy_standard_descriptors();
    std::set_terminate(on_terminate);
    const std::vector<std::string> arguments(argv + std::min(argc, 1), argv + argc);
    scrub_arguments(argc, argv);
    code = run_command_line(arguments, output);
  } catch (const std::exception& error) {
    code = output.fail(failure_of(error));
  }
  flush_errors();
  return code;
}
