#include "cli/output/log.h"

#include <fmt/format.h>
#include <unistd.h>

#include <ctime>
#include <memory>
#include <string>
#include <string_view>

#include "cli/output/json.h"
#include "cli/settings/settings.h"
#include "cli/system/advice.h"
#include "cli/system/standard_error.h"
#include "cli/system/terminal_text.h"
#include "cli/system/text.h"
#include "redlock/observer.h"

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

std::string log_time() {
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME, &now);
  return fmt::format("{}.{:03}", time_of_day(now.tv_sec), now.tv_nsec / 1000000);
}

Json log_entry(LogLevel at, std::chrono::system_clock::time_point when, std::string_view message) {
  const auto time = std::chrono::duration_cast<std::chrono::milliseconds>(when.time_since_epoch());
  return {
      {"time", utc_time(time)}, {"level", style_of(at).name}, {"message", without_command_marks(message)}};
}

// In JSON, a line about a lock has the facts as fields of their own.
Json log_entry(LogLevel at, const LockEvent& event) {
  Json json = log_entry(at, event.at, to_string(event));
  json["event"] = std::string(to_string(event.kind));
  json["lock"] = event.name;
  if (!event.token.empty()) json["token"] = event.token;
  if (!event.request_id.empty()) json["request_id"] = event.request_id;
  if (!event.note.empty()) json["note"] = event.note;
  json["waited_ms"] = in_milliseconds(event.waited);
  if (!event.token.empty()) json["held_ms"] = in_milliseconds(event.held);
  if (event.kind == LockEventKind::acquired || event.kind == LockEventKind::extended)
    json["validity_ms"] = in_milliseconds(event.valid_for);
  if (event.released) json["result"] = identifier(to_string(*event.released));
  if (event.error) json["error"] = identifier(to_string(*event.error));
  return json;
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
    const std::string text = mask_passwords(line);
    queue_error(json || verbosity > 0
                    ? beginning(at) + without_command_marks(for_terminal(text, TextKind::message)) + "\n"
                    : message_line(beginning(at), text));
  }

  void write_json(LogLevel at, const Json& entry) const {
    std::string text = line(entry);
    text.pop_back();  // write() adds the newline again, after masking passwords
    write(at, text);
  }

  [[nodiscard]] std::string beginning(LogLevel at) const {
    if (json) return {};
    const auto [name, color] = style_of(at);
    const char* const on = colored ? color : "";
    const char* const off = colored ? "\033[m" : "";
    if (verbosity > 0) return fmt::format("{} {}{:<7}{} ", log_time(), on, name, off);
    // On a terminal, the line begins with codes that erase the progress line; see progress.h.
    return fmt::format("{}{}redlock:{}", ::isatty(STDERR_FILENO) == 1 ? "\r\033[K" : "", on, off);
  }
};

class LogObserver final : public Observer {
 public:
  explicit LogObserver(Log log) : log_(log) {}
  void on_lock(const LockEvent& event) override {
    if (event.kind == LockEventKind::requested) return;  // no log needs it
    if (const LogLevel at = log_level(event); log_.wants(at)) log_.write_json(at, log_entry(at, event));
  }
  [[nodiscard]] bool logs_locks() const override { return true; }

 private:
  Log log_;
};

}  // namespace

void set_log(ClientOptions& client, int verbosity, bool json, const Output& output) {
  if (verbosity == 0 && output.quiet) {
    client.log = [](LogLevel, std::string_view) {};  // without one, the library reports outages on stderr
    client.log_level = LogLevel::error;
    return;
  }
  const Log log{verbosity, json, output.colored(STDERR_FILENO)};
  client.log_level = log.wants(LogLevel::trace) ? LogLevel::trace : LogLevel::info;
  client.log = [log](LogLevel at, std::string_view line) {
    if (!log.wants(at)) return;
    log.json ? log.write_json(at, log_entry(at, std::chrono::system_clock::now(), line))
             : log.write(at, line);
  };
  if (json && verbosity > 0) client.observer = std::make_shared<LogObserver>(log);
}

}  // namespace redlock::cli
