// Log lines as JSON, for --log-format json: one object for each line. Lines about locks have the facts as
// fields of their own.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "redlock/observer.h"
#include "redlock/options.h"

namespace redlock::cli {

std::string log_json(LogLevel at, std::string_view line);
std::string log_json(LogLevel at, const LockEvent& event);

// Returns an observer that passes each event of a lock to `write`, except `requested`, which no log needs.
std::shared_ptr<Observer> observe_for_log(std::function<void(LogLevel, const LockEvent&)> write);

}  // namespace redlock::cli
