// Compares the nodes' indexes of long locks (storage/core/long_index.h), page by page and continuously,
// and repairs what differs. It is slow while the nodes agree, and fast as long as its repairs help. Each page
// goes through these steps:
//
//   step     | reads the page, and then
//   find     | goes to the next page if it has no defects
//   confirm  | repairs the defects that are still there; the others were writes under way
//   verify   | speeds the audit up if there are fewer defects now
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "agent/keeper/jobs/lock.h"
#include "agent/keeper/nodes/repair_batch.h"
#include "storage/core/long_index.h"

namespace redlock::keeper {

class Audit {
 public:
  using Repair = std::function<void(const std::string& name, Token token, RepairBatch::Done done)>;

  // Keeps LockContext::stored_long_locks and LockContext::quota up to date.
  Audit(LockContext& context, Repair repair);

 private:
  enum class Step : std::uint8_t { find, confirm, verify };

  void read_page(Step step);
  void on_page(Step step);
  void estimate_total(const core::IndexPages& pages);
  void repair();
  void next_page(const core::IndexPages& pages);

  LockContext& context_;
  Nodes& nodes_;
  Repair repair_;
  Nodes::Alarm alarm_;
  RepairBatch batch_;
  core::IndexCursor cursor_;
  SharedRound round_;
  NodeSet late_;                       // nodes that did not answer the previous request
  std::vector<core::Defect> defects_;  // of this page
  Instant pass_began_;
  int fast_passes_ = 0;  // including this one
};

}  // namespace redlock::keeper
