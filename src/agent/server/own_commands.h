// The commands that do not run on a Transaction, since they wait or need the nodes' fencing counters:
//
//   REDLOCK.ACQUIRE name ttl [option ...]   waits in the nodes' queue, and extends the lock until it is released or the
//                                           connection ends
//   REDLOCK.RELEASE name token
//   REDLOCK.FENCE name value                a fencing token for a lock that is held
//   REDLOCK.INSPECT name                    who has the lock, since when, and how long it lasts
//   INCR name                               a fencing token without a lock
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "agent/keeper/keeper.h"
#include "agent/server/base/names.h"
#include "redlock/options.h"

namespace redlock::agent {

class OwnCommands {
 public:
  using Answer = std::function<void(Reply)>;
  struct Caller {
    std::uint64_t client;
    std::uint32_t database;
  };

  // `old_server` is true with --also. Locks and fencing tokens are refused then, because the old server would not know of them.
  OwnCommands(keeper::Keeper& keeper, ClientOptions options, bool old_server)
      : keeper_(keeper), options_(std::move(options)), old_server_(old_server) {}

  void execute(Caller caller, const Words& words, Answer answer);
  // Whether the answer to this command may take long.
  static bool waits(const Words& words);
  // The keys that such a command names. It must have at least one argument.
  static Words keys_of(const Words& words);
  // The client has gone, so its leases are released.
  void end(std::uint64_t client) { keeper_.leases.end(client); }
  // The agent ends the client's connection. The client may still be at work, so its leases are left to expire.
  void turn_away(std::uint64_t client) {
    keeper_.leases.lose_all_of(client, "the agent closed the holder's connection");
  }

 private:
  void acquire(Caller caller, const Words& words, Answer answer);
  void release(const LockName& name, const std::string& token, Answer answer);
  void fence(const LockName& name, const Words& words, const Answer& answer);
  void inspect(const LockName& name, Answer answer);

  keeper::Keeper& keeper_;
  const ClientOptions options_;
  const bool old_server_;
};

}  // namespace redlock::agent
