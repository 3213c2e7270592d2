// One client of the agent: what it has said about itself, its transaction, and its commands.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/server/base/journal.h"
#include "agent/server/base/names.h"
#include "agent/server/key_policy.h"
#include "agent/server/lua/scripts.h"
#include "agent/server/messages/channels.h"
#include "agent/server/messages/signal_waits.h"
#include "agent/server/own_commands.h"

namespace redlock::agent {

// A token bucket of Lua steps that all clients share. A script draws on it when it exceeds its own allowance.
class SpareSteps {
 public:
  std::int64_t& left();

 private:
  std::int64_t left_ = 0;
  std::chrono::steady_clock::time_point at_{};
};

// What all clients share.
struct Shared {
  keeper::Operations& operations;
  OwnCommands& own;
  Channels& channels;
  SignalWaits& signals;
  Journal& journal;
  KeyPolicy keys;
  Scripts scripts{};
  SpareSteps steps{};
  std::string password{};     // empty: none is needed
  std::uint64_t clients = 0;  // how many clients have ever connected; the source of their ids
};

class Session : public std::enable_shared_from_this<Session> {
 public:
  using Answer = keeper::Operations::Done;

  // `push` sends a message that the client has subscribed to.
  Session(Shared& shared, std::function<void(Reply)> push);
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  ~Session();

  // Executes a command. The answer may come later, and after those of later commands.
  void execute(Words words, Answer answer);
  // The bytes held for queued commands, watched keys, subscriptions and the client's name.
  [[nodiscard]] std::size_t held() const {
    return queued_bytes_ + watched_bytes_ + name_.size() + shared_.channels.held(id_);
  }
  // The version of the protocol that the client understands.
  [[nodiscard]] int protocol() const { return protocol_; }
  void turn_away() { shared_.own.turn_away(id_); }
  // Whether the client has sent QUIT.
  [[nodiscard]] bool is_over() const { return over_; }

 private:
  // The keys, and what Transaction::watch() has said about them.
  using Watched = std::map<std::string, std::optional<std::string>>;
  // A program that run() postpones until earlier commands have stopped waiting for their locks.
  struct Deferred {
    std::uint64_t behind;  // the number of the last waiting command before this program
    Program program;
    Answer answer;
  };

  std::optional<Reply> answer_at_once(const std::string& name, const Words& words);
  Reply hello(const Words& words);
  Reply log_in(const Words& words, std::size_t at);
  Reply client(const Words& words);
  Reply config(const Words& words) const;
  Reply select(const Words& words);
  Reply script(const Words& words);
  std::optional<Reply> subscribe(const std::string& name, const Words& words);
  Reply queue(Words words);
  void reset();
  void end_transaction();

  void execute_own(const std::string& name, const Words& words, Answer answer);
  // Calls `work` once the programs that the client has sent so far have ended.
  void after_programs(std::function<void()> work);
  void on_program_ended(std::uint64_t number);
  void run(Program program, Answer answer);
  void watch(const Words& words, Answer answer);
  void execute_queue(Answer answer);
  // A program for one command, or an error.
  expected<Program, Reply> program_of(Words words, bool in_transaction);
  expected<Program, Reply> script_program(Words words, bool by_sha);

  Shared& shared_;
  std::function<void(Reply)> push_;
  const std::uint64_t id_;
  std::string name_;
  std::uint32_t database_ = 0;  // the selected one
  int protocol_ = 2;
  bool logged_in_;
  bool over_ = false;
  std::optional<std::vector<Program>> queued_;  // between MULTI and EXEC
  bool queue_is_broken_ = false;
  std::size_t queued_bytes_ = 0;
  std::shared_ptr<Watched> watched_;  // null: nothing is watched
  bool watch_is_broken_ = false;
  std::uint32_t watched_database_ = 0;
  std::size_t watched_bytes_ = 0;
  std::uint64_t waits_ = 0;                        // numbers the commands that wait for a lock
  std::set<std::uint64_t> waiting_;                // those without an answer
  std::map<std::uint64_t, std::string> counting_;  // the INCR commands among those, with their keys
  std::list<Deferred> deferred_;
  std::uint64_t programs_ = 0;       // numbers the programs
  std::set<std::uint64_t> running_;  // those without an answer
  // What after_programs() has postponed, with the number of the last program before it.
  std::list<std::pair<std::uint64_t, std::function<void()>>> following_;
  // Until when scripts are refused, after one has run for too long. Null before the first script.
  std::shared_ptr<std::chrono::steady_clock::time_point> pause_;
};

// About the memory that a command needs until it is answered.
std::size_t cost_of(const Words& words);

}  // namespace redlock::agent
