// The connection of one client: reads its commands, and writes the answers in their order.
#pragma once

#include <uv.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "agent/server/request_parser.h"
#include "agent/server/session.h"

namespace redlock::agent {

class Server;

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  // A client that sends more commands than this without reading the answers has to wait.
  static constexpr std::size_t kMaxUnanswered = 1000;
  static constexpr std::size_t kMaxBytes = 32U << 20U;  // memory of unanswered commands, by cost_of()
  static constexpr std::size_t kMaxUnread = 1U << 20U;  // bytes of answers that the client has not read
  // Behind a command that waits, kMaxUnanswered does not apply, and this replaces kMaxUnread. The client
  // cannot read those answers, and its next command may be the release that ends the wait.
  static constexpr std::size_t kMaxHeldUp = 4 * kMaxUnread;
  // While the agent is busy (Server::is_busy()), connections take turns of about so many commands.
  static constexpr std::size_t kCommandsInATurn = 16;
  // The memory that a connection may still use while the agent is short of memory (Server::is_short()). It is
  // plenty for commands on locks.
  static constexpr std::size_t kSureBytes = 12U << 10U;

  Connection(Server& server, Shared& shared, bool is_local, bool says_unavailable);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  uv_stream_t* stream() { return reinterpret_cast<uv_stream_t*>(&handle_); }
  void start();
  // Writes the answers up to the first one that is missing.
  void write();
  void close();

 private:
  union Handle {
    uv_tcp_t tcp;
    uv_pipe_t pipe;
  };
  struct Writing;
  struct Pending {
    std::size_t cost = 0;                // bytes counted for the command, and later for its reply
    Journal::Clock::time_point began{};  // not set for commands that wait for a lock
    bool is_quiet = false;               // do not log an error reply
    std::optional<Reply> reply{};
    // The reply grants or extends a lock, and must not be sent after this time.
    std::optional<core::Instant> good_until{};
    int protocol = 2;
  };

  void on_read(const char* bytes, ssize_t size);
  void execute_all();
  void execute(Arguments args);
  void answer(std::uint64_t number, Reply reply, std::optional<core::Instant> good_until);
  void refuse(std::string error);
  void refuse_http();
  // Tells the server how much memory the connection holds.
  void count();
  void push(Reply message);
  void write_later();
  // Sends `output_`. Returns false if the client has gone.
  bool send();
  // Whether the next answer is that of a command that waits.
  [[nodiscard]] bool is_held_up() const;
  [[nodiscard]] bool is_full() const;
  void pause_or_go_on();

  Server& server_;
  Journal& journal_;
  const bool says_unavailable_;  // see Address
  std::shared_ptr<Session> session_;
  RequestParser parser_;
  Handle handle_{};
  std::deque<Pending> answers_;  // in the order of the commands
  std::uint64_t first_ = 0;      // the sequence number of answers_.front()
  std::string output_;
  std::size_t pending_ = 0;  // bytes of commands without an answer
  std::size_t unread_ = 0;   // bytes of answers that the client has not taken
  std::size_t pushes_ = 0;   // messages and answers to subscriptions in `answers_`
  std::size_t counted_ = 0;  // this connection's share of Server::buffered_
  bool executing_ = false;
  bool yields_ = false;  // its next commands wait for the next loop iteration
  bool will_write_ = false;
  bool reading_ = false;
  bool over_ = false;  // nothing more is read
  bool closed_ = false;
};

}  // namespace redlock::agent
