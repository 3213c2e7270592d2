// Makes extensions and releases take effect although they have failed because too few nodes vote (rule A6 in
// docs/internals/agent-protocol.md). Lock libraries send a release only once.
//
// A failed program is kept until the nodes show its locks, even if they only settle. It then runs in memory,
// and what it would change becomes a deferred change (deferred_change.h). For each lock, a *pass* peeks at
// the nodes, runs the programs that have become possible, and takes one step to apply the deferred change.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "agent/keeper/operations/deferred_change.h"
#include "agent/keeper/operations/failed_program.h"

namespace redlock::keeper {

class Backlog {
 public:
  // Further programs are not kept.
  static constexpr std::size_t kMaxBytes = 64U << 20U;

  Backlog(Nodes& nodes, Store& store, SlowLane& slow) : nodes_(nodes), store_(store), slow_(slow) {}

  // Calls `answer` when the client may get its error, never from inside the call.
  void add(FailedProgram failed, std::function<void()> answer);
  [[nodiscard]] bool has_any(const std::set<std::string>& names) const;
  // Calls `then` after a pass for each of these locks, or earlier if the nodes are slow. A program that waits
  // for that finds the changes of earlier ones.
  void catch_up(const std::set<std::string>& names, std::function<void()> then);

  // Reports the locks whose commands have not taken effect yet. Call this before the agent stops.
  void give_up() const;

  // Both may be empty. The second is called if a command is dropped that may have been a release.
  std::function<void(const Message&)> publish;
  std::function<void(const std::string& name)> gave_up;

 private:
  struct Entry {
    FailedProgram failed;
    std::uint64_t number;
    Instant received;
    std::shared_ptr<void> memory;
    bool is_in_lane = false;
    bool is_over = false;
    std::vector<Sighting> earlier{};  // states that existed before the client got its answer
    std::map<std::string, std::shared_ptr<const Peek>> peeks{};
  };
  struct LockQueue {
    explicit LockQueue(Nodes& nodes) : alarm(nodes) {}
    std::deque<std::shared_ptr<Entry>> entries;
    std::shared_ptr<DeferredChange> deferred;
    std::shared_ptr<void> memory;                 // for the deferred change
    std::vector<std::function<void()>> awaiting;  // the end of the next pass
    std::uint64_t sealed = 0;                     // the entries up to this number may have been answered
    bool is_passing = false;
    bool is_due = false;  // the next pass follows at once
    Nodes::Alarm alarm;
  };

  struct Usage {
    std::size_t bytes = 0;
    std::map<const void*, std::pair<std::size_t, std::size_t>>
        scripts;  // how many programs use each, and its bytes
  };

  // Counts this memory until the result is destroyed.
  std::shared_ptr<void> count_memory(std::size_t bytes, Program::Script script = {});
  void pass(const std::string& name);
  void end_pass(const std::string& name, const std::vector<std::function<void()>>& awaiting);
  void run_entries(const std::string& name, std::size_t count, const std::shared_ptr<const Peek>& peek);
  void run_in_lane(std::uint64_t rank, const std::shared_ptr<Entry>& entry);
  bool run(Entry& entry);
  [[nodiscard]] FailedProgram::Effects effects_of(const Entry& entry) const;
  [[nodiscard]] States presumed(const Entry& entry) const;
  void defer(const Entry& entry, const Change& change, const FailedProgram::Effects& effects);

  Nodes& nodes_;
  Store& store_;
  SlowLane& slow_;
  std::shared_ptr<Usage> usage_ = std::make_shared<Usage>();
  std::uint64_t entries_ = 0;                // numbers them
  std::map<std::string, LockQueue> queues_;  // by the name of the lock
};

}  // namespace redlock::keeper
