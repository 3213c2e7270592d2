// What one client knows about the list of the nodes that vote (voter_list.h). Decides which of the client's
// own nodes are on the list, and keeps the copies on the nodes up to date. It reads a node's copy with each
// verification of the guard. So the list costs no request of its own.
//
// The copy on a node decides whether that node's votes count. The other nodes' copies are needed only if the
// server has no valid copy, because it was restarted or is new. The client then looks the server up in the
// list, by the node that it last found at this address or by the name in its settings.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/base/node.h"
#include "lock/core/guard/voter_list.h"

namespace redlock::core {

class Voters {
 public:
  struct Setup {
    Deployment deployment;
    // The names of the client's nodes, from name_on_list(). With fewer than two names, no list is used.
    std::vector<std::string> names;
  };
  // Replaces the copy on a node, if it is still `expected`. An empty text means that there is none.
  struct Write {
    std::string expected;
    std::string text;
    friend bool operator==(const Write&, const Write&) = default;
  };

  Voters() = default;
  explicit Voters(Setup setup) : setup_(std::move(setup)) {}

  // Call this with what a node stores. `text` is empty if it stores nothing, and not set if the node cannot
  // have a list, or if this client may not read it. `writable`: the server is a master of our deployment.
  void read(Node node, ServerId server, const std::optional<std::string>& text, bool writable);

  // Call this with the answer to a write.
  void written(Node node, const std::string& text) { read(node, at(node).server, text, at(node).writable); }

  // Marks the node's copy as expired until it is read again.
  void expire(Node node);
  // Says which copies were read too long ago for the decision at hand. They count as expired until the next
  // call.
  void set_outdated(NodeSet nodes);
  // Forgets what was read at this address, because it has turned out to lead to another node's server.
  void forget(Node node);

  // True until a majority of the nodes was read, and again when their copies have expired. Meanwhile a vote
  // must wait: the client cannot know whether the node is on the list.
  [[nodiscard]] bool undecided() const { return undecided_; }
  // The nodes whose copies have not expired.
  [[nodiscard]] NodeSet fresh() const {
    return where([](const Copy& copy) { return copy.fresh; }) - outdated_;
  }
  // The nodes of this client that are not on the list. Their votes do not count.
  [[nodiscard]] NodeSet unlisted() const { return unlisted_; }
  // The newest list that this client has read, or null if there was none.
  [[nodiscard]] const VoterList* list() const { return list_ ? &*list_ : nullptr; }
  // Whether the list has a voting node with the name that this client uses for `node`.
  [[nodiscard]] bool names(Node node) const;
  // Whether the node may renew a vote while it settles (S12). It must not if it settles because the
  // deployment got other nodes: the holder's majority could then include one that was left out.
  [[nodiscard]] bool allows_renewal(Node node) const;
  // The server whose copy was read last at this node's address.
  [[nodiscard]] ServerId server(Node node) const { return at(node).server; }
  // What to write on this node. Nothing if its copy is right, or if this client cannot tell.
  [[nodiscard]] std::optional<Write> write(Node node) const;

 private:
  struct Copy {
    bool known = false;
    bool fresh = false;
    bool writable = false;
    bool later = false;  // in the format of a later version
    ServerId server;
    std::string text;
    std::optional<VoterRecord> record;  // only of our deployment
    // The node that this client last found at this address. It is still the same after a restart.
    std::optional<VoterNode> was;
  };

  [[nodiscard]] const Copy& at(Node node) const { return copies_[node]; }
  [[nodiscard]] const std::string& name(Node node) const { return setup_.names[position(node)]; }
  [[nodiscard]] NodeSet all() const { return NodeSet::first(static_cast<int>(setup_.names.size())); }
  template <class Predicate>
  [[nodiscard]] NodeSet where(Predicate&& predicate) const {
    return all().where([&](Node node) { return predicate(at(node)); });
  }
  void count_fresh();
  void find_list();
  [[nodiscard]] bool has_list(const Copy& copy) const;
  [[nodiscard]] bool is_current(const Copy& copy) const;
  [[nodiscard]] std::optional<std::size_t> place(Node node) const;
  [[nodiscard]] std::optional<std::size_t> place_after_restart(Node node) const;
  [[nodiscard]] std::optional<std::size_t> place_by_name(Node node) const;
  [[nodiscard]] std::optional<std::size_t> place_of_record(const Copy& copy) const;
  [[nodiscard]] std::optional<std::size_t> place_of(const VoterNode& then) const;
  [[nodiscard]] bool has_other_names() const;
  [[nodiscard]] VoterList with_our_names() const;
  [[nodiscard]] bool in_turn(Node node) const;
  [[nodiscard]] std::optional<Write> first_write(Node node) const;

  Setup setup_;
  PerNode<Copy> copies_;
  std::optional<VoterList> list_;
  NodeSet unlisted_;
  NodeSet outdated_;
  bool undecided_ = false;
  bool had_another_list_ = false;
  std::optional<std::uint64_t> established_;  // the id of the list that was last seen on a majority
};

}  // namespace redlock::core
