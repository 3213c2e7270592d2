// Finds long locks whose agent no longer refreshes them, so that another agent takes them over. Otherwise no
// agent would replay them after a failover, and the keys of those that version 0.3 stored would expire.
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
