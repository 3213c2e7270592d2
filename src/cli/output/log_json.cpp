#include "cli/output/log_json.h"

#include <utility>

#include "cli/display/json_values.h"

namespace redlock::cli {

namespace {

const char* name_of(LogLevel level) {
  switch (level) {
    case LogLevel::trace:
      return "trace";
    case LogLevel::info:
      return "info";
    case LogLevel::warning:
      return "warning";
    case LogLevel::error:
      return "error";
  }
  return "";
}

Json entry(LogLevel at, std::chrono::system_clock::time_point when, std::string_view message) {
  const auto time = std::chrono::duration_cast<std::chrono::milliseconds>(when.time_since_epoch());
  return {{"time", utc_time(time)}, {"level", name_of(at)}, {"message", std::string(message)}};
}

// Removes the newline, because the logger adds its own.
std::string without_end(std::string line) {
  line.pop_back();
  return line;
}

class LogObserver final : public Observer {
 public:
  explicit LogObserver(std::function<void(LogLevel, const LockEvent&)> write) : write_(std::move(write)) {}
  void on_lock(const LockEvent& event) override {
    if (event.kind != LockEventKind::requested) write_(log_level(event), event);
  }
  [[nodiscard]] bool logs_locks() const override { return true; }

 private:
  std::function<void(LogLevel, const LockEvent&)> write_;
};

}  // namespace

std::string log_json(LogLevel at, std::string_view message) {
  return without_end(line(entry(at, std::chrono::system_clock::now(), message)));
}

std::string log_json(LogLevel at, const LockEvent& event) {
  Json json = entry(at, event.at, to_string(event));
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
  return without_end(line(json));
}

std::shared_ptr<Observer> observe_for_log(std::function<void(LogLevel, const LockEvent&)> write) {
  return std::make_shared<LogObserver>(std::move(write));
}

}  // namespace redlock::cli
