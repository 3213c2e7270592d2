// How a database carries out the guard's orders: it replaces the mark, and makes the node settle.
#include "databases/sql/access/facts.h"
#include "databases/sql/database_node.h"

namespace redlock::sql {
namespace {

using End = Outcome::End;

constexpr int kOrderTries = 10;

}  // namespace

void DatabaseNode::carry_out(const core::GuardOrder& order) {
  ++open_orders_;
  if (link_.connection() == nullptr || !tables_) return order_ended(core::OrderResult::failed);
  if (order.settle) return settle(order, kOrderTries);
  link_.connection()->execute(
      driver_.dialect->remark, {mark_text(order.expected), mark_text(order.mark)},
      [this](const Outcome& outcome) {
        if (outcome.end != End::done) return order_ended(core::OrderResult::failed);
        order_ended(outcome.changed == 1 ? core::OrderResult::done : core::OrderResult::unneeded);
      });
}

// Reads the mark, then replaces it and makes the node settle. Starts again if another client changes the mark
// in between.
void DatabaseNode::settle(const core::GuardOrder& order, int tries) {
  if (tries == 0 || link_.connection() == nullptr) return order_ended(core::OrderResult::failed);
  link_.connection()->execute(driver_.dialect->facts, {}, [this, order, tries](const Outcome& outcome) {
    const auto found = facts_of(outcome);
    if (!found || !found->reading.master || link_.connection() == nullptr)
      return order_ended(core::OrderResult::failed);
    const core::Reading& reading = found->reading;
    const bool marked = reading.mark_state == core::MarkState::present;
    if (reading.mark_state == core::MarkState::garbled ||
        (marked && reading.mark.settings != order.mark.settings))
      return order_ended(core::OrderResult::mismatched);
    if (marked && order.why == core::Why::lost && reading.mark == order.mark)
      return order_ended(core::OrderResult::unneeded);
    if (marked && reading.mark.server != found->server &&
        !link_.connection()->may_replace(mark_text(reading.mark))) {
      link_.cut("the guard's mark names another server");
      return order_ended(core::OrderResult::failed);
    }
    const core::Millis ttl = core::settle_time(order.mark.settings.max_ttl, order.grace);
    link_.connection()->execute(driver_.dialect->settle,
                                {marked ? Parameter(mark_text(reading.mark)) : Parameter(nullptr),
                                 mark_text(order.mark), ttl.count()},
                                [this, order, tries](const Outcome& settled) {
                                  const bool done = settled.end == End::done && settled.changed == 1;
                                  done ? order_ended(core::OrderResult::done) : settle(order, tries - 1);
                                });
  });
}

void DatabaseNode::order_ended(core::OrderResult result) {
  --open_orders_;
  later([this, result] { client().on_order_result(node_, result); });
}

}  // namespace redlock::sql
