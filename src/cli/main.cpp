// The program `redlock`. The order of its first steps matters:
// - Occupy closed standard descriptors before any file is opened. Otherwise the file could get the number of
//   standard output, and printed text would go there.
// - Remove passwords from the process list before anything slow. Until then, other users can read them.
// - Block signals before the first thread starts, because threads inherit the blocked signals.
#include <fmt/format.h>

#include <cstdlib>
#include <exception>
#include <string>
#include <system_error>
#include <variant>
#include <vector>

#include "cli/output/commands.h"
#include "cli/output/log.h"
#include "cli/parse/command_line.h"
#include "cli/settings/option_names.h"
#include "cli/settings/secrets.h"
#include "cli/system/standard_error.h"
#include "lock/config/text/setting_name.h"
#include "lock/os/descriptors.h"
#include "lock/os/thread.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

// Runs the command. `run`, `acquire`, `break`, `exporter`, `agent`, `bench`, `probe` and `replace` handle signals
// themselves, because they hold or wait for something. So do `top` and `status --watch`, which must restore the terminal.
// The other commands are short and leave nothing behind when a signal ends them.
int dispatch(Arguments& arguments, Output& output) {
  const bool waits = std::holds_alternative<RunArguments>(arguments.command) ||
                     std::holds_alternative<AcquireArguments>(arguments.command) ||
                     std::holds_alternative<BreakArguments>(arguments.command) ||
                     std::holds_alternative<ExporterArguments>(arguments.command) ||
                     std::holds_alternative<AgentArguments>(arguments.command) ||
                     std::holds_alternative<BenchArguments>(arguments.command) ||
                     std::holds_alternative<ProbeArguments>(arguments.command) ||
                     std::holds_alternative<ReplaceArguments>(arguments.command);
  const auto* status = std::get_if<StatusArguments>(&arguments.command);
  const bool watches =
      (status != nullptr && status->watch) || std::holds_alternative<TopArguments>(arguments.command);
  std::optional<Signals> signals;
  if (waits || watches) signals.emplace();
  output.verbose = arguments.verbosity > 0;
  set_log(arguments.client, arguments.verbosity, arguments.json_log, output);
  const ClientOptions& client = arguments.client;
  for (const std::string& line : arguments.warnings) output.note(line);
  if (arguments.verbosity > 0 && !arguments.config_file.empty())
    output.note("using configuration file " + printable(arguments.config_file));
  if ((client.nodes.size() % 2 == 0 && !client.nodes.empty()) || !client.tls.verify) {
    // An unusual prefix may be intentional, so only -v and doctor report it.
    ClientOptions without_prefix = client;
    without_prefix.prefix.clear();
    for (const std::string& line : warnings(without_prefix)) output.note(line);
  }

  struct Visitor {
    const ClientOptions& client;
    std::optional<Signals>& signals;
    Output& output;
    int operator()(const RunArguments& a) const { return run(client, a, *signals, output); }
    int operator()(const AcquireArguments& a) const { return acquire(client, a, *signals, output); }
    int operator()(const ExtendArguments& a) const { return extend(client, a, output); }
    int operator()(const ReleaseArguments& a) const { return release(client, a, output); }
    int operator()(const InspectArguments& a) const { return inspect(client, a, output); }
    int operator()(const ListArguments& a) const { return list(client, a, output); }
    int operator()(const TopArguments& a) const { return top(client, a, *signals, output); }
    int operator()(const StatusArguments& a) const {
      return cli::status(client, a, signals ? &*signals : nullptr, output);
    }
    int operator()(const DoctorArguments& a) const { return doctor(client, a, output); }
    int operator()(const ExporterArguments& a) const { return exporter(client, a, *signals, output); }
    int operator()(const AgentArguments& a) const { return agent(client, a, *signals, output); }
    int operator()(const BenchArguments& a) const { return bench(client, a, *signals, output); }
    int operator()(const InitArguments& a) const { return init(client, a, output); }
    int operator()(const BreakArguments& a) const { return break_lock(client, a, *signals, output); }
    int operator()(const ReplaceArguments& a) const { return replace(client, a, *signals, output); }
    int operator()(const ProbeArguments& a) const { return probe(client, a, *signals, output); }
    int operator()(const HealthArguments& a) const { return health(a, output); }
    int operator()(const SlotsArguments& /*a*/) const { return slots(client, output); }
    int operator()(const ConfigArguments& a) const { return config(a, output); }
  };
  const int code = std::visit(Visitor{client, signals, output}, arguments.command);
  // After ^C, end by that signal and not with an exit code, so that a shell ends its loop, too. `break` is an
  // exception: a program may answer its question through a terminal, and then needs the exit code.
  const bool talks = std::holds_alternative<BreakArguments>(arguments.command);
  const int signal = signals && !talks ? signals->ended_by() : 0;
  if (signal != 0 && signals->typed(signal) && code == kSignalBase + signal) {
    flush_errors();
    signals->die_of(signal);
  }
  return code;
}

int start(const std::vector<std::string>& words, Output& output) {
  auto arguments = parse_command_line(words, output);
  if (arguments) return dispatch(*arguments, output);
  const Stop& stop = arguments.error();
  for (const std::string& line : stop.warnings) output.note(line);
  if (stop.text.empty()) return output.fail(stop.failure);
  return number(output.print(stop.text) ? Exit::ok : Exit::internal);
}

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
    redlock::options::program_setting_name = option_for;
    const std::vector<std::string> words(argv + std::min(argc, 1), argv + argc);
    scrub_arguments(argc, argv);
    code = start(words, output);
  } catch (const std::exception& error) {
    code = output.fail(failure_of(error));
  }
  flush_errors();
  return code;
}
