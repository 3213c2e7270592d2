// One client of the agent: what it has said about itself, and where each of its commands goes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "agent/server/base/journal.h"
#include "agent/server/base/names.h"
#include "agent/server/base/peer.h"
#include "agent/server/command_order.h"
#include "agent/server/key_policy.h"
#include "agent/server/lua/scripts.h"
#include "agent/server/messages/channels.h"
#include "agent/server/messages/signal_waits.h"
#include "agent/server/multi.h"
#include "agent/server/own_commands.h"
#include "agent/server/scans.h"

namespace redlock::agent {

// What all clients share.
struct Shared {
  keeper::Nodes& nodes;
  keeper::Operations& operations;
  keeper::Leases& leases;
  OwnCommands& own;
  Channels& channels;
  SignalWaits& signals;
  Scans& scans;
  Journal& journal;
  KeyPolicy keys;
  Scripts scripts{};
  std::string password{};     // empty: none is needed
  std::uint64_t clients = 0;  // how many clients have ever connected; the source of their ids
  bool allows_flush = false;
};

class Session {
 public:
  // `push` sends a message that the client has subscribed to.
  Session(Shared& shared, std::function<void(Reply)> push);
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  ~Session();

  void on_accepted(uv_stream_t* connection);
  // Executes a command. The answer may come later, and after those of later commands.
  void execute(Arguments args, Respond answer);
  // The bytes held for queued commands, watched keys, subscriptions and the client's name.
  [[nodiscard]] std::size_t held() const { return multi_.held() + name_.size() + shared_.channels.held(id_); }
  // The version of the protocol that the client understands.
  [[nodiscard]] int protocol() const { return protocol_; }
  // See CommandOrder::set_full().
  void set_full(bool is_full) { order_->set_full(is_full); }
  // Whether the client has sent QUIT.
  [[nodiscard]] bool is_over() const { return over_; }

 private:
  std::optional<Reply> answer_at_once(const std::string& name, const Arguments& args);
  Reply hello(const Arguments& args);
  Reply log_in(const Arguments& args, std::size_t at);
  Reply client(const Arguments& args);
  Reply config(const Arguments& args) const;
  Reply select(const Arguments& args);
  std::optional<Reply> subscribe(const std::string& name, const Arguments& args);
  Reply reset();
  void rename(std::string name);

  void flush(const std::string& name, const Arguments& args, Respond answer);
  void execute_own(const std::string& name, const Arguments& args, Respond answer);
  // A program for one command, or an error.
  expected<Program, Reply> program_of(Arguments args);

  Shared& shared_;
  std::function<void(Reply)> push_;
  const std::uint64_t id_;
  std::string name_;
  Peer peer_;
  std::string holder_;          // Peer::identity()
  std::uint32_t database_ = 0;  // the selected one
  int protocol_ = 2;
  bool logged_in_;
  bool over_ = false;
  bool times_out_ = false;  // see OwnCommands::Caller
  const std::shared_ptr<CommandOrder> order_;
  Multi multi_;
  Scripts::Pause pause_;
};

}  // namespace redlock::agent
