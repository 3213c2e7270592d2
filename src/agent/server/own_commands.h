// The commands that do not run on a Transaction, since they wait or need the nodes' fencing counters:
//
//   REDLOCK.ACQUIRE name ttl [option ...]   waits in the nodes' queue, and extends the lock until it is
//                                           released or the connection ends
//   REDLOCK.RELEASE name token
//   REDLOCK.FENCE name value                a fencing token for a lock that is held
//   REDLOCK.INSPECT name                    who has the lock, since when, and how long it lasts
//   INCR name                               a fencing token without a lock
#pragma once

#include <cstdint>
#include <string>

#include "agent/keeper/keeper.h"
#include "agent/server/base/names.h"
#include "redlock/options.h"

namespace redlock::agent {

class OwnCommands {
 public:
  struct Caller {
    std::uint64_t client;
    std::uint32_t database;
  };

  // `old_server` is true with --also. Locks and fencing tokens are refused then, because the old server would
  // not know of them.
  OwnCommands(keeper::Keeper& keeper, ClientOptions options, bool old_server)
      : keeper_(keeper), options_(std::move(options)), old_server_(old_server) {}

  void execute(Caller caller, const Arguments& args, OnReply answer);
  // Whether the answer to this command may take long.
  static bool waits(const Arguments& args);
  // The keys that such a command names. It must have at least one argument.
  static Arguments keys_of(const Arguments& args);

 private:
  void acquire(Caller caller, const Arguments& args, OnReply answer);
  void release(const LockName& name, const std::string& token, OnReply answer);
  void fence(const LockName& name, const Arguments& args, const OnReply& answer);
  void inspect(const LockName& name, OnReply answer);

  keeper::Keeper& keeper_;
  const ClientOptions options_;
  const bool old_server_;
};

}  // namespace redlock::agent
