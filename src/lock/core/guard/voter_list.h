// The list of the nodes that vote. Every node of a deployment stores a copy. So a client notices if its own
// settings name another server, and does not count that server's votes. Otherwise two clients with different
// lists might both find a majority, and get the same lock.
//
// Each copy also says which node of the list the server itself is. That statement is valid only until the
// server restarts, since somebody may have restarted it from another node's data.
//
// A list changes in two ways: `redlock replace` exchanges one node, or a client adds the name under which it
// knows a node. No two nodes have the same name. docs/internals/protocol.md has the rules: "Which nodes
// vote".
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/guard/guard_facts.h"

namespace redlock::core {

// One node of the list.
struct VoterNode {
  std::vector<std::string> names;  // the addresses under which clients know it
  bool leaving = false;            // it is being replaced, and votes no more
  std::string successor{};         // for a leaving node: the one that takes its place

  // Its first name, for people. The name comes from a server, so it may have any characters.
  [[nodiscard]] std::string label() const;
  [[nodiscard]] bool has(std::string_view name) const;
  // Compares the first names. They stay the same while clients add others.
  [[nodiscard]] bool is_same_as(const VoterNode& other) const { return names.front() == other.names.front(); }
  friend auto operator<=>(const VoterNode&, const VoterNode&) = default;
};

struct VoterList {
  static constexpr std::size_t kMaxNames = 8;  // of one node

  std::uint64_t id = 0;         // random; tells the lists of two deployments apart
  std::uint32_t changes = 0;    // how often `redlock replace` has changed the list
  std::uint32_t additions = 0;  // how often clients have added a name
  std::vector<VoterNode> nodes;

  // The place of the node with this name, from 0.
  [[nodiscard]] std::optional<std::size_t> find(std::string_view name) const;
  // Of two lists with the same id, the greater one is newer.
  friend auto operator<=>(const VoterList&, const VoterList&) = default;
};

// What one node stores.
struct VoterRecord {
  ServerId server;                   // the server for which `place` was written; a restart changes this id
  std::optional<std::size_t> place;  // which node of the list the server is; nothing: none of them
  Deployment deployment;
  VoterList list;

  // Whether the server may vote, if it still runs as `server`.
  [[nodiscard]] bool votes() const { return place && !list.nodes[*place].leaving; }
  friend bool operator==(const VoterRecord&, const VoterRecord&) = default;
};

std::string format_voters(const VoterRecord& record);
// Returns nothing if the text is not what format_voters() returns.
std::optional<VoterRecord> parse_voters(std::string_view text);

// Returns the newest version of the list whose id most of these copies have. A null pointer stands for a node
// without a copy. Returns null if no node has one.
const VoterList* newest_list(std::span<const VoterRecord* const> copies);

// Returns how the list names a node that a client on `host` knows by this address. An address such as
// "localhost" means another server on each host, so the host's name is put before it.
std::string name_on_list(std::string_view address, std::string_view host);
std::vector<std::string> names_on_list(std::span<const std::string> addresses, std::string_view host);

// The names of all nodes, for error messages. In place of a leaving node, it has its successor.
std::string names_of(const VoterList& list);
// Removes the prefix "`host`/", which name_on_list() adds, from the names in `text`. A user on this host then
// sees the addresses as they are in the settings.
std::string without_host(std::string text, std::string_view host);

}  // namespace redlock::core
