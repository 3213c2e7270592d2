// The jobs that make a client's change of a held lock, at most once, and only if the lock is still what the
// client saw.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/keeper/jobs/paxos_job.h"

namespace redlock::keeper {

class ChangeJob : public PaxosJob {
 public:
  // `is_lease` is true for a lock of REDLOCK.ACQUIRE (locks/leases.h). Its key gets exactly the requested
  // TTL, without a margin.
  ChangeJob(Lock& lock, Change change, bool is_lease, Made done);
  void begin() override;

 protected:
  // Applies the change to `lock_.known`, and sends the result to the nodes.
  virtual void send_change() = 0;
  [[nodiscard]] virtual bool is_about_to_end() const { return false; }
  [[nodiscard]] PendingChange pending() const override;

  const Change change_;
  const bool is_lease_;
  bool is_refused_ = false;  // the request under way only makes sure that the change is never made

 private:
  void apply();
  void on_lead() override;
  void on_commit() override { answer(!is_refused_); }
  bool ask_again() override;
  [[nodiscard]] std::optional<Value> initial_value() const override;

  Instant first_sent_{};
};

// Changes the value or the TTL of a lock.
class UpdateJob final : public ChangeJob {
 public:
  using ChangeJob::ChangeJob;

 private:
  void send_change() override;
  [[nodiscard]] bool is_about_to_end() const override;
};

class ReleaseJob final : public ChangeJob {
 public:
  using ChangeJob::ChangeJob;

 private:
  void send_change() override { release(std::move(*lock_.known)); }
  void release(LastWrite ended);
  bool on_release(const Round& round, bool last);
  void on_few_keys(const Round& round) override;
  void fail(std::string error) override;
  [[nodiscard]] PendingChange pending() const override;

  // As in the LastWrite that was released.
  Instant affirmed_{};
  Instant valid_until_{};
  std::vector<SharedRound> releases_;
};

}  // namespace redlock::keeper
