// A *round* of the agent: one request to the nodes, their answers, and functions that evaluate these answers.
#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "agent/keeper/state/value.h"
#include "lock/core/messages/request.h"
#include "lock/core/vote/quorum.h"
#include "storage/core/value_request.h"

namespace redlock::keeper {

using core::Node;
using core::NodeSet;

// The versions with which a lock begins. All have the smallest epoch.
inline constexpr core::Version kTaken = core::kFirstVersion;
inline constexpr core::Version kWithdrawn{{}, 2};  // the take has failed, and its agent removes the keys
inline constexpr core::Version kSeen{{}, 3};       // a client was told of the lock, so it cannot be withdrawn

constexpr core::Version next_version(const core::Version& version) {
  return {version.epoch, std::max(version.write, kSeen.write) + 1};
}

struct NodeAnswer {
  core::Reply reply{};
  core::Found found{};
  std::string text{};  // why the answer does not count
};

struct Round {
  std::string key;
  core::ValueRequest request;
  core::ValueTexts texts{};
  std::optional<core::Request> plain_request{};  // if set, this request of the library is sent instead
  Instant t0{};                                  // before the first request was sent
  bool trusts_settling = false;                  // the answers of settling nodes count (locks/tentative.h)
  std::vector<NodeAnswer> answers{};
  NodeSet settling{};
  NodeSet silent{};   // nodes that have neither answered nor timed out
  NodeSet open{};     // nodes whose final reply is missing
  NodeSet counted{};  // nodes that have executed the request, and whose answer counts
  // Both are called for each reply, but `judge` only until the round is decided.
  std::function<void()> judge{};
  std::function<void(Round&, Node)> watch{};

  [[nodiscard]] const NodeAnswer& at(Node node) const { return answers[core::position(node)]; }
  [[nodiscard]] NodeSet all() const { return NodeSet::first(static_cast<int>(answers.size())); }
  [[nodiscard]] bool is_quorum(NodeSet nodes) const {
    return nodes.count() >= core::quorum_of(all().count());
  }
  // True if no majority is possible without these nodes.
  [[nodiscard]] bool blocks(NodeSet nodes) const { return !is_quorum(all() - nodes); }

  // ---- subsets of `counted`
  [[nodiscard]] NodeSet granted() const;
  [[nodiscard]] NodeSet owned_by(Token token) const;
  [[nodiscard]] NodeSet with(const core::Version& version) const;
  // Nodes that have promised a larger epoch, or stored a later version, than that of the request.
  [[nodiscard]] NodeSet ahead() const;
  // Nodes that have neither the token's key, nor a record of this or a later write.
  [[nodiscard]] NodeSet lagging() const;
  // Nodes that have promised exactly the epoch of the request.
  [[nodiscard]] NodeSet promised() const;

  // Whether some node has marked the name as a counter.
  [[nodiscard]] bool shows_counter() const {
    return !counted.where([this](Node node) { return at(node).found.is_counter; }).empty();
  }
  // Nodes that certainly did not set the key in this round.
  [[nodiscard]] NodeSet untouched() const;
  // The token that most counted nodes have, apart from `except`; {} if there is none.
  [[nodiscard]] Token commonest(Token except = {}) const;
  [[nodiscard]] core::Version version_at(Node node) const;
  // The node with the newest record. `nodes` must not be empty.
  [[nodiscard]] Node newest(NodeSet nodes) const;
  // The body of the node's record. Only answers to reads and promises have one.
  [[nodiscard]] std::optional<Value> value_at(Node node) const;
  [[nodiscard]] std::string holder_at(Node node) const;  // for Value::holder
  [[nodiscard]] std::uint32_t highest_promised_round() const;
  // How long the key still lasts on a quorum among these nodes, but at most max_ttl: the guard covers no
  // more.
  [[nodiscard]] Millis ttl_on_quorum(NodeSet nodes) const;
  // The `key_ttl` (state/value.h) on these nodes, which have the key and this value; the longest first.
  [[nodiscard]] std::vector<Millis> key_ttls(NodeSet nodes, const Value& value) const;
  // Those of these nodes whose key ends before its record says. An agent of version 0.8 acquires a long lock
  // in two writes, and only the second one gives the keys their full TTL.
  [[nodiscard]] NodeSet cut_short(NodeSet nodes, const Value& value) const;
  // Until when a majority of these nodes certainly keeps the key (rule S2 in docs/internals/protocol.md).
  [[nodiscard]] Instant valid_until(NodeSet nodes) const;
};

}  // namespace redlock::keeper
