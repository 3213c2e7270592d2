// Takes a lock for a client: one write that sets the key and stores the record. If agents split the votes, each withdraws
// its attempt, and tries again after a random pause.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "keeper/locks/job.h"
#include "keeper/locks/removal.h"

namespace redlock::keeper {

class Taking final : public Job {
 public:
  // `kept` is a token that has the lock already, for the next client that asks (polling.h); or {}.
  Taking(Lock& lock, Change change, Token kept, Made done)
      : Job(lock), change_(std::move(change)), kept_(kept), done_(std::move(done)) {}
  void begin() override;

 private:
  void send(Token token, Millis ttl);
  bool on_take(const Round& round, bool last);
  [[nodiscard]] NodeSet untouched(const Round& take) const;
  void win();
  void withdraw(std::function<void()> withdrawn);
  void send_withdrawal();
  void answer(Outcome outcome);
  bool ask_again() override;
  void fail(std::string error) override;

  Change change_;
  Token kept_;
  Made done_;
  Value value_;
  SharedRound attempt_;       // null once it is withdrawn
  bool is_repeated_ = false;  // so its answers do not tell all that it has done
  Instant first_sent_{};
  std::shared_ptr<Removal> withdrawal_;  // while its confirmation is awaited
  std::function<void()> withdrawn_;
  Token obstacle_;      // the token that was in the way of the latest attempts
  int obstructed_ = 0;  // how many these were
};

}  // namespace redlock::keeper
