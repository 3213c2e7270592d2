// The agent's own commands, which do more than those of Redis:
//
//   REDLOCK.ACQUIRE name ttl [WAIT ms] [FENCE] [NOTE text]   waits in the nodes' queue, and extends the lock until it
//                                                            is released or the connection ends. Returns the token,
//                                                            and with FENCE a fencing token
//   REDLOCK.RELEASE name token
//   REDLOCK.INSPECT name                                     who has the lock, since when, and how long it lasts
//
// Clients that subscribe to `redlock:lost` hear of each lock that the agent could not keep.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <unordered_map>

#include "agent/base/names.h"
#include "keeper/keeper.h"
#include "redlock/options.h"

namespace redlock::agent {

class OwnCommands {
 public:
  static constexpr const char* kLost = "redlock:lost";
  using Answer = std::function<void(Reply)>;
  struct Caller {
    std::uint64_t client;
    std::uint32_t database;
  };

  // `old_server` is true with --also. REDLOCK.ACQUIRE is refused then, because it does not lock on the old server.
  OwnCommands(keeper::Keeper& keeper, ClientOptions options, bool old_server)
      : keeper_(keeper), options_(std::move(options)), old_server_(old_server) {}

  void execute(Caller caller, const Words& words, Answer answer);
  // Whether the answer to this command may take long.
  static bool waits(const Words& words);
  // `hear` gets the text of each message.
  void subscribe(std::uint64_t client, std::function<void(const std::string&)> hear) {
    hear_[client] = std::move(hear);
  }
  void publish_loss(const std::string& name, Token token) const;
  // The client has gone, so its leases are released.
  void end(std::uint64_t client);
  // The agent ends the client's connection. The client may still be at work, so its leases are left to expire.
  void turn_away(std::uint64_t client) {
    keeper_.leases.lose_all_of(client, "the agent has closed its connection");
  }

 private:
  void acquire(std::uint64_t client, const LockName& name, const Words& words, Answer answer);
  void release(const LockName& name, const std::string& token, Answer answer);
  void inspect(const LockName& name, Answer answer);

  keeper::Keeper& keeper_;
  const ClientOptions options_;
  const bool old_server_;
  std::unordered_map<std::uint64_t, std::function<void(const std::string&)>> hear_;
};

}  // namespace redlock::agent
