// Replaces node 0 of nodes_driver.h by the first spare node.
#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "redlock/replace.h"
#include "tests/admin/nodes/nodes_driver.h"

namespace redlock::admin {

class NodesReplace : public NodesDriver {
 protected:
  using Stage = ReplaceProgress::Stage;

  // Returns "done", "cancelled" if the call still runs after `limit`, or the reason for its refusal.
  std::string run(Millis limit = 100s) {
    std::stop_source stop;
    at(now() + limit, [stop] { stop.request_stop(); });
    reports.clear();
    ReplaceOptions how{old_node.value_or(urls[0]), new_node.value_or(urls[urls.size() - 2]), old_is_off,
                       stop.get_token()};
    if (wants_reports) how.progress = [this](const ReplaceProgress& report) { reports.push_back(report); };
    const auto got = replace(options, how);
    if (!got) return got.error().code == ErrorCode::cancelled ? "cancelled" : got.error().message();
    replaced = *got;
    return "done";
  }
  // Whether the list has named the new node since this time, or up to a second later.
  testing::AssertionResult joined_at(Millis earliest) {
    if (!copy_on(1).list.find(name(urls.size() - 2))) return testing::AssertionFailure() << "not listed";
    const Millis time = nodes[1].listed_at.back();
    return testing::AssertionResult(time >= earliest && time <= earliest + 1s) << time.count();
  }
  // Checks that the call changes nothing, and then starts with fresh nodes.
  testing::AssertionResult is_refused(const test::Facts& facts) {
    const std::string why = run(1s);
    EXPECT_EQ(writes(), 0U) << why;
    start(3);
    return mentions(why, facts);
  }

  std::optional<std::string> old_node, new_node;
  bool old_is_off = false;
  bool wants_reports = true;
  std::vector<ReplaceProgress> reports;
  Replaced replaced;
};

}  // namespace redlock::admin
