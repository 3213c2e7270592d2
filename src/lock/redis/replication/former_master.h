// Recognizes the former master among the replicas of the one that the Sentinels name now. It has then stopped
// voting, so holders need not wait for the guard's grace (rule S12 in docs/internals/protocol.md). Sentinels
// learn a replica's address from its master, so both use the same one.
#pragma once

#include <algorithm>
#include <string>
#include <utility>

#include "lock/core/guard/guard_facts.h"

namespace redlock::redis {

class FormerMaster {
 public:
  // Call this for each verification of the master at `address`. Sets `found.reading.demoted`.
  void complete(core::Verification& found, std::string address) {
    if (found.reading.failed != Cause::none || !found.reading.master) return;
    if (found.server != current_.server) former_ = std::exchange(current_, {found.server, std::move(address)});
    if (former_.address != current_.address && std::ranges::count(found.replica_addresses, former_.address) > 0)
      found.reading.demoted = former_.server;
  }

 private:
  struct Master {
    core::ServerId server;
    std::string address;
  };

  Master current_;
  Master former_;
};

}  // namespace redlock::redis
