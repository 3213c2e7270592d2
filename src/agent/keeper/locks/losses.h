// Finds out when a lock that a client has taken through this agent ends without a release through it: because
// it expires, is broken, or cannot be confirmed any more. That takes a read of each lock every second, so it
// is only done while a client wants to hear of it.
#pragma once

#include <functional>
#include <string>
#include <unordered_map>

#include "agent/keeper/jobs/read_job.h"

namespace redlock::keeper {

class Losses {
 public:
  using Read = std::function<void(const std::string& name, ReadJob::Done done)>;
  using Report = std::function<void(const std::string& name, const std::string& owner)>;

  Losses(Nodes& nodes, Read read) : nodes_(nodes), read_(std::move(read)) {}

  // Reports the locks that are taken or extended from now on. An empty function ends that.
  void report_to(Report report);

  [[nodiscard]] bool is_wanted() const { return static_cast<bool>(report_); }
  // Call these before a client's change is sent, and when it was made.
  void before(const Change& change);
  void after(const Change& change, const Outcome& outcome, Instant sent);
  // Reports this lock now. Returns false if it is not watched.
  bool lose(const std::string& name);
  void lose_all();

 private:
  struct Watch {
    explicit Watch(Nodes& nodes) : check(nodes), alarm(nodes) {}
    Token token{};
    std::string owner{};
    Instant end{};  // until when the holder may rely on the lock, as far as the nodes have confirmed it
    std::uint64_t state = 0;  // differs after each change through this agent
    Nodes::Alarm check;
    Nodes::Alarm alarm;
  };

  void plan(const std::string& name, Watch& watch);
  void check(const std::string& name);

  Nodes& nodes_;
  Read read_;
  Report report_;
  std::uint64_t states_ = 0;
  std::unordered_map<std::string, Watch> watches_;
};

}  // namespace redlock::keeper
