// Asks the Sentinels of a master for its address or its replicas, within a time limit. All are asked at
// once, and the query ends as soon as redis::SentinelPoll has decided. If they disagree, the servers that
// they name are asked next.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/net/discovery/sentinel_dialogue.h"
#include "lock/net/discovery/server_query.h"
#include "lock/net/link/host_context.h"
#include "lock/redis/replication/sentinel_poll.h"
#include "redlock/node_url.h"

namespace redlock::net {

class SentinelQuery {
 public:
  using Done = std::function<void(SentinelAnswer)>;
  // How long silent Sentinels are awaited after the first usable answer: a quarter of the time, or all of it.
  enum class Wait : std::uint8_t { brief, full };

  // `moved` is called when deadline() may have become earlier, so that the owner can set its timer again.
  SentinelQuery(HostContext& shared, const NodeUrl& url, const std::function<void()>& moved,
                SentinelDialogue::Topic topic = SentinelDialogue::Topic::master);
  SentinelQuery(const SentinelQuery&) = delete;
  SentinelQuery& operator=(const SentinelQuery&) = delete;

  // Asks until `limit`, a time of transport_clock(). Calls `done` once, perhaps before ask() returns, but not
  // after cancel(). The owner must call expire() at deadline().
  void ask(core::Micros limit, Done done, Wait wait = Wait::brief);
  // If half of the Sentinels have decided, later queries still await the others. Only a majority allows a
  // first mark.
  void require_majority(bool is_required) { needs_majority_ = is_required; }
  [[nodiscard]] core::Micros deadline() const;
  void expire(core::Micros now);
  void cancel();
  [[nodiscard]] bool is_asking() const { return static_cast<bool>(done_); }

 private:
  void on_ended(SentinelDialogue& dialogue);
  void end_poll();
  void on_described(const NodeUrl::Endpoint& address, const Handshake* handshake);
  void await_stragglers(bool is_usable);
  void finish();
  [[nodiscard]] SentinelAnswer failures() const;

  HostContext& shared_;
  const NodeUrl url_;
  const std::function<void()> moved_;
  std::vector<std::unique_ptr<SentinelDialogue>> dialogues_;
  std::vector<std::unique_ptr<ServerQuery>> servers_;  // created for the first dispute
  bool needs_majority_ = false;
  bool asks_servers_ = false;
  core::Micros timeout_{0};  // for the Sentinels, and again for the servers
  Done done_;                // empty while no query is running
  std::size_t unanswered_ = 0;
  core::Micros ends_at_{0};
  core::Micros straggler_timeout_{0};  // for silent Sentinels or servers
  redis::SentinelPoll poll_;
  std::optional<std::vector<SentinelReplica>> replicas_;  // the list with the most running ones
};

}  // namespace redlock::net
