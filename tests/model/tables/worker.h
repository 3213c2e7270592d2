// A simulated process that acquires, holds and releases locks through the real client, and records its
// leases.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "lock/client/client.h"
#include "lock/net/uv_host.h"
#include "tests/model/tables/database.h"
#include "tests/support/verify/history.h"

namespace redlock::sim {

inline constexpr core::Millis kTableMaxTtl{10'000};

struct Job {
  std::string name;
  AcquireOptions options{};
  core::Sharing sharing = core::Sharing::exclusive;
  core::Micros hold{0};
  core::Micros pause{0};  // before the next job
};

struct Workload {
  std::function<Job()> next_job;
  bool is_over = false;  // no further job begins
  verify::History history{};
  std::vector<core::Micros> arrivals{};  // when each granted call began, in the order of the grants
};

class Worker {
 public:
  Worker(Database& database, Workload& workload, NodeUrl::Transport driver, std::string name);
  ~Worker();
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  void pause(core::Micros time) { loop_.pause(time); }
  void kill();
  [[nodiscard]] bool is_done() const { return is_done_ || loop_.is_dead; }

 private:
  void begin_job();
  void try_beside();
  void on_granted(const client::Granted& granted);
  void check_stored(core::Instant valid_until);
  void end_job();
  [[nodiscard]] core::Micros now() const { return database_.events.now(); }

  Database& database_;
  Workload& workload_;
  const std::string name_;
  VirtualLoop loop_;
  std::optional<net::UvHost> host_;
  Job job_;
  Token token_;
  bool is_done_ = false;
};

}  // namespace redlock::sim
