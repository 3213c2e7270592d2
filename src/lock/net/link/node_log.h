// The log lines about one node. While a node is down, the client tries to connect again and again. It logs
// the same reason only once a minute.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "lock/core/base/time.h"
#include "redlock/options.h"

namespace redlock::net {

class NodeLog {
 public:
  using Log = std::function<void(LogLevel, std::string_view)>;

  NodeLog(const Log& log, std::string label) : log_(log), label_(std::move(label)) {}

  // `where` is the address of the connected server if the Sentinels named it, otherwise empty. `shortcomings`
  // says what the server lacks, and is logged when it has changed.
  void connected(const std::string& where, const std::string& shortcomings);
  // `wait` is the time until the next attempt to connect.
  void down(const std::string& why, core::Millis wait, core::Micros now);
  // Logs a problem that does not end the connection, but only once. Call this with an empty text when the
  // problem is over, so that the next one is logged again.
  void warn_once(const std::string& why);

 private:
  static constexpr core::Millis kRepeatAfter{60000};

  void write(LogLevel level, const std::string& what);

  const Log& log_;
  std::string label_;
  std::string last_why_;
  std::string last_shortcomings_;
  std::string last_warning_;
  core::Micros logged_at_{0};
};

}  // namespace redlock::net
