// One client of the agent: what it has said about itself, and the order in which its commands run.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "agent/server/base/journal.h"
#include "agent/server/base/names.h"
#include "agent/server/key_policy.h"
#include "agent/server/lua/scripts.h"
#include "agent/server/messages/channels.h"
#include "agent/server/messages/signal_waits.h"
#include "agent/server/multi.h"
#include "agent/server/own_commands.h"

namespace redlock::agent {

// What all clients share.
struct Shared {
  keeper::Operations& operations;
  keeper::Leases& leases;
  OwnCommands& own;
  Channels& channels;
  SignalWaits& signals;
  Journal& journal;
  KeyPolicy keys;
  Scripts scripts{};
  std::string password{};     // empty: none is needed
  std::uint64_t clients = 0;  // how many clients have ever connected; the source of their ids
};

class Session : public std::enable_shared_from_this<Session> {
 public:
  // `push` sends a message that the client has subscribed to.
  Session(Shared& shared, std::function<void(Reply)> push);
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  ~Session();

  // Executes a command. The answer may come later, and after those of later commands.
  void execute(Arguments args, Respond answer);
  // The bytes held for queued commands, watched keys, subscriptions and the client's name.
  [[nodiscard]] std::size_t held() const { return multi_.held() + name_.size() + shared_.channels.held(id_); }
  // The version of the protocol that the client understands.
  [[nodiscard]] int protocol() const { return protocol_; }
  // The agent closes the connection. The client may still be at work, so its leases are left to expire.
  void turn_away() { shared_.leases.lose_all_of(id_, "the agent closed the holder's connection"); }
  // Whether the client has sent QUIT.
  [[nodiscard]] bool is_over() const { return over_; }

 private:
  // A program that run() postpones until earlier commands have stopped waiting for their locks.
  struct Deferred {
    std::uint64_t after;  // the number of the last waiting command before this program
    Program program;
    Respond answer;
  };

  std::optional<Reply> answer_at_once(const std::string& name, const Arguments& args);
  Reply hello(const Arguments& args);
  Reply log_in(const Arguments& args, std::size_t at);
  Reply client(const Arguments& args);
  Reply config(const Arguments& args) const;
  Reply select(const Arguments& args);
  std::optional<Reply> subscribe(const std::string& name, const Arguments& args);
  Reply reset();

  void execute_own(const std::string& name, const Arguments& args, Respond answer);
  // Calls `work` once the programs that the client has sent so far have ended.
  void after_programs(std::function<void()> work);
  void on_program_ended(std::uint64_t number);
  void run(Program program, Respond answer);
  // A program for one command, or an error.
  expected<Program, Reply> program_of(Arguments args);

  Shared& shared_;
  std::function<void(Reply)> push_;
  const std::uint64_t id_;
  std::string name_;
  std::uint32_t database_ = 0;  // the selected one
  int protocol_ = 2;
  bool logged_in_;
  bool over_ = false;
  Multi multi_;
  std::uint64_t waits_ = 0;                        // numbers the commands that wait for a lock
  std::set<std::uint64_t> waiting_;                // those without an answer
  std::map<std::uint64_t, std::string> counting_;  // the INCR commands among those, with their keys
  std::list<Deferred> deferred_;
  std::uint64_t programs_ = 0;       // numbers the programs
  std::set<std::uint64_t> running_;  // those without an answer
  // What after_programs() has postponed, with the number of the last program before it.
  std::list<std::pair<std::uint64_t, std::function<void()>>> following_;
  Scripts::Pause pause_;
};

}  // namespace redlock::agent
