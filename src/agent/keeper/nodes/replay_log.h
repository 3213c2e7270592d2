// Keeps long locks through a failover (rule A8 in docs/internals/agent-protocol.md). A promoted replica may
// lack the last writes that its master has acknowledged. The quarantine outlasts ordinary locks, but not long
// ones. So each agent remembers its recent writes and releases of long locks, and sends them again while the
// successor settles.
//
// Versions order the writes of one token, whichever agent replays first. If another token has the key, its
// release was lost too, so a write is repeated until that release has been replayed or that key has expired,
// but not much longer than max_ttl. That key can outlast its lock, above all through failed extensions. A
// write that the quarantine does not cover then displaces it.
//
// Replays are no votes, and only the node's clock limits them. So they also go out while the guard doubts our
// clock, as it does if the successor's clock is ahead of its former master's.
#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "agent/keeper/nodes/nodes.h"
#include "agent/keeper/nodes/repair_batch.h"

namespace redlock::keeper {

class ReplayLog {
 public:
  // Beyond this, the oldest entries are dropped. They are the least likely to be lost.
  static constexpr std::size_t kMaxBytes = 32U << 20U;

  explicit ReplayLog(Nodes& nodes);

  [[nodiscard]] std::size_t size() const { return entries_.size(); }

 private:
  // The latest write or release of a token that one node has granted.
  struct Entry {
    Node node{};
    std::string key;
    core::ValueRequest request;
    core::ValueTexts texts;
    Instant sent;
    Instant end{};  // it is not replayed after this time
    bool is_over = false;

    [[nodiscard]] std::size_t bytes() const;
    void allow_keys_after(const Round& round);
    [[nodiscard]] bool needs_its_key(Instant now) const;
    [[nodiscard]] bool may_displace(const core::ValueRecord& record, const Round& read) const;
  };
  using SharedEntry = std::shared_ptr<Entry>;
  using Position = std::list<SharedEntry>::iterator;
  using Answered = std::function<void(const Round&)>;

  void record(const Round& round, Node node);
  Position erase(Position at);
  void check_later();
  void check();
  [[nodiscard]] bool is_due(const Entry& entry) const;
  void replay(const SharedEntry& entry, const RepairBatch::Done& done);
  void on_replayed(const SharedEntry& entry, const RepairBatch::Done& done, const Round& round);
  void displace(const SharedEntry& entry, Token owner, const RepairBatch::Done& done);
  void ask(const SharedEntry& entry, const core::ValueRequest& request, Answered then);

  Nodes& nodes_;
  Nodes::Alarm alarm_;
  bool is_checking_ = false;  // the alarm is set, or the batch runs
  RepairBatch batch_;
  std::list<SharedEntry> entries_;  // the oldest first
  std::map<std::pair<Token, Node>, Position> positions_;
  std::size_t bytes_ = 0;
};

}  // namespace redlock::keeper
