// Adds node lists, spare nodes and long locks to the nodes of break_driver.h. With the default options, a
// node settles for 30302 ms, and the grace is 12 s.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "admin/access/one_shot.h"
#include "lock/core/guard/voter_list.h"
#include "redlock/node_url.h"
#include "tests/admin/break/break_driver.h"
#include "tests/support/mentions.h"

namespace redlock::admin {

using test::mentions;

class NodesDriver : public BreakDriver {
 protected:
  static inline const MarkAnswer kChangedMeanwhile{core::OrderResult::unneeded, true, Cause::none, {}};
  static inline const MarkAnswer kNoAnswer{{}, false, Cause::timed_out, {}};

  NodesDriver() { start(3); }

  // The options name `count` nodes that vote. Two empty ones follow them.
  void start(std::size_t count, const std::string& scheme = "redis") {
    deploy(count + 2, scheme);
    urls = options.nodes;
    options.nodes.resize(count);
    list = {7, 0, 0, {}};
    for (std::size_t n = 0; n < count; ++n) list.nodes.push_back({{name(n)}});
    for (std::size_t n = 0; n < count; ++n) settings(n) = settings_of(options);
    store_list();
    flush(count);
    flush(count + 1);
  }
  void store_list() {
    for (std::size_t n = 0; n < list.nodes.size(); ++n) store(n, n, list);
  }
  static void store(std::size_t n, std::optional<std::size_t> place, const core::VoterList& copy,
                    std::string_view deployment = "default") {
    nodes[n].state.voters =
        core::format_voters({nodes[n].state.server, place, core::Deployment(deployment), copy});
  }
  static void flush(std::size_t n) {
    nodes[n].state.reading.mark_state = core::MarkState::missing;
    nodes[n].state.reading.mark = {};
    nodes[n].state.voters = "";
  }
  static void restart(std::size_t n) { ++nodes[n].state.server.high; }
  static void make_unreadable(std::size_t n, Cause cause = Cause::not_connected) {
    nodes[n].on_probe = [cause](NodeProbe& probe) { (probe = {}).fail(cause, {}); };
    nodes[n].index_error = cause;
  }
  // The node gives this answer to write_mark() once it has written so many marks.
  static void answer_mark(std::size_t n, const MarkAnswer& answer, std::size_t after = 0) {
    nodes[n].on_mark = [=] { return nodes[n].marks.size() == after ? std::optional(answer) : std::nullopt; };
  }
  // Adds the long lock "job-ID" to the nodes that have a k in `layout`. Its key has this TTL.
  static void long_lock(std::string_view layout, Millis ttl = 1h, std::uint64_t id = 1) {
    for (std::size_t n = 0; n < layout.size(); ++n)
      if (layout[n] == 'k') nodes[n].index.push_back({{1, id}, "lock:job-" + std::to_string(id), ttl});
  }

  static core::DeploymentSettings& settings(std::size_t n) { return nodes[n].state.reading.mark.settings; }
  static core::VoterRecord copy_on(std::size_t n) {
    return core::parse_voters(*nodes[n].state.voters).value();
  }
  static std::size_t writes() {
    std::size_t count = 0;
    for (const NodeInMemory& node : nodes) count += node.marks.size() + node.listed_at.size();
    return count;
  }
  std::string label(std::size_t n) { return parse_node_url(urls.at(n))->label(); }
  std::string name(std::size_t n) { return core::name_on_list(label(n), machine); }
  OneShot open() { return OneShot::open_read_only(options).value(); }

  // Sets `result`. Returns the first letter of each node's outcome, followed by " done" on success.
  std::string outcomes(const expected<Init, Error>& got) {
    if (!got) return std::string(to_string(got.error().code));
    result = *got;
    EXPECT_EQ(result.written, writes() > 0);
    std::string text;
    for (const NodeInit& node : result.nodes) {
      text += to_string(node.outcome).front();
      EXPECT_EQ(node.text.empty(),
                node.outcome == InitOutcome::marked || node.outcome == InitOutcome::untouched);
    }
    return text + (result.done ? " done" : "");
  }
  const std::string& text(std::size_t n) { return result.nodes.at(n).text; }

  const std::string machine = open().engine().machine();
  std::vector<std::string> urls;
  core::VoterList list;
  Init result;
};

}  // namespace redlock::admin
