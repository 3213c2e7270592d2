// One event of a chaos run. The processes of a run log what they do and see as lines of JSON. This structure
// is one such line. chaos/events.md describes the fields. Every field may be absent here. record.cpp reports
// events that lack a necessary field.
//
// A run has about a million events. So the JSON parser passes each field on as it reads it, without building
// a tree.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace redlock::chaos {

using Us = std::chrono::microseconds;

struct Event {
  // -1 means that the event has no such field. In a log, these numbers are never negative.
  std::int64_t t = -1;
  std::int64_t id = -1;
  std::int64_t until = -1;
  std::int64_t fence = -1;
  std::int64_t ttl_us = -1;
  std::int64_t ready = -1;
  std::int64_t count = -1;  // number of nodes, in a worker's first line
  std::int64_t permits = -1;
  std::string e;
  std::string w;
  std::string label;  // the field `id` if it is text, such as that of a fault
  std::string name;
  std::string error;
  std::string result;
  std::string to;
  std::string seen;
  // Only for a write to a register, a value that the lock protects. It says who had written the value that
  // this section read after it got the lock. Empty text: nobody.
  std::optional<std::string> read;
  std::string client;
  std::string scenario;
  std::string kind;
  std::string share;
  std::string value;
  std::string what;
  std::string proof;
  bool ok = false;
  std::vector<std::int64_t> nodes;
  std::vector<std::string> left;

  [[nodiscard]] Us at() const { return Us{t}; }
};

// Parses one line. Returns nothing if the line is not a single JSON object.
std::optional<Event> read_event(std::string_view line);

}  // namespace redlock::chaos
