// The agent's state for one lock: the jobs that wait for their turn, and the agent's latest write if no other
// agent is known to have written since. Between jobs, this class sets the key again on nodes that lack it.
#pragma once

#include <array>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "agent/keeper/nodes/nodes.h"
#include "agent/keeper/state/value.h"

namespace redlock::keeper {

class Job;

// The data and callbacks that all Lock objects share.
struct LockContext {
  Nodes& nodes;
  // Converts a value to its form in the holder note: a digest if it is long.
  std::function<std::string(const std::string& value)> noted_value;
  std::function<void(const std::string& name)> idle{};  // called when a Lock has no job and no `known`
  std::size_t known_bytes = 0;
  bool is_stopping = false;  // see Locks::stop()
  // Holders that reads have reported, whose takes can therefore not be withdrawn. Each token has one place.
  std::array<Token, 1024> firm_tokens{};
};

// The agent's latest write. Its epoch lets the agent write again in one round, until another agent has a
// larger one.
struct LastWrite {
  Token token{};
  core::Version version{};
  Value value{};
  // True only while the client's command runs: the write may then shorten the key's TTL. Later repetitions of
  // the write must not, because a client that does not use records may have extended the key meanwhile.
  bool shortens = false;
  Instant affirmed{};  // T0 of the latest round in which a majority knew of no later epoch
  Instant key_end{};   // the write keeps the key until then, and for `value.rest` longer
  // The agent's *lease*: until then the lock is held, unless another agent has ended it.
  Instant valid_until{};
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
  Lock(LockContext& context, std::string name);
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;
  ~Lock();

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] Nodes& nodes() const { return context_.nodes; }

  // Jobs run one after the other, in the order of these calls.
  void add(std::shared_ptr<Job> job);
  void on_job_ended();
  [[nodiscard]] bool is_busy() const { return !jobs_.empty(); }

  // ---- for Locks::stop()
  [[nodiscard]] bool is_stopping() const { return context_.is_stopping; }
  // Drops the jobs that wait for their turn.
  void stop() { jobs_.resize(is_busy() ? 1 : 0); }

  std::optional<LastWrite> known;
  [[nodiscard]] bool knows(Token token) const { return known && known->token == token; }
  // Whether the agent may write this lock, and set missing keys, without asking first.
  [[nodiscard]] bool leads(Token token) const;
  void forget();
  // The nodes have shown that this token holds the lock no more.
  void on_ended(Token token) {
    if (knows(token)) forget();
  }
  // Call this when a read reports the token as the holder. The agent may forget that at any time.
  void on_reported(Token token) { place_of(token) = token; }
  [[nodiscard]] bool was_reported(Token token) const { return place_of(token) == token; }
  // Call this after changing `known` outside a job.
  void plan();

  // ---- requests for this lock
  [[nodiscard]] SharedRound request(core::ValueRequest::Step step, Token token = {},
                                    core::Version version = {}) const;
  // The key gets the lock's full TTL. state/value.h explains `key_ttl`.
  [[nodiscard]] SharedRound write(Token token, core::Version version, const Value& value,
                                  Millis key_ttl) const;
  // Returns a request that repeats the latest write, for nodes that lack it. Their answers update `known`.
  [[nodiscard]] SharedRound write_known();
  // Returns on which nodes a write may set the key again, and until when. These are the nodes where the key
  // is missing, or where another token's key may have expired by now.
  [[nodiscard]] Nodes::Setting healing() const;
  void on_written(const Round& round, Node node);

 private:
  void begin_next();
  void care();
  void count();
  [[nodiscard]] Token& place_of(Token token) const {
    return context_.firm_tokens.at(static_cast<std::size_t>(token.low % context_.firm_tokens.size()));
  }

  LockContext& context_;
  const std::string name_;
  std::deque<std::shared_ptr<Job>> jobs_;  // the first one runs
  Nodes::Alarm alarm_;
  std::optional<Instant> next_repair_;
  bool is_probing_ = false;  // the lacking nodes were asked; if one is free, the repair follows at once
  std::size_t bytes_ = 0;    // its part of LockContext::known_bytes
};

}  // namespace redlock::keeper
