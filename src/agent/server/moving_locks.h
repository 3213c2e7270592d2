// The lock store for `redlock agent --also`. While a running system migrates to the agent, each lock is kept
// both on the nodes and on the Redis server that the system used before. A client holds a lock only if it
// holds it on both.
//
// A lock is taken on the old server first, and released there last. So a client never holds a lock on the
// nodes, even briefly, while somebody else holds it on the old server. That would hide the true holder from
// readers.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "agent/keeper/keeper.h"
#include "agent/server/base/long_keys.h"
#include "agent/server/old_server.h"

namespace redlock::agent {

class MovingLocks final : public keeper::Store {
 public:
  MovingLocks(keeper::Keeper& keeper, std::unique_ptr<OldServer> old)
      : keeper_(keeper), old_(std::move(old)) {}

  KeyState known(const std::string& name) override { return locks_.known(name); }
  std::optional<keeper::Sighting> last_write(const std::string& name) override {
    return locks_.last_write(name);
  }
  void look(const std::string& name, keeper::Looked done) override;
  void peek(const std::string& name, Token expected, keeper::Peeked done) override {
    locks_.peek(name, expected, std::move(done));
  }
  void make(const Change& change, keeper::Made done) override;
  void close() { old_->close(); }

 private:
  [[nodiscard]] Change for_old(Change change) const;
  void take_over(const Change& change, const keeper::Made& done);
  void take(const Change& change, const keeper::Made& done);
  void follow(const Change& change, const keeper::Outcome& outcome, const keeper::Made& done);
  // Returns a callback for the old server's answer. It calls `next`, or `failed` after an error, through
  // Nodes::later(), because only code that runs there may send requests to the nodes.
  OldServer::Done then(const keeper::Made& failed, std::function<void(bool is_ours)> next);

  keeper::Keeper& keeper_;
  LongKeys locks_{keeper_.locks};  // the old server gets the whole key
  std::unique_ptr<OldServer> old_;
};

}  // namespace redlock::agent
