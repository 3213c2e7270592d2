// Chooses the master from the answers of its Sentinels (rule S19 in docs/internals/protocol.md). One of them
// may be stale, for example after a restart with an old address, so the server that most of them name wins.
// Their config epochs would tell which is right, but reading those needs a permission that users have not
// granted.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "lock/core/guard/master_choice.h"
#include "redlock/node_url.h"

namespace redlock::redis {

class SentinelPoll {
 public:
  using Address = NodeUrl::Endpoint;
  // What a named server says about itself.
  struct Server {
    core::ServerId run_id{};
    bool may_win_tie = false;
  };
  using Choice = core::MasterChoice;

  // Only the members of our node have its mark, and of those only the current master has replicas. A former
  // one may claim them after a hang, which core::ReplicaProof then refutes.
  static bool may_win_tie(const core::Reading& reading, std::string_view deployment) {
    const bool has_our_mark = reading.mark_state == core::MarkState::present &&
                              reading.mark.settings.deployment.view() == deployment;
    return reading.failed == Cause::none && reading.master && has_our_mark &&
           reading.replication.following() > 0 && !reading.replication.lacks_replicas();
  }

  explicit SentinelPoll(std::size_t sentinels = 0) : sentinels_(sentinels) {}

  void add(std::size_t position, Address named) { answers_[position] = {std::move(named)}; }
  void describe(const Address& address, const Server& server) {
    for (auto& [position, named] : answers_)
      if (named.address == address) named.server = server;
  }

  // Whether further answers cannot change the choice. With `needs_majority`, they must not change its
  // `naming` either.
  [[nodiscard]] bool is_decided(bool needs_majority) const {
    const Named* const best = leader();
    if (best == nullptr) return false;
    const bool wins_tie = !needs_majority && answers_.contains(0) && answers_.at(0).is(*best);
    return 2 * votes(*best) + (wins_tie ? 1 : 0) > sentinels_;
  }
  // The named addresses, if there are several. Unless the poll is decided, ask each of them, and pass the
  // answers to describe(): two of them may be the same server.
  [[nodiscard]] std::vector<Address> disputed() const {
    std::vector<Address> addresses;
    for (const auto& [position, named] : answers_)
      if (std::ranges::count(addresses, named.address) == 0) addresses.push_back(named.address);
    return addresses.size() > 1 ? addresses : std::vector<Address>();
  }

  // The order in the URL decides a tie of all Sentinels. If clients preferred the server that works for them,
  // they would lock on different masters. In any other tie, the missing Sentinel might reverse that result
  // when it returns, so the servers' own answers must leave only one candidate.
  [[nodiscard]] std::optional<Choice> choice() const {
    const Named* const best = leader();
    if (best == nullptr) return std::nullopt;
    const bool is_tie = std::ranges::any_of(answers_, [&](const Answer& one) {
      return !one.second.is(*best) && votes(one.second) == votes(*best);
    });
    if (is_tie && answers_.size() < sentinels_) return only_candidate();
    const bool has_majority = 2 * votes(*best) > sentinels_;
    return best->chosen(has_majority ? core::Naming::confirmed : core::Naming::minority);
  }

 private:
  struct Named {
    Address address;
    Server server{};

    [[nodiscard]] bool is(const Named& other) const {
      return address == other.address || (server.run_id.known() && server.run_id == other.server.run_id);
    }
    [[nodiscard]] Choice chosen(core::Naming naming) const { return {address, naming, server.run_id}; }
  };
  using Answer = std::pair<const std::size_t, Named>;

  [[nodiscard]] std::size_t votes(const Named& named) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(answers_, [&](const Answer& one) { return one.second.is(named); }));
  }
  // Of the servers with the most votes, the one whose Sentinel comes first in the URL.
  [[nodiscard]] const Named* leader() const {
    const auto best =
        std::ranges::max_element(answers_, {}, [this](const Answer& one) { return votes(one.second); });
    return best == answers_.end() ? nullptr : &best->second;
  }
  [[nodiscard]] std::optional<Choice> only_candidate() const {
    const Named* found = nullptr;
    for (const auto& [position, named] : answers_) {
      if (!named.server.may_win_tie) continue;
      if (found != nullptr && !found->is(named)) return std::nullopt;
      if (found == nullptr) found = &named;
    }
    return found != nullptr ? std::optional(found->chosen(core::Naming::tie)) : std::nullopt;
  }

  std::size_t sentinels_;
  std::map<std::size_t, Named> answers_;  // by the position in the URL
};

}  // namespace redlock::redis
