// This is specified in docs/internals/protocol.md: "Which nodes vote".
#include "admin/rules/replacement.h"

#include <algorithm>

#include "lock/core/vote/quorum.h"
#include "redlock/name.h"

namespace redlock::core {
namespace {

using StepKind = ReplacementStep::Kind;

class Planner {
 public:
  Planner(const Deployment& deployment, const std::vector<SeenNode>& nodes, std::size_t old_node,
          std::size_t new_node)
      : deployment_(deployment), nodes_(nodes), old_(old_node), new_(new_node) {
    std::vector<const VoterRecord*> copies;
    for (const SeenNode& node : nodes) {
      auto record = parse_voters(node.voters);
      if (record && record->deployment != deployment) record.reset();
      records_.push_back(std::move(record));
    }
    // Ignore the new node's copy when choosing the list: that server may have been used in another
    // deployment.
    for (std::size_t i = 0; i < nodes.size(); ++i)
      if (i != new_ && records_[i]) copies.push_back(&*records_[i]);
    if (const VoterList* const newest = newest_list(copies)) {
      list_ = *newest;
    } else {
      make_list();
    }
  }

  ReplacementStep plan(std::optional<ListState> waited) {
    const std::size_t size = list_.nodes.size();
    const auto place = place_of(old_);
    const auto taken = list_.find(nodes_[new_].name);
    if (!place && !taken)
      return refused("'" + nodes_[old_].name + "' is not a voting node; the voting nodes are " +
                     names_of(list_));
    if (place && taken) return refused("'" + nodes_[new_].name + "' is already one of the nodes");
    if (!place && !list_.nodes[*taken].leaving) {
      if (nodes_[old_].answers && !has_list(old_))
        return refused("'" + nodes_[old_].name + "' was not a voting node; the voting nodes are " +
                       names_of(list_));
      return spread(size, StepKind::done);  // it is replaced already
    }
    for (std::size_t i = 0; i < size; ++i) {
      const VoterNode& node = list_.nodes[i];
      if (node.leaving && (i != place || node.successor != nodes_[new_].name))
        return refused("'" + node.label() + "' is being replaced by '" + printable(node.successor) +
                       "'; finish that replacement first");
    }
    if (size < 3)
      return refused(
          "in a two-node deployment, every lock needs both nodes, so neither can be replaced while clients "
          "are running");
    VoterNode& self = list_.nodes[*place];
    if (!self.leaving) {
      self.leaving = true;
      self.successor = nodes_[new_].name;
      ++list_.changes;
      ReplacementStep leaves = spread(size, StepKind::wait);
      if (leaves.kind == StepKind::nodes) leaves.writes.clear();  // no majority without the old node
      return leaves;
    }
    ReplacementStep left = spread(size, StepKind::wait);
    // Make the old node settle for ever only after a majority has marked it as leaving, because clients cut
    // such a long settling short for a node that votes according to their list (Why::endless). If the old
    // node settles for ever, that therefore proves that a majority had the mark. So the replacement can go on
    // even if another node fails now.
    left.retire = left.kind == StepKind::wait && nodes_[old_].answers && !nodes_[old_].settles;
    if (left.retire) left.kind = StepKind::write;
    if (nodes_[old_].settles) left.kind = left.writes.empty() ? StepKind::wait : StepKind::write;
    if (left.kind != StepKind::wait || waited != left.list) return left;
    self = {{nodes_[new_].name}, false};
    ++list_.changes;
    return spread(size, StepKind::done);
  }

 private:
  static ReplacementStep refused(std::string why) {
    ReplacementStep step{StepKind::refused};
    step.why = std::move(why);
    return step;
  }

  // Makes a list from all nodes but the new one. That is needed if none stores a list, for example because
  // they were last used by version 0.1.
  void make_list() {
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      if (i == new_) continue;
      list_.nodes.push_back({{nodes_[i].name}, false});
      list_.id ^= nodes_[i].server.high ^ nodes_[i].server.low;
    }
  }

  [[nodiscard]] bool has_list(std::size_t i) const { return records_[i] && records_[i]->list.id == list_.id; }
  [[nodiscard]] bool is_of_this_run(std::size_t i) const {
    return has_list(i) && records_[i]->server == nodes_[i].server;
  }

  // Returns the position in the list of `nodes_[i]`. The node's own copy is the best source, since clients
  // may know a node under several names. The new node is found only by its name, because its copy may come
  // from another deployment.
  [[nodiscard]] std::optional<std::size_t> place_of(std::size_t i) const {
    if (is_of_this_run(i) && i != new_) {
      const VoterRecord& own = *records_[i];
      if (own.list.changes == list_.changes) return own.place;
      for (std::size_t at = 0; own.place && at < list_.nodes.size(); ++at)
        if (list_.nodes[at].is_same_as(own.list.nodes[*own.place])) return at;
    }
    return list_.find(nodes_[i].name);
  }

  // Returns a step that writes the list to all answering nodes that lack it. Once they all have it and are a
  // majority, the step has the kind `then` instead. Before `done`, the new node must have the list, too: a
  // client with an outdated list may reach no other node that names the new one.
  ReplacementStep spread(std::size_t size, StepKind then) {
    ReplacementStep step{StepKind::write};
    step.list = {list_.id, list_.changes};
    step.replaced = then == StepKind::done;
    std::vector<bool> answers(size);
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      const auto place = place_of(i);
      if (!nodes_[i].answers || (!place && !is_of_this_run(i))) continue;
      const std::string text = format_voters({nodes_[i].server, place, deployment_, list_});
      if (place) answers[*place] = true;
      if (text != nodes_[i].voters) step.writes.push_back({i, {nodes_[i].voters, text}});
    }
    int answering = 0;
    for (std::size_t at = 0; at < size; ++at) {
      const VoterNode& node = list_.nodes[at];
      if (node.leaving) continue;
      answering += answers[at] ? 1 : 0;
      if (!answers[at]) step.missing.push_back(node.label());
    }
    const int needed = quorum_of(static_cast<int>(size));
    if (answering < needed || (then == StepKind::done && !nodes_[new_].answers)) {
      step.kind = StepKind::nodes;
    } else if (step.writes.empty()) {
      step.kind = then;
    }
    return step;
  }

  const Deployment& deployment_;
  const std::vector<SeenNode>& nodes_;
  std::size_t old_;
  std::size_t new_;
  std::vector<std::optional<VoterRecord>> records_;
  VoterList list_;
};

}  // namespace

ReplacementStep next_step(const Deployment& deployment, const std::vector<SeenNode>& nodes,
                          std::size_t old_node, std::size_t new_node, std::optional<ListState> waited) {
  return Planner(deployment, nodes, old_node, new_node).plan(waited);
}

}  // namespace redlock::core
