// Shows locks in your traces: one span for each wait for a lock, and one for the time that the lock was held.
// Copy this file if your program has no OpenTelemetry SDK. With an SDK, make the same spans in on_lock().
//
// Pass the W3C traceparent of the current request, such as the HTTP header of that name, with each call:
//
//   options.observer = std::make_shared<SpanWriter>("/var/log/shop/spans.jsonl", "shop");
//   manager->acquire("stock:42", {.request_id = traceparent});
//
// Each line of the file is one span in the JSON format of OTLP. The OpenTelemetry Collector reads such files
// with its receiver `otlpjsonfile`.
#pragma once

#include <redlock/observer.h>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <fstream>
#include <nlohmann/json.hpp>
#include <optional>
#include <random>
#include <regex>
#include <string>
#include <system_error>
#include <utility>

// The ids of a request's trace and of its current span, as hexadecimal digits.
struct TraceParent {
  std::string trace;
  std::string span;
};

// Reads a traceparent, such as 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01. The result is empty
// if the text is not valid, or if the trace is not recorded. See https://www.w3.org/TR/trace-context/.
inline std::optional<TraceParent> read_traceparent(const std::string& text) {
  static const std::regex form("([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]([0-9a-f])(-.*)?");
  std::smatch part;
  if (!std::regex_match(text, part, form)) return {};
  const std::string version = part[1];
  TraceParent parent{part[2], part[3]};
  const auto zeros = [](const std::string& id) { return id.find_first_not_of('0') == std::string::npos; };
  // Only later versions than 00 may have further fields. There is no version ff.
  if (version == "ff" || (version == "00" && part[5].matched) || zeros(parent.trace) || zeros(parent.span))
    return {};
  const bool recorded = std::stoi(part[4], nullptr, 16) % 2 == 1;
  if (!recorded) return {};
  return parent;
}

class SpanWriter final : public redlock::Observer {
 public:
  // Appends to the file. Throws std::system_error if it cannot be opened. `service` is the name of your
  // program in the traces.
  SpanWriter(const std::string& path, std::string service)
      : file_(path, std::ios::app), service_(std::move(service)) {
    if (!file_) throw std::system_error(errno, std::generic_category(), path);
  }

  void on_lock(const redlock::LockEvent& event) override {
    using Kind = redlock::LockEventKind;
    // Other calls belong to no trace, so nobody would find their spans.
    const auto parent = read_traceparent(event.request_id);
    if (!parent) return;
    if (event.kind == Kind::acquired || event.kind == Kind::refused)
      write(event, *parent, "wait for lock", event.waited);
    if (event.kind == Kind::released || event.kind == Kind::detached || event.kind == Kind::lost)
      write(event, *parent, "hold lock", event.held);
  }

 private:
  using Json = nlohmann::json;

  void write(const redlock::LockEvent& event, const TraceParent& parent, const char* name,
             std::chrono::microseconds took) {
    constexpr int kInternal = 1;  // SPAN_KIND_INTERNAL
    constexpr int kError = 2;     // STATUS_CODE_ERROR
    Json attributes = Json::array({attribute("redlock.name", event.name)});
    if (!event.token.empty()) attributes.push_back(attribute("redlock.token", event.token));
    if (!event.note.empty()) attributes.push_back(attribute("redlock.note", event.note));
    Json status = Json::object();
    if (event.error) {
      attributes.push_back(attribute("error.type", std::string(to_string(*event.error))));
      status = {{"code", kError}, {"message", event.message}};
    }
    const Json span{{"traceId", parent.trace},
                    {"spanId", new_id()},
                    {"parentSpanId", parent.span},
                    {"name", name},
                    {"kind", kInternal},
                    {"startTimeUnixNano", nanoseconds(event.at - took)},
                    {"endTimeUnixNano", nanoseconds(event.at)},
                    {"attributes", attributes},
                    {"status", status}};
    const Json scope{{"scope", {{"name", "redlock"}}}, {"spans", Json::array({span})}};
    const Json resource = Json::object({{"attributes", Json::array({attribute("service.name", service_)})}});
    const Json spans = Json::object({{"resource", resource}, {"scopeSpans", Json::array({scope})}});
    const Json line = Json::object({{"resourceSpans", Json::array({spans})}});
    // The name of a lock may have any bytes, but JSON only UTF-8. std::endl also flushes, for the collector.
    file_ << line.dump(-1, ' ', false, Json::error_handler_t::replace) << std::endl;
  }

  static Json attribute(const char* key, const std::string& value) {
    return {{"key", key}, {"value", {{"stringValue", value}}}};
  }

  // OTLP writes integers of 64 bits as text, since many JSON readers would round them.
  static std::string nanoseconds(std::chrono::system_clock::time_point time) {
    return std::to_string(
        std::chrono::duration_cast<std::chrono::nanoseconds>(time.time_since_epoch()).count());
  }

  // Returns 8 random bytes as hexadecimal digits.
  std::string new_id() {
    constexpr int kDigits = 16;
    std::string id;
    while (id.size() < kDigits) id += "0123456789abcdef"[random_() % 16];
    return id;
  }

  std::ofstream file_;
  std::string service_;
  std::random_device random_;
};
