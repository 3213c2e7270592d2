// Defines the default member functions of Observer, which do nothing, and converts its events to text.
#include "redlock/observer.h"

#include "lock/core/base/duration_text.h"
#include "redlock/name.h"
#include "redlock/options.h"

namespace redlock {
namespace {

std::string text_of(std::chrono::microseconds time) {
  return core::duration_text(std::chrono::floor<std::chrono::milliseconds>(time));
}

// How long a lease is valid. Rounded down, so that the text never names more time than is left.
std::string validity_of(const LockEvent& event) {
  using std::chrono::floor;
  if (event.valid_for < std::chrono::seconds(1)) return text_of(event.valid_for);
  return core::duration_text(floor<std::chrono::seconds>(event.valid_for));
}

// What happened, without the name of the lock and the ids.
std::string what_happened(const LockEvent& event) {
  const std::string why =
      event.message.empty() && event.error ? std::string(to_string(*event.error)) : event.message;
  switch (event.kind) {
    case LockEventKind::requested:
      return "requested";
    case LockEventKind::acquired:
      return "acquired after " + text_of(event.waited) + ", valid for " + validity_of(event);
    case LockEventKind::refused:
      return "not acquired after " + text_of(event.waited) + ": " + why;
    case LockEventKind::extended:
      return "extended, valid for " + validity_of(event);
    case LockEventKind::not_extended:
      return "not extended, still valid for " + validity_of(event) + ": " + why;
    case LockEventKind::released:
      if (event.released == Released::already_gone)
        return "release skipped after " + text_of(event.held) + ": this client no longer holds the lock";
      if (event.released == Released::unknown)
        return "released after " + text_of(event.held) + ", but too few nodes confirmed the release";
      return "released after " + text_of(event.held);
    case LockEventKind::detached:
      return "detached after " + text_of(event.held) + ", valid for " + validity_of(event);
    case LockEventKind::lost:
      return "lost after " + text_of(event.held) + ": " + why;
  }
  return "?";
}

}  // namespace

Observer::~Observer() = default;
void Observer::on_lock(const LockEvent& /*event*/) {}
void Observer::on_node(const NodeEvent& /*event*/) {}
void Observer::on_dropped(std::uint64_t /*events*/) {}
bool Observer::logs_locks() const {
  return false;
}

std::string_view to_string(LockEventKind kind) {
  switch (kind) {
    case LockEventKind::requested:
      return "requested";
    case LockEventKind::acquired:
      return "acquired";
    case LockEventKind::refused:
      return "refused";
    case LockEventKind::extended:
      return "extended";
    case LockEventKind::not_extended:
      return "not_extended";
    case LockEventKind::released:
      return "released";
    case LockEventKind::detached:
      return "detached";
    case LockEventKind::lost:
      return "lost";
  }
  return "?";
}

LogLevel log_level(const LockEvent& event) {
  switch (event.kind) {
    case LockEventKind::lost:
      return LogLevel::warning;
    case LockEventKind::released:
      return event.released == Released::already_gone ? LogLevel::warning : LogLevel::trace;
    case LockEventKind::not_extended:
      return LogLevel::info;
    default:
      return LogLevel::trace;
  }
}

std::string to_string(const LockEvent& event) {
  std::string ids;
  const auto add = [&ids](std::string_view title, std::string_view value) {
    if (value.empty()) return;
    ids += (ids.empty() ? " (" : ", ") + std::string(title) + ' ' + printable(value);
  };
  add("token", event.token);
  add("request", event.request_id);
  if (!ids.empty()) ids += ')';
  return "lock " + printable(event.name) + ": " + what_happened(event) + ids;
}

}  // namespace redlock
