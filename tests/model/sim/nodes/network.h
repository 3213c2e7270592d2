// Simulated connections that behave like TCP: in each direction, bytes arrive in order until the connection
// ends. When it ends, the server may still receive some of the requests that are on their way. Their answers
// are lost. A connection belongs to one process and one server, and is never reopened.
//
// Some fields exist only for the observer (observer.h), which checks the rules of docs/internals/protocol.md.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "lock/core/guard/guard.h"
#include "lock/core/guard/replica_proof.h"
#include "lock/core/guard/voters.h"
#include "lock/core/messages/request.h"
#include "storage/core/value_request.h"
#include "tests/model/sim/nodes/redis_model.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Server;

// What a process sends: a `request` of the client, or one of the guard's requests:
//   - `check` follows each group of requests for votes. It reads whether the node may have forgotten votes.
//   - `verify` is sent every second. It is a check that also reads the server's run id, and whether the
//     server may evict keys.
//   - `clock` reads only the node's clock.
//   - `order` makes the node settle, or only replaces the guard's mark.
//   - `trim` shortens the TTL of a lock's key.
//   - `voters` replaces the list of the nodes that vote.
//   - `prompt` makes the replicas acknowledge their offsets, and is followed by a check.
enum class Ask : std::uint8_t { request, check, verify, clock, order, trim, voters, prompt };

// Returns how long the node keeps the key that this request sets, or 0 if it sets none.
inline core::Millis ttl_of(const core::Request& request) {
  return std::visit(core::Overloaded{[](const core::KeepRequest& one) { return one.ttl; },
                                     [](const auto& one) {
                                       if constexpr (requires { one.ttl; }) return one.ttl;
                                       return core::Millis{0};
                                     }},
                    request);
}

// A request on its way to the server.
struct Flight {
  std::uint64_t order = 0;  // the number of the request; the process counts all that it sends
  Ask ask = Ask::request;
  // The guard's commands to execute: from `from` to the one before `to`. A server may execute the commands of
  // a check in two loop iterations. To simulate that, the process sends two halves.
  RedisModel::Command from = RedisModel::mget;
  RedisModel::Command to = RedisModel::all_commands;
  core::Request request;
  std::shared_ptr<const core::ValueTexts> texts;
  std::string key;
  core::GuardOrder guard_order;
  core::Voters::Write voters;
  core::Prompt prompt;
  core::DeploymentSettings settings;  // of the client, for trim
  core::Micros asked{0};  // when the client wanted to send it; the connection may have begun later
  core::Micros sent{0};
  bool continues_batch = false;  // it arrives together with the previous request
};

struct Answer {
  core::Reply reply;
  std::string text;          // alongside the reply to a ValueRequest
  core::Verification found;  // the result of a check or a verification; of a check, only the reading is used
  core::OrderResult result = core::OrderResult::failed;
  std::optional<std::string> voters;  // the list of nodes after it was to be replaced
  core::PromptAnswer::Wait wait = core::PromptAnswer::Wait::done;
  // Facts for the observer. A real client cannot know them, so the simulated client must not use them.
  bool may_vote = true;                   // whether the node was allowed to vote when it executed the check
  core::Fencing kept = core::kNoFencing;  // the node's fencing counter at the vote, if the client had the key
  core::Share share = core::Share::whole;  // which share the client has after this request
};

using AnswerPtr = std::shared_ptr<const Answer>;

// Receives what arrives at the process's end of a connection.
class Listener {
 public:
  virtual ~Listener() = default;
  virtual void replied(std::uint64_t connection, std::uint64_t order, AnswerPtr answer) = 0;
  virtual void ended(std::uint64_t connection) = 0;
};

// The network path between one process and one server, shared by all their connections. During a partition,
// nothing arrives in a direction until the time that is stored here.
struct Way {
  int server = 0;
  core::Micros blocked_out{0};
  core::Micros blocked_back{0};
};

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(World& world, Server& server, Listener& listener, const Way& way, std::uint64_t id, int process,
             Dice dice)
      : world_(world),
        server_(server),
        listener_(&listener),
        way_(way),
        id_(id),
        process_(process),
        dice_(dice) {}

  [[nodiscard]] std::uint64_t id() const { return id_; }
  [[nodiscard]] int process() const { return process_; }
  [[nodiscard]] bool severed() const { return severed_; }
  // Whether the connection has ended and the server has executed or lost all its requests.
  [[nodiscard]] bool finished() const { return severed_ && under_way_.empty() && unread.empty(); }

  // Called by the process to send a request. Drops it if the connection has ended.
  void send(Flight flight);
  // Called by the server to answer a request. Drops the answer if the connection has ended.
  void reply(std::uint64_t order, AnswerPtr answer);

  // Ends the connection. The server may still receive some requests that are on their way, perhaps late. With
  // `server_gone` it receives none, because its process has ended. The client learns of the end later, and
  // until then still receives older answers.
  void sever(bool server_gone);
  // Simulates a proxy or NAT that forgets the connection but still accepts bytes. No more answers arrive, and
  // neither side sees an end. At random, later requests either still reach the server, or are held back until
  // the process gives the connection up.
  void fall_silent();
  // The process receives nothing more, because it has ended or has given the connection up.
  void detach_listener() { listener_ = nullptr; }
  // Drops the requests that the server has not executed, as CLIENT KILL does.
  void kill_leftovers();

  // ---- used by the server
  core::ServerId former_master;  // set if the connection has stayed with that server after a failover
  std::deque<Flight> unread;     // requests that arrived while the server was stopped
  bool is_blocked = false;       // by WAIT; later requests stay unread
  std::int64_t last_write = 0;   // the replication offset after its latest write
  Answer half;                   // the result of the first half of a check, until the second half arrives

 private:
  void schedule_arrival(core::Micros at);

  World& world_;
  Server& server_;
  Listener* listener_;
  const Way& way_;
  std::uint64_t id_;
  int process_;
  Dice dice_;
  bool severed_ = false;
  bool silent_ = false;
  bool kept_back_ = false;
  // Grows when the connection ends. Arrivals that were scheduled before then see another number, and do
  // nothing.
  std::uint64_t epoch_ = 0;
  core::Micros last_arrival_{0};
  core::Micros last_answer_{0};
  std::deque<Flight> under_way_;
};

}  // namespace redlock::sim
