// The server that the Sentinels have chosen for a connection, and whether their later answers end that
// connection (rule S19 in docs/internals/protocol.md).
#pragma once

#include <optional>
#include <utility>

#include "lock/core/guard/guard_facts.h"
#include "lock/redis/replication/sentinel_poll.h"

namespace redlock::redis {

class ChosenMaster {
 public:
  ChosenMaster() = default;
  explicit ChosenMaster(SentinelPoll::Choice choice) : choice_(std::move(choice)) {}

  [[nodiscard]] core::Naming naming() const { return choice_.naming; }
  // Whether the server cannot vote unless a replica returns to it, or more Sentinels name it.
  [[nodiscard]] bool is_useless() const { return is_useless_; }

  void connected(core::ServerId run_id) { choice_.run_id = run_id; }
  void on_verified(const core::Verification& found) {
    if (found.reading.failed == Cause::none)
      is_useless_ = found.reading.replication.lacks_replicas() || found.may_be_stranger();
  }
  // Call this with the result of each later poll. Returns true if the connection must end. A tie ends none
  // to a server that can vote, but it withdraws the majority that a first mark needs.
  [[nodiscard]] bool is_replaced_by(const std::optional<SentinelPoll::Choice>& later) {
    const bool is_decided = later && later->naming != core::Naming::tie;
    if (later && !is_same_server(*later) && (is_decided || is_useless_)) return true;
    if (is_decided) {
      choice_.naming = later->naming;
    } else if (choice_.naming == core::Naming::confirmed) {
      choice_.naming = core::Naming::minority;
    }
    return false;
  }

 private:
  [[nodiscard]] bool is_same_server(const SentinelPoll::Choice& other) const {
    return other.address == choice_.address || (other.run_id.known() && other.run_id == choice_.run_id);
  }

  SentinelPoll::Choice choice_;
  bool is_useless_ = false;
};

}  // namespace redlock::redis
