// The locks on the nodes and, while a running system moves to the agent, on the server that it used before. A client has
// a lock only if it has it on both.
//
// The old server comes first when a lock is taken, and last when it is released. So a client that asks for a lock of the
// old server never holds it on the nodes, not even for a moment, where it would hide the true holder.
#pragma once

#include <memory>
#include <string>

#include "agent/old_server.h"
#include "keeper/keeper.h"

namespace redlock::agent {

class MovingLocks final : public keeper::Store {
 public:
  MovingLocks(keeper::Keeper& keeper, std::unique_ptr<OldServer> old)
      : keeper_(keeper), old_(std::move(old)) {}

  KeyState known(const std::string& name) override { return keeper_.locks.known(name); }
  void look(const std::string& name, keeper::Looked done) override;
  void make(const Change& change, keeper::Made done) override;
  void close() { old_->close(); }

 private:
  [[nodiscard]] Change for_old(Change change) const;
  void take_over(const Change& change, const keeper::Made& done);
  void take(const Change& change, const keeper::Made& done);
  void follow(const Change& change, const keeper::Outcome& outcome, const keeper::Made& done);
  // Makes an answer of the old server an event of the client, from which the nodes may be asked.
  OldServer::Done then(const keeper::Made& failed, std::function<void(bool is_ours)> next);

  keeper::Keeper& keeper_;
  std::unique_ptr<OldServer> old_;
};

}  // namespace redlock::agent
