// Runs the programs (program.h) of the agent's clients. A program first runs in memory, on what the agent
// knows about its keys, or on the assumption that they are free. Its changes are then sent to the nodes. If
// the nodes refuse one, the program runs again on the state that they report. So it takes one round trip to
// get a free lock, or to extend or release one that this agent wrote last.
//
// Each lock is decided by its own majority, and only a take can be given back. So a program's takes are made
// first. If it depends on other locks, these are then read again, and the takes are given back unless the
// program still makes the same ones. If it also extends or releases locks, that comes second. Signals and
// messages come last.
//
// Programs for the same key run one after the other, in order of arrival. The nodes' answer to one program is
// reused for those that were already waiting when the request was sent. So many clients that ask for one lock
// cause few requests, and do not delay its holder.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "agent/keeper/commands/claims.h"
#include "agent/keeper/commands/program.h"
#include "agent/keeper/nodes/nodes.h"
#include "agent/keeper/operations/backlog.h"

namespace redlock::keeper {

class Operations {
 public:
  // If the program has taken or extended locks, its reply must not reach the client after `good_until`.
  using Done = std::function<void(Reply reply, std::optional<Instant> good_until)>;

  Operations(Nodes& nodes, Store& store);

  // Calls `done` exactly once, never from inside the call.
  void start(Program program, Done done);
  // Whether the program takes a lock if its keys are free. A slow one is not run, but assumed to take one.
  [[nodiscard]] bool would_take(const Program& program) const {
    return slow_.rank_of(program.rank) != 0 || program.would_take(nodes_.wall());
  }

  // These may be empty. `signalled` is called when a signal is set, with the name of its key on the nodes,
  // and `awaited` when a script has found another owner's lock and read its TTL.
  std::function<void(const Message&)> publish;
  std::function<void(const std::string& name)> signalled;
  std::function<void(const std::string& name, const KeyState&)> awaited;
  [[nodiscard]] Backlog& backlog() { return backlog_; }

 private:
  struct Operation;
  using Shared = std::shared_ptr<Operation>;
  struct Queue {
    std::deque<Shared> operations;  // the first one runs
    // The nodes' latest answer about this lock. It may be reused by the operations with numbers up to
    // `said_for`, which had arrived before the request was sent.
    expected<KeyState, std::string> said{};
    std::uint64_t said_for = 0;
  };

  void make_ready(const Shared& one);
  void run_ready();
  void advance(const Shared& one);
  void confirm(const Shared& one);
  const expected<KeyState, std::string>* said(const Operation& one, const std::string& name) const;
  void hear(const std::string& name, std::uint64_t asked_for, expected<KeyState, std::string> said);
  void look(const Shared& one, const std::vector<std::string>& names);
  void on_looked(const Shared& one, const std::string& name, const expected<KeyState, std::string>& found);
  void see(Operation& one, const std::string& name, const expected<KeyState, std::string>& found) const;
  void make(const Shared& one, const std::vector<Change>& changes, const States& states);
  void on_made(Operation& one, const Change& change, const KeyState& before,
               const expected<Outcome, std::string>& outcome);
  void on_all_made(const Shared& one);
  void give_back_takes(Operation& one);
  void leave_queues(const Operation& one);
  void finish(const Shared& one, Reply reply);
  void fail(const Shared& one, const Reply& reply);
  void signal(const Shared& one, const Change& change);

  Nodes& nodes_;
  Store& store_;
  SlowLane slow_{nodes_};
  Claims claims_;
  Backlog backlog_;
  std::unordered_map<std::string, Queue> queues_;  // by the name of the lock
  std::deque<Shared> ready_;
  bool is_running_ = false;
  bool is_planned_ = false;
  std::uint64_t operations_ = 0;  // counts all operations so far, and so numbers them
};

}  // namespace redlock::keeper
