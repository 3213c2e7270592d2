// Limits the takes in flight, so that extensions and releases do not wait behind thousands of them (rule L14
// in docs/internals/protocol.md). Redis commands have no deadline, so the others start in order of arrival.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "agent/keeper/nodes/nodes.h"
#include "lock/client/flow/send_window.h"

namespace redlock::keeper {

class TakeWindow {
 public:
  explicit TakeWindow(Nodes& nodes) : nodes_(nodes), window_(nodes.host(), 1, kInitialLimit) {}

  // Returns true if a take may start now. Otherwise, pass it to wait(). Either way, report its end.
  [[nodiscard]] bool admit();
  // For a take that must not wait, but adds to the load. Report its end too.
  void count();
  // `start` gets an error if the take must fail instead. Do not report the end of such a take.
  using Start = std::function<void(const std::optional<std::string>& error)>;
  void wait(Start start) { waiting_.push_back(std::move(start)); }
  void on_ended(const std::optional<std::string>& error);

 private:
  static constexpr int kInitialLimit = 256;

  [[nodiscard]] bool take_room();

  Nodes& nodes_;
  client::SendWindow window_;  // a take ends with its majority, so all nodes count as one
  std::deque<Start> waiting_;
  int failures_ = 0;  // in a row
  int exposed_ = 0;   // the takes that were in flight at the first of them
};

}  // namespace redlock::keeper
