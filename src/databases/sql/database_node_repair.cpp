// The part of DatabaseNode that carries out the guard's orders: it stores a new mark, or makes the node
// settle.
#include "databases/sql/access/facts.h"
#include "databases/sql/database_node.h"

namespace redlock::sql {

using End = Outcome::End;

constexpr int kRepairTries = 10;

void DatabaseNode::repair(const core::GuardOrder& order) {
  if (link_.connection() == nullptr || !tables_) return repaired(core::RepairResult::failed);
  if (order.settle) return settle(order, kRepairTries);
  link_.connection()->execute(
      driver_.dialect->remark, {mark_text(order.expected), mark_text(order.mark)},
      [this](const Outcome& outcome) {
        if (outcome.end != End::done) return repaired(core::RepairResult::failed);
        repaired(outcome.changed == 1 ? core::RepairResult::done : core::RepairResult::unneeded);
      });
}

// Reads the mark, then replaces it and makes the node settle. Starts again if another client changes the mark
// in between.
void DatabaseNode::settle(const core::GuardOrder& order, int tries) {
  if (tries == 0 || link_.connection() == nullptr) return repaired(core::RepairResult::failed);
  link_.connection()->execute(driver_.dialect->facts, {}, [this, order, tries](const Outcome& outcome) {
    const auto found = facts_of(outcome);
    if (!found || !found->reading.master || link_.connection() == nullptr)
      return repaired(core::RepairResult::failed);
    const core::Reading& reading = found->reading;
    const bool marked = reading.mark_state == core::MarkState::present;
    if (reading.mark_state == core::MarkState::garbled ||
        (marked && reading.mark.settings != order.mark.settings))
      return repaired(core::RepairResult::mismatched);
    if (marked && order.why == core::Why::lost && reading.mark == order.mark)
      return repaired(core::RepairResult::unneeded);
    const core::Millis ttl = core::settle_time(order.mark.settings.max_ttl, order.grace);
    link_.connection()->execute(driver_.dialect->settle,
                                {marked ? Parameter(mark_text(reading.mark)) : Parameter(nullptr),
                                 mark_text(order.mark), ttl.count()},
                                [this, order, tries](const Outcome& settled) {
                                  const bool done = settled.end == End::done && settled.changed == 1;
                                  done ? repaired(core::RepairResult::done) : settle(order, tries - 1);
                                });
  });
}

void DatabaseNode::repaired(core::RepairResult result) {
  later([this, result] { client().on_repaired(node_, result); });
}

}  // namespace redlock::sql
