// The base class of the jobs that write the record of a held lock. The protocol is Paxos. The agent that
// wrote last can write again in one round. Any other agent first gets a majority's promise for a new epoch,
// and builds on the newest record of that majority.
//
//   round    | verdict (nodes/verdicts.h) | what follows
//   promise  | held                       | on_lead(), which writes
//            | few_keys: a majority has   | on_few_keys(): the lock has ended, or on_lead() under a valid
//            | promised, but not its key  | lease, or on_undecided()
//            | outbid                     | another promise
//   write    | committed                  | on_commit()
//            | ended_before               | the client learns that the change had no effect
//            | lacks_keys                 | the same write, which now sets missing keys
//            | interrupted                | on_interrupted(): another promise
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "agent/keeper/jobs/job.h"
#include "agent/keeper/nodes/verdicts.h"

namespace redlock::keeper {

class PaxosJob : public JobFor<Outcome> {
 protected:
  PaxosJob(Lock& lock, Token token, Made done) : JobFor(lock, std::move(done)), token_(token) {}

  void promise();
  void promise_after_a_pause();
  // Send `lock_.known` to the nodes, under the next version or under the same one.
  void write_next();
  void write_again(const Nodes::Setting& setting = {});
  void answer(bool made);
  void fail(std::string error) override;

  // `lock_.known` has the newest record, and an epoch that allows to write it.
  virtual void on_lead() = 0;
  virtual void on_commit() = 0;
  virtual void on_few_keys(const Round& round);
  virtual void on_undecided() { promise_after_a_pause(); }
  virtual void on_interrupted(const Round& round);
  // The value to begin with if the lock has keys but no record. Without one, the job ends.
  [[nodiscard]] virtual std::optional<Value> initial_value() const { return std::nullopt; }
  [[nodiscard]] virtual PendingChange pending() const { return pending_; }

  const Token token_;
  PendingChange pending_;

 private:
  bool on_promise(const Round& round, bool last);
  void lead(const Round& round, Instant valid_until);
  bool on_write(const Round& round, bool last);
  void set_missing_keys(const Round& round);
  void commit(const Round& round);

  std::uint32_t highest_round_ = 0;  // of the epochs seen so far
  bool has_paused_ = false;
  // The first time, each of these steps follows without a pause.
  bool was_interrupted_ = false;
  bool has_set_keys_ = false;
};

}  // namespace redlock::keeper
