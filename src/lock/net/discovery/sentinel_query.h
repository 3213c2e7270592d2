// Asks the Sentinels of a master for its address or its replicas, within a time limit. They are asked in
// order. The next one is asked when one fails, or has used up its share of the time. So a dead machine at the
// head of the list costs only a part of the limit. A slow Sentinel may still answer after its share. The next
// query begins with the Sentinel that answered this one.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/net/discovery/sentinel_dialogue.h"
#include "lock/net/link/host_context.h"
#include "redlock/node_url.h"

namespace redlock::net {

class SentinelQuery {
 public:
  using Done = std::function<void(SentinelAnswer)>;

  // `moved` is called when deadline() may have become earlier, so that the owner can set its timer again.
  SentinelQuery(HostContext& shared, const NodeUrl& url, const std::function<void()>& moved,
                SentinelDialogue::Topic topic = SentinelDialogue::Topic::master);
  SentinelQuery(const SentinelQuery&) = delete;
  SentinelQuery& operator=(const SentinelQuery&) = delete;

  // Asks until `limit`, a time of transport_clock(). Calls `done` once, perhaps before ask() returns, but not
  // after cancel(). The owner must call expire() at deadline().
  void ask(core::Micros limit, Done done);
  [[nodiscard]] core::Micros deadline() const;
  void expire(core::Micros now);
  void cancel();
  [[nodiscard]] bool is_asking() const { return static_cast<bool>(done_); }

 private:
  void begin_next();
  void on_ended(SentinelDialogue& dialogue);
  void finish(SentinelAnswer found);

  const NodeUrl url_;
  std::vector<std::unique_ptr<SentinelDialogue>>
      dialogues_;          // in the order in which the next query begins them
  std::size_t begun_ = 0;  // how many were asked in this query, from the front
  Done done_;              // empty while no query is running
  core::Micros limit_{0};
  core::Micros share_{0};
  core::Micros next_at_{0};  // when to ask the next Sentinel, if none has answered
};

}  // namespace redlock::net
