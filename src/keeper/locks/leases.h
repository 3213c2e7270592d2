// The locks of REDLOCK.ACQUIRE. The library gets them, so they wait in the queue and can have a fencing token. From then
// on they are locks of this agent, which extends them until they are released or their client has gone. So a release
// through any agent ends them for good.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>

#include "keeper/locks/locks.h"

namespace redlock::keeper {

class Leases {
 public:
  using Lost = std::function<void(const std::string& name, Token token, std::string_view why)>;
  // The errors are answers for a client.
  using Acquired =
      std::function<void(expected<std::optional<client::Granted>, std::string>)>;  // none: it is taken
  using Released = std::function<void(expected<bool, std::string>)>;  // whether the token had the lock

  // `lost` is called no later than a lease ends (rule L4).
  Leases(Nodes& nodes, Locks& locks, Lost lost) : nodes_(nodes), locks_(locks), lost_(std::move(lost)) {}

  // `client` identifies a connection. `options` must be valid. `done` is not called once the client has gone.
  void acquire(std::uint64_t client, const LockName& name, AcquireOptions options, const Acquired& done);
  void release(const LockName& name, Token token, Released done);
  // The client has gone, so its locks are released.
  void end(std::uint64_t client);
  // Reports all leases as lost, and leaves their keys to expire: their holders may still be at work.
  void lose_all(std::string_view why);
  void lose_all_of(std::uint64_t client, std::string_view why);

  [[nodiscard]] std::size_t size() const { return leases_.size(); }

 private:
  struct Lease {
    explicit Lease(Nodes& nodes) : extension(nodes), end(nodes) {}
    std::uint64_t client = 0;
    Change change;  // extends it
    Nodes::Alarm extension;
    Nodes::Alarm end;
  };
  struct Holder {
    std::map<std::uint64_t, client::CallId> calls;
    std::set<Token> tokens;
  };

  void hold(Token token, Instant valid_until);
  void extend(Token token);
  void lose(Token token, std::string_view why);
  // Returns the name of the lock.
  std::string drop(Token token);
  void remove(const std::string& name, Token token, const Released& done);

  Nodes& nodes_;
  Locks& locks_;
  Lost lost_;
  std::uint64_t calls_ = 0;  // numbers them
  std::map<Token, Lease> leases_;
  std::unordered_map<std::uint64_t, Holder> holders_;  // by client
};

}  // namespace redlock::keeper
