// Carries out what clients ask for. A program runs on what is known about its keys, or on the assumption that they are
// free. Its changes are then made on the nodes. If the nodes refuse one, it runs again on what they say. So taking a free
// lock, and extending or releasing one that this agent wrote last, each cost one round trip.
//
// Programs for the same key run one after the other, in the order in which they came. What the nodes say to one of them
// also answers those that were waiting when it asked. So a crowd costs the nodes little, and delays no holder.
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

#include "keeper/commands/reply.h"
#include "keeper/commands/transaction.h"
#include "keeper/nodes/nodes.h"

namespace redlock::keeper {

struct Program {
  std::vector<std::string> keys;           // of the client; it may use others as well
  std::uint32_t database;                  // of the keys
  std::function<Reply(Transaction&)> run;  // may be called several times, so it must do nothing else
};

class Operations {
 public:
  // If the program has taken or extended locks, its reply must not reach the client after `good_until`.
  using Done = std::function<void(Reply reply, std::optional<Instant> good_until)>;

  // With `strict_ttl`, locks that would need a renewal are refused.
  Operations(Nodes& nodes, Store& store, bool strict_ttl)
      : nodes_(nodes), store_(store), strict_ttl_(strict_ttl) {}

  // Calls `done` exactly once, never from inside the call.
  void start(Program program, Done done);
  // Whether the program takes a lock if its keys are free.
  [[nodiscard]] bool would_take(const Program& program) const;

 private:
  struct Operation;
  using Shared = std::shared_ptr<Operation>;
  struct Queue {
    std::deque<Shared> operations;  // the first one runs
    // What the nodes said last, and the number of the latest operation that had come when they were asked.
    expected<KeyState, std::string> said{};
    std::uint64_t said_for = 0;
  };

  void make_ready(const Shared& one);
  void run_ready();
  void advance(const Shared& one);
  [[nodiscard]] std::optional<std::string> refusal(const std::string& name) const;
  [[nodiscard]] std::optional<std::string> refusal(const std::vector<Change>& changes) const;
  const expected<KeyState, std::string>* said(const Operation& one, const std::string& name) const;
  void hear(const std::string& name, std::uint64_t asked_for, expected<KeyState, std::string> said);
  void look(const Shared& one, const std::vector<std::string>& names);
  static void see(Operation& one, const std::string& name, const expected<KeyState, std::string>& found);
  void make(const Shared& one, const std::vector<Change>& changes, const States& states);
  void on_made(Operation& one, const Change& change, const KeyState& before,
               const expected<Outcome, std::string>& outcome);
  void settle(const Shared& one);
  void finish(const Shared& one, Reply reply);

  Nodes& nodes_;
  Store& store_;
  const bool strict_ttl_;
  std::unordered_map<std::string, Queue> queues_;  // by the name of the lock
  std::deque<Shared> ready_;
  bool is_running_ = false;
  bool is_planned_ = false;
  std::uint64_t operations_ = 0;  // that have ever come
};

}  // namespace redlock::keeper
