// Decides when each command of one client starts. Replies are sent in order, so a command that waits
// (REDLOCK.ACQUIRE with WAIT, or BLPOP) delays all later replies. Many threads may share the connection, so:
//
// - Nothing acquires a lock while an earlier command waits, since the client could not be told.
// - Everything else runs at once. Above all, that is what extends or releases a lock, because the waiting
//   command may need just that.
// - Programs on the same key still run in order.
//
// A *program* is what runs atomically on keys: a command such as SET, a MULTI block, or a script. Whether it
// acquires a lock depends on its keys, so behind a waiting command it gets a *trial*. If that would acquire
// one, its changes are discarded, and the program is *postponed*: it runs again later.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

#include "agent/server/base/names.h"

namespace redlock::agent {

class CommandOrder : public std::enable_shared_from_this<CommandOrder> {
 public:
  // What matters about a command that is not a program.
  struct Traits {
    bool waits = false;
    bool acquires = false;
    // Set if it acquires only this lock, exclusively. The agent grants such commands in order, so they can
    // wait together.
    std::string queue{};
  };
  // Ends a command that waits. It then gives no reply, and keeps no lock. May be empty.
  using Abort = std::function<void()>;
  using Start = std::function<Abort(OnReply)>;

  CommandOrder(keeper::Nodes& nodes, keeper::Operations& operations)
      : nodes_(nodes), operations_(operations), stall_(nodes) {}

  void run(Program program, Respond answer);
  void run(const Traits& traits, Start start, OnReply answer);
  // For INCR. Later programs on its key wait for it, since they must find the counter.
  void count(const std::string& key, Start start, OnReply answer);
  // Calls `work` once the programs that the client has sent so far have ended.
  void after_programs(std::function<void()> work);
  // Whether the connection is not read because of what has piled up behind a command that waits. If that
  // lasts, the waiting commands fail, since the release that they need may be among the unread ones.
  void set_full(bool is_full);

 private:
  struct Wait {
    OnReply answer;
    Abort abort{};
  };
  // A program or INCR in the queues of its keys.
  struct Queued;
  using SharedQueued = std::shared_ptr<Queued>;

  [[nodiscard]] bool is_behind_a_wait(std::uint64_t number) const {
    return !waits_.empty() && waits_.begin()->first < number;
  }
  void end_wait(std::uint64_t number, Reply reply);
  void watch_for_stall();
  void on_program_ended(std::uint64_t number);
  void enqueue(const SharedQueued& command);
  void advance(const SharedQueued& command);
  void start_trial(const SharedQueued& command);
  void leave(Queued& command);
  // Starts all that may start now.
  void proceed();

  keeper::Nodes& nodes_;
  keeper::Operations& operations_;
  std::uint64_t commands_ = 0;  // numbers the commands

  std::map<std::uint64_t, Wait> waits_;  // the waiting commands without a reply, started or not
  std::uint64_t ended_waits_ = 0;
  // The latest waiting commands all have this Traits::queue, from the one with this number on.
  std::string queue_;
  std::uint64_t queue_start_ = 0;
  // Each of these runs once no command with a smaller number waits.
  std::multimap<std::uint64_t, std::function<void()>> postponed_;

  std::unordered_map<std::string, std::list<SharedQueued>> queues_;  // by key, in order
  std::list<SharedQueued> ready_;                                    // first for all their keys
  bool is_proceeding_ = false;

  std::set<std::uint64_t> running_;  // the programs without a reply
  // What after_programs() has postponed, with the number of the last command before it.
  std::list<std::pair<std::uint64_t, std::function<void()>>> following_;

  bool is_full_ = false;
  keeper::Nodes::Alarm stall_;
};

}  // namespace redlock::agent
