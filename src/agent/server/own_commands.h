// The commands that do not run on a Transaction, since they wait or need the nodes' fencing counters:
//
//   REDLOCK.ACQUIRE name ttl [option ...]   waits in the nodes' queue, and extends the lock until it is
//                                           released or the connection ends
//   REDLOCK.RELEASE name token
//   REDLOCK.REQUEST name id ttl [option ...]   the same without blocking (keeper/locks/requests.h)
//   REDLOCK.CANCEL name id
//   REDLOCK.FENCE name value                a fencing token for a lock that is held
//   REDLOCK.INSPECT name                    who has the lock, since when, and how long it lasts
//   INCR name                               a fencing token without a lock
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "agent/keeper/keeper.h"
#include "agent/keeper/locks/requests.h"
#include "agent/server/base/names.h"
#include "agent/server/command_order.h"
#include "redlock/options.h"

namespace redlock::agent {

class OwnCommands {
 public:
  struct Caller {
    std::uint64_t client;
    std::uint32_t database;
    core::Instant arrived;  // WAIT counts from here, even if the command starts later
    // The client is StackExchange.Redis, which stops waiting for a reply after `client_timeout`. It neither
    // says so nor disconnects, so it looks like a holder.
    bool times_out;
    std::string holder{};  // as in Change
  };
  using Publish = std::function<void(const keeper::Message&)>;

  // `old_server` is true with --also. Locks and fencing tokens are refused then, because the old server would
  // not know of them.
  OwnCommands(keeper::Keeper& keeper, ClientOptions options, bool old_server, Publish publish)
      : keeper_(keeper),
        options_(std::move(options)),
        old_server_(old_server),
        publish_(std::move(publish)) {}

  CommandOrder::Abort execute(const Caller& caller, const Arguments& args, OnReply answer);
  // Call this when the client has disconnected.
  void end(std::uint64_t client) { requests_.end(client); }
  [[nodiscard]] CommandOrder::Traits traits_of(std::uint32_t database, const Arguments& args) const;
  // Whether the answer to this command may take long.
  static bool waits(const Arguments& args);
  // The keys that such a command names. It must have at least one argument.
  static Arguments keys_of(const Arguments& args);

  Millis client_timeout{5000};  // the default of StackExchange.Redis

 private:
  struct Wanted;

  static expected<Wanted, std::string> read_wanted(const Arguments& args);
  [[nodiscard]] expected<keeper::Leases::Request, std::string> lease_for(const Wanted& wanted,
                                                                         const Caller& caller) const;
  CommandOrder::Abort acquire(const Caller& caller, const Arguments& args, const OnReply& answer);
  Reply request(const Caller& caller, const Arguments& args);
  void on_one_lock(const Caller& caller, const std::string& command, const Arguments& args, OnReply answer);
  void release(const LockName& name, const std::string& token, OnReply answer);
  void fence(const LockName& name, const Arguments& args, const OnReply& answer);
  void inspect(const LockName& name, OnReply answer);

  keeper::Keeper& keeper_;
  const ClientOptions options_;
  const bool old_server_;
  const Publish publish_;
  keeper::Requests requests_{keeper_.nodes, keeper_.leases};
};

}  // namespace redlock::agent
