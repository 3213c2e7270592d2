// Finds the long locks that agents up to version 0.8 have listed, and no longer refresh. If version 0.3
// stored them, their keys expire soon unless this agent takes them over.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "agent/keeper/nodes/nodes.h"
#include "agent/keeper/nodes/repair_batch.h"

namespace redlock::keeper {

class OverdueSearch {
 public:
  using TakeOver = std::function<void(const std::string& name, RepairBatch::Done done)>;

  OverdueSearch(Nodes& nodes, TakeOver take_over);

 private:
  void search();
  void on_list(std::string_view list);
  void take_over_some();

  Nodes& nodes_;
  TakeOver take_over_;
  Nodes::Alarm alarm_;
  RepairBatch batch_;
  std::set<std::string> found_;  // by the latest search, and not yet tried
  std::set<std::string> tried_;  // since that search
};

}  // namespace redlock::keeper
