// Limits the takes in flight, so that extensions and releases do not wait behind thousands of them (rule L14
// in docs/internals/protocol.md). Redis commands have no deadline, so the others start in order of arrival.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "agent/keeper/nodes/nodes.h"
#include "lock/client/nodes/send_window.h"

namespace redlock::keeper {

class TakeWindow {
 public:
  // A take that waits does not fail, so the initial limit needs no minimum.
  explicit TakeWindow(Nodes& nodes) : nodes_(nodes), window_(nodes.host(), 1, 1) {}

  // Returns true if a take may start now. Otherwise, pass it to wait(). Either way, report its end.
  [[nodiscard]] bool admit();
  void wait(std::function<void()> start) { waiting_.push_back(std::move(start)); }
  void on_ended(bool has_failed);

 private:
  [[nodiscard]] bool take_room();

  Nodes& nodes_;
  client::SendWindow window_;  // a take ends with its majority, so all nodes count as one
  std::deque<std::function<void()>> waiting_;
};

}  // namespace redlock::keeper
