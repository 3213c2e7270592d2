// Tells the user what the guard has found. A wrong clock is found again every second, but is logged once a
// minute.
#pragma once

#include <optional>
#include <string>

#include "lock/client/interface/types.h"
#include "lock/core/guard/marks.h"

namespace redlock::client {

class GuardLog {
 public:
  // `config` must outlive this object.
  explicit GuardLog(const ClientConfig& config) : config_(config) {}

  void order(core::Node node, const core::GuardOrder& order, core::Instant now);
  void own_clock(bool is_fast, core::Instant now);
  // Logs those of these nodes that were usable at the previous call.
  void unusable(core::NodeSet aliases, core::NodeSet corrupt);

 private:
  void write(LogLevel level, core::Node node, const std::string& text) const;

  const ClientConfig& config_;
  core::PerNode<std::optional<core::Instant>> node_logged_at_{};
  std::optional<core::Instant> clock_logged_at_;
  core::NodeSet unusable_;
};

// For errors: says how this node's settings differ from ours, or names the nodes whose settings do.
std::string explain_mismatch(const ClientConfig& config, const core::Marks& marks, core::Node node);

}  // namespace redlock::client
