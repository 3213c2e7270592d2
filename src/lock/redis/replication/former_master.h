// Recognizes that a master and its only replica have swapped roles. No other server can then vote as this
// node, so holders need not wait for the guard's grace (docs/internals/protocol.md, "Renewal while nodes
// settle").
//
// A master lists its replicas only by address, which need not be the one that the client used. If the two
// differ, the former master itself must confirm its run ID and the replication ID that it follows. If they
// are equal, it may also have restarted, so that its address is all that identifies it.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "lock/core/guard/guard_facts.h"
#include "lock/redis/guard_wire.h"
#include "lock/redis/info.h"
#include "redlock/node_url.h"

namespace redlock::redis {

class FormerMaster {
 public:
  // Call this for each verification of the master at `address`. Sets `found.reading.demoted`. Returns true if
  // only the confirmation of the server at address() is missing for that.
  bool complete(core::Verification& found, NodeUrl::Endpoint address) {
    if (found.reading.failed != Cause::none || !found.reading.master) return false;
    if (found.server != current_.server) former_ = current_;
    current_ = {found.server, found.reading.history, std::move(address)};
    const bool is_successor = former_.server.known() && found.promoted_from == former_.history;
    if (!is_successor || found.only_replica.empty() || former_.address == current_.address) return false;
    // INFO writes an IPv6 address without brackets.
    const std::string listed = former_.address.host + ':' + std::to_string(former_.address.port);
    const bool has_swapped = found.only_replica == listed || former_.follows == current_.history;
    if (has_swapped) found.reading.demoted = former_.server;
    return !has_swapped;
  }

  [[nodiscard]] const NodeUrl::Endpoint& address() const { return former_.address; }
  // Call this with the run ID and INFO replication of the server at address().
  void on_answer(core::ServerId server, std::string_view replication) {
    if (server == former_.server && info_field(replication, "master_link_status") == "up")
      former_.follows = parse_server_id(info_field(replication, "master_replid"));
  }

 private:
  struct Master {
    core::ServerId server;
    core::ServerId history;
    NodeUrl::Endpoint address;
    core::ServerId follows{};  // its history as a replica
  };

  Master current_;
  Master former_;
};

}  // namespace redlock::redis
