// One lock while this agent has to do with it: the jobs that wait for their turn, and what the agent knows if it has
// written the lock last. Between the jobs it renews a long lock, and sets the key on nodes that lack it.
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

// What all locks share.
struct Keeping {
  Nodes& nodes;
  // What an agent of version 0.2 expects in the holder's note for this value.
  std::function<std::string(const std::string& value)> noted_value;
  // A long lock has ended before its time, or may have.
  std::function<void(const std::string& name, Token token, std::string_view why)> lost{};
  std::function<void(const std::string& name)> idle{};  // the lock has no job, and nothing is known
  std::size_t known_bytes = 0;
  std::size_t long_locks = 0;  // that this agent renews
};

// The agent's latest write. Its epoch lets the agent write again in one round, until another agent has a larger one.
struct Known {
  Token token{};
  core::Version version{};
  Value value{};
  // A client that knows no records may extend the key at any time. So only the command itself may shorten it, and no
  // later copy of its write.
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
  int repairs = 0;         // how often they were asked again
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
  // Forgets a lock whose lease is over, as lost.
  void lapse();
  // Call this after changing `known` outside a job.
  void plan();

  // ---- requests for this lock
  [[nodiscard]] SharedRound request(core::ValueRequest::Step step, Token token = {},
                                    core::Version version = {}) const;
  [[nodiscard]] SharedRound write(Token token, core::Version version, const Value& value, Millis ttl) const;
  // The latest write, for nodes that do not have it yet. Their answers update `known`.
  [[nodiscard]] SharedRound write_known();
  // Sets the key on the nodes where it is missing, or may be by now.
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
  Instant not_before_{};     // for the next renewal, after one has failed
  std::size_t bytes_ = 0;    // its part of Keeping::known_bytes
  bool is_renewed_ = false;  // it is one of Keeping::long_locks
};

}  // namespace redlock::keeper
