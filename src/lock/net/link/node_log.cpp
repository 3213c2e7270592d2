#include "lock/net/link/node_log.h"

#include <cstdio>

namespace redlock::net {
namespace {

std::string next_try_text(core::Millis wait) {
  if (wait == core::Millis{0}) return "retrying now";
  if (wait < std::chrono::seconds(1)) return "retrying in " + std::to_string(wait.count()) + " ms";
  char text[32];
  std::snprintf(text, sizeof text, "retrying in %.1f s", static_cast<double>(wait.count()) / 1000.0);
  return text;
}

}  // namespace

void NodeLog::connected(const std::string& where, const std::string& shortcomings) {
  last_why_.clear();
  write(LogLevel::info, where.empty() ? "connected" : "connected to " + where);
  if (shortcomings != last_shortcomings_ && !shortcomings.empty()) write(LogLevel::warning, shortcomings);
  last_shortcomings_ = shortcomings;
}

void NodeLog::down(const std::string& why, core::Millis wait, core::Micros now) {
  if (why == last_why_ && now - logged_at_ < kRepeatAfter) return;
  logged_at_ = now;
  last_why_ = why;
  write(LogLevel::warning, why + "; " + next_try_text(wait));
}

void NodeLog::warn_once(const std::string& why) {
  if (!why.empty() && last_warning_.empty()) write(LogLevel::warning, why);
  last_warning_ = why;
}

void NodeLog::write(LogLevel level, const std::string& what) {
  if (log_) log_(level, "node " + label_ + ": " + what);
}

}  // namespace redlock::net
