// The agent's state for one lock: the jobs that wait for their turn, and the agent's latest write if no other agent
// is known to have written since. Between jobs, this class renews a *long lock*, which is one that lasts longer
// than max_ttl. It also sets the key again on nodes that lack it.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "keeper/nodes/nodes.h"
#include "keeper/state/value.h"

namespace redlock::keeper {

class Job;

inline constexpr std::string_view kBlocked =
    "nodes have failed, and keys of other clients were in the way on the rest";

// The data and callbacks that all Lock objects share.
struct Keeping {
  Nodes& nodes;
  // Converts a value to the form in which agents of version 0.2 read it from the holder note: a digest if it is
  // long.
  std::function<std::string(const std::string& value)> noted_value;
  // Called if a long lock has ended early, or may have.
  std::function<void(const std::string& name, Token token, std::string_view why)> lost{};
  std::function<void(const std::string& name)> idle{};  // called when a Lock has no job and no `known`
  std::size_t known_bytes = 0;
  std::size_t long_locks = 0;  // how many long locks this agent renews
};

// The agent's latest write. Its epoch lets the agent write again in one round, until another agent has a larger one.
struct Known {
  Token token{};
  core::Version version{};
  Value value{};
  // True only while the client's command runs: the write may then shorten the key's life. Later repetitions of the
  // write must not, because a client that does not use records may have extended the key meanwhile.
  bool shortens = false;
  bool listed = false;     // the lock may be in the list of long locks
  Instant written{};       // T0 of the write
  Instant affirmed{};      // T0 of the latest round in which a majority knew of no later epoch
  Instant key_end{};       // until when the write keeps the key
  Instant valid_until{};   // until then a majority has the key, unless another agent has ended the lock
  bool confirmed = false;  // a majority has the write
  bool stray = false;      // a write that sets the key may be under way on a connection that has broken
  NodeSet touched{};       // nodes that may have the key
  NodeSet lacking{};       // nodes that have answered the write without taking it
  NodeSet free{};          // those of them where the key is missing, and may be set
  NodeSet blocked{};       // those of them where another token has the key, or had it last
  int repairs = 0;         // how often the nodes in `lacking` were asked again
};

class Lock : public std::enable_shared_from_this<Lock> {
 public:
  Lock(Keeping& keeping, std::string name);
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;
  ~Lock();

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] Keeping& keeping() const { return keeping_; }
  [[nodiscard]] Nodes& nodes() const { return keeping_.nodes; }

  // Jobs run one after the other, in the order of these calls.
  void add(std::shared_ptr<Job> job);
  void on_job_ended();
  [[nodiscard]] bool is_busy() const { return !jobs_.empty(); }

  std::optional<Known> known;
  // Whether the agent may write this lock, and set missing keys, without asking first.
  [[nodiscard]] bool leads(Token token) const;
  // Forgets what is known. With a reason, a long lock is reported as lost.
  void forget(std::string_view why = {});
  // If the validity in `known` has passed, forgets the lock, and reports a long one as lost.
  void lapse();
  // Call this after changing `known` outside a job.
  void plan();

  // ---- requests for this lock
  [[nodiscard]] SharedRound request(core::ValueRequest::Step step, Token token = {},
                                    core::Version version = {}) const;
  [[nodiscard]] SharedRound write(Token token, core::Version version, const Value& value, Millis ttl) const;
  // Returns a request that repeats the latest write, for nodes that lack it. Their answers update `known`.
  [[nodiscard]] SharedRound write_known();
  // Returns on which nodes a write may set the key again, and until when. These are the nodes where the key is
  // missing, or where another token's key may have expired by now.
  [[nodiscard]] Nodes::Setting healing() const;
  void on_written(const Round& round, Node node);

 private:
  void begin_next();
  void care();
  void count();
  [[nodiscard]] std::optional<Instant> renewal() const;

  Keeping& keeping_;
  const std::string name_;
  std::deque<std::shared_ptr<Job>> jobs_;  // the first one runs
  Nodes::Alarm alarm_;
  std::optional<Instant> next_repair_;
  bool is_probing_ = false;  // the lacking nodes were asked; if one is free, the repair follows at once
  Instant not_before_{};     // the earliest time to try a failed renewal again
  std::size_t bytes_ = 0;    // its part of Keeping::known_bytes
  bool is_renewed_ = false;  // it is one of Keeping::long_locks
};

}  // namespace redlock::keeper
