// Recognizes that a master and its only replica have swapped roles. No other server can then vote as this
// node, so holders need not wait for the guard's grace (docs/internals/protocol.md, "Renewal while nodes
// settle"). Sentinels learn a replica's address from its master, so both use the same one.
#pragma once

#include <string>
#include <utility>

#include "lock/core/guard/guard_facts.h"

namespace redlock::redis {

class FormerMaster {
 public:
  // Call this for each verification of the master at `address`. Sets `found.reading.demoted`.
  void complete(core::Verification& found, std::string address) {
    if (found.reading.failed != Cause::none || !found.reading.master) return;
    if (found.server != current_.server) former_ = current_;
    current_ = {found.server, found.reading.history, std::move(address)};
    const bool has_swapped = found.only_replica == former_.address && found.promoted_from == former_.history;
    if (has_swapped && former_.address != current_.address) found.reading.demoted = former_.server;
  }

 private:
  struct Master {
    core::ServerId server;
    core::ServerId history;
    std::string address;
  };

  Master current_;
  Master former_;
};

}  // namespace redlock::redis
