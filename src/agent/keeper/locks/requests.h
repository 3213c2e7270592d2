// The requests of REDLOCK.REQUEST: leases (leases.h) for clients that cannot wait for a reply. The client
// names its request, and repeats it to learn its state. So a lost reply, a lost notification or a new
// connection costs only time.
//
// Each reply to a holder says how long it may trust the lock. A request that is not repeated for its TTL
// ends, and by then all those times have passed. So no lock is kept for nobody, and none is taken from a
// holder that still trusts it.
//
// The holder of a *resumable* request also gets a ticket, with which it may continue at any agent. Silence
// then proves nothing, so such a lock is left to expire instead of being released (rule A7).
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_set>
#include <utility>

#include "agent/keeper/locks/leases.h"

namespace redlock::keeper {

class Requests {
 public:
  static constexpr std::size_t kMaxRequests = 50'000;

  // `timeout`, `lost` and `cancelled` are final. `resuming`: the nodes have yet to confirm a ticket.
  enum class State : std::uint8_t { waiting, held, timeout, lost, cancelled, resuming };
  struct Status {
    State state = State::waiting;
    // ---- if it is held
    Token token{};
    core::Fencing fencing = core::kNoFencing;
    Millis valid_for{0};             // by the client's clock, from when it sent the command
    std::optional<Ticket> ticket{};  // if it is resumable
  };

  // Destroy this object before `nodes`.
  Requests(Nodes& nodes, Leases& leases) : nodes_(nodes), leases_(leases) {}

  // Starts the request unless it is known, and returns its state or the text of an error reply. A request is
  // known by its first name and `id`. `changed` is called when it stops waiting, and when its lock is lost.
  // With a `ticket`, the request is resumable. The caller makes sure that it is empty or this request's.
  expected<Status, std::string> ask(std::uint64_t client, const std::string& id, Leases::Request request,
                                    std::function<void()> changed, const std::optional<Ticket>& ticket = {});
  [[nodiscard]] bool knows(const std::string& name, const std::string& id) const {
    return entries_.contains({name, id});
  }
  // Ends the request in any state, even before it has arrived. `done` learns whether that released a lock.
  void cancel(const LockName& name, const std::string& id, const Leases::Released& done);
  // Call this when the client has disconnected. Forgets the requests that it last saw waiting: if it has
  // died, each would get the lock in turn. Otherwise it starts them again.
  void end(std::uint64_t client);

 private:
  using Key = std::pair<std::string, std::string>;  // the name and the id
  struct Entry;

  void start(const Key& key, Leases::Request request, std::function<void()> changed, const Ticket& ticket);
  Status status_of_holder(Entry& entry, Millis ttl, bool is_resumable);
  void expire_later(const Key& key);
  // Without `done`, no client has asked for that.
  void forget(const Key& key, const Leases::Released& done = {});

  Nodes& nodes_;
  Leases& leases_;
  std::map<Key, std::shared_ptr<Entry>> entries_;
  std::set<std::pair<std::uint64_t, Key>> seen_waiting_;  // with Entry::client
  // Hashes of the keys that were cancelled last, and their order.
  std::unordered_set<std::size_t> cancelled_;
  std::deque<std::size_t> cancel_order_;
};

}  // namespace redlock::keeper
