// A client of a simulated agent that does what lock libraries do beyond SET NX. It locks with two keys of
// which only one may be taken. It enters a lock twice, and repeats a release that got an error, relying on a
// latch. It gets fencing tokens from REDLOCK.FENCE and INCR, and leases with a permit, for two names, or by
// REDLOCK.REQUEST. It signals a release through a list.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include "agent/keeper/keeper.h"
#include "agent/keeper/locks/requests.h"
#include "agent/keeper/operations/operations.h"
#include "tests/model/sim/agents/library_history.h"
#include "tests/model/sim/clients/process.h"
#include "tests/support/verify/one_redis.h"

namespace redlock::sim {

// The program for this command, if the lock is a hash or a sorted set whose member is the command's value.
keeper::Program member_program_for(const verify::Command& command, core::Millis ttl,
                                   keeper::Contents::Type type);

class LibraryWorkload {
 public:
  LibraryWorkload(World& world, LibraryHistory& history, Process& process, keeper::Keeper& keeper,
                  keeper::Operations& operations);

  void think();
  [[nodiscard]] keeper::Requests& requests() { return requests_; }
  [[nodiscard]] bool idle() const { return !is_busy_; }

 private:
  using Script = std::function<keeper::Reply(keeper::Transaction&)>;
  using Then = std::function<void(const keeper::Reply&)>;

  void act();
  void run(keeper::Arguments keys, Script script, Then then);
  // Records that the client has this lock from now on.
  std::size_t enter(const std::string& name, core::Micros until);
  // Waits, ends the latest sections from `first` on, and calls `then`.
  void work(std::size_t first, std::size_t count, std::function<void()> then);
  void release(const std::string& key);

  void take_either();
  void enter_twice();
  void leave(int depth, int tries, std::size_t section);
  void take_or_pop();
  void pop();
  void fence();
  void count();
  void write_if_uncounted();
  void acquire();
  void request(int repetitions, std::optional<std::size_t> section);

  World& world_;
  LibraryHistory& history_;
  Process& process_;
  keeper::Keeper& keeper_;
  keeper::Operations& operations_;
  keeper::Requests requests_{keeper_.nodes, keeper_.leases};
  Dice dice_;
  int calls_ = 0;
  bool is_busy_ = false;
  // ---- of the current call
  std::string owner_;
  core::Millis ttl_{0};
  core::Micros asked_{0};
};

}  // namespace redlock::sim
