#include "cli/output/log.h"

#include <fmt/format.h>
#include <unistd.h>

#include <ctime>
#include <string>
#include <string_view>

#include "cli/output/log_json.h"
#include "cli/settings/secrets.h"
#include "cli/system/standard_error.h"

namespace redlock::cli {

namespace {

struct LevelStyle {
  const char* name;
  const char* color;
};

LevelStyle style_of(LogLevel level) {
  switch (level) {
    case LogLevel::trace:
      return {"trace", "\033[37m"};
    case LogLevel::info:
      return {"info", "\033[32m"};
    case LogLevel::warning:
      return {"warning", "\033[33m\033[1m"};
    case LogLevel::error:
      break;
  }
  return {"error", "\033[31m\033[1m"};
}

std::string time_of_day() {
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME, &now);
  std::tm local{};
  ::localtime_r(&now.tv_sec, &local);
  return fmt::format("{:02}:{:02}:{:02}.{:03}", local.tm_hour, local.tm_min, local.tm_sec,
                     now.tv_nsec / 1000000);
}

struct Log {
  int verbosity;
  bool json;
  bool colored;

  [[nodiscard]] bool wants(LogLevel at) const {
    if (verbosity == 0) return at == LogLevel::error;
    return verbosity > 1 || at != LogLevel::trace;
  }
  void write(LogLevel at, std::string_view line) const {
    queue_error(beginning(at) + mask_passwords(line) + "\n");
  }

  [[nodiscard]] std::string beginning(LogLevel at) const {
    if (json) return {};
    const auto [name, color] = style_of(at);
    const char* const on = colored ? color : "";
    const char* const off = colored ? "\033[m" : "";
    if (verbosity > 0) return fmt::format("{} {}{:<7}{} ", time_of_day(), on, name, off);
    // On a terminal, the line begins with codes that erase the progress line; see progress.h.
    return fmt::format("{}{}redlock:{} ", ::isatty(STDERR_FILENO) == 1 ? "\r\033[K" : "", on, off);
  }
};

}  // namespace

void set_log(ClientOptions& client, int verbosity, bool json, const Output& output) {
  if (verbosity == 0 && output.quiet) return;
  const Log log{verbosity, json, output.colored(STDERR_FILENO)};
  client.log = [log](LogLevel at, std::string_view line) {
    if (log.wants(at)) log.write(at, log.json ? log_json(at, line) : std::string(line));
  };
  if (json && verbosity > 0)
    client.observer = observe_for_log([log](LogLevel at, const LockEvent& event) {
      if (log.wants(at)) log.write(at, log_json(at, event));
    });
}

}  // namespace redlock::cli
