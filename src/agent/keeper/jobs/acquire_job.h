// Acquires a lock for a client. Each attempt, called a *take* in the code, is one write to every node that
// sets the key and stores the record. If agents split the votes, each withdraws its attempt, and tries again
// after a random pause.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "agent/keeper/jobs/job.h"
#include "agent/keeper/jobs/removal.h"

namespace redlock::keeper {

class AcquireJob final : public JobFor<Outcome> {
 public:
  // If the agent already keeps this lock for a client that polls (polling.h), `kept` is its token. Otherwise
  // it is {}. `blocked`, which may be empty, is called whenever the job goes on waiting for keys in its way.
  AcquireJob(Lock& lock, Change change, Token kept, Made done, std::function<void()> blocked = {})
      : JobFor(lock, std::move(done)),
        change_(std::move(change)),
        kept_(kept),
        blocked_(std::move(blocked)) {}
  void begin() override;

 private:
  void send(Token token);
  bool on_take(const Round& round, bool last);
  [[nodiscard]] NodeSet untouched(const Round& take) const;
  void repair_obstacle(Token granted, const Outcome& refusal);
  [[nodiscard]] bool is_firm(const Round& take, Token holder) const;
  void confirm(const Outcome& refusal);
  void win();
  void withdraw(std::function<void()> withdrawn);
  void send_withdrawal();
  void complete(const Round& withdrawal);
  void reclaim(Token token);
  bool ask_again() override;
  [[nodiscard]] bool needs_slow_nodes(const Round& round) const override;
  void fail(std::string error) override;

  Change change_;
  Token kept_;
  std::function<void()> blocked_;
  Value value_;
  SharedRound attempt_;       // null once it is withdrawn
  bool is_repeated_ = false;  // the take was sent again, so an earlier copy may have set keys unnoticed
  bool is_seen_ = false;      // a read has raised its version, so it cannot be withdrawn
  Instant first_sent_{};
  Millis key_ttl_{};                     // as in state/value.h
  std::shared_ptr<Removal> withdrawal_;  // while its confirmation is awaited
  std::function<void()> withdrawn_;
  Token obstacle_;      // the token that was in the way of the latest attempts
  int obstructed_ = 0;  // the number of attempts in a row that `obstacle_` blocked
  int confirmations_ = 0;
  bool awaits_leftovers_ = false;  // during the pause after an attempt that keys without a majority blocked
};

}  // namespace redlock::keeper
