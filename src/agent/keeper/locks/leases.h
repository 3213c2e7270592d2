// The locks of the agent's own command REDLOCK.ACQUIRE. They are acquired through client::Client, so they
// wait in the nodes' queue and can have a fencing token. The agent then manages them like its other locks,
// and extends them until they are released or their client disconnects. So any agent can release such a lock,
// and no extension brings it back. The waiters of this agent take turns in cohorts, each with its own token
// (lock/client/calls/admission_guest.cpp).
//
// A share of a lock, and a lease of several locks, stay with client::Client, whose watchdog extends them.
//
// A *resumable* lease may be extended by several agents, which do not know of each other. So each extends it
// only on demand, and none removes its keys unless a client says so (rule A7).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "agent/keeper/locks/locks.h"
#include "agent/keeper/locks/renewal.h"
#include "agent/keeper/locks/ticket.h"

namespace redlock::keeper {

class Leases {
 public:
  using Lost = std::function<void(const std::string& name, Token token, std::string_view why)>;
  // `Acquired` gets no lease if others hold the lock. An error is the text of the error reply for the client.
  using Acquired = std::function<void(expected<std::optional<client::Granted>, std::string>)>;
  using Released = std::function<void(expected<bool, std::string>)>;  // whether the token had the lock

  // Limits the memory: each lease takes about 2 KB.
  static constexpr std::size_t kMaxLeases = 50'000;

  // If a lease is lost, `lost` is called before its validity ends (rule L4 in docs/internals/protocol.md).
  Leases(Nodes& nodes, Locks& locks, Lost lost, std::size_t max_leases = kMaxLeases);

  struct Request {
    std::vector<LockName> names;  // all different. The lease is known by the first name and its token
    AcquireOptions options{};     // must be valid
    core::Sharing sharing = core::Sharing::exclusive;  // only for one name
    std::function<void()> ended{};                     // called when the lease is lost or released
    std::string holder{};                              // as in Change

    [[nodiscard]] bool is_plain() const { return names.size() == 1 && sharing == core::Sharing::exclusive; }
  };

  // `client` identifies a connection. `done` is not called once the client has gone. Returns the number
  // of the call.
  std::uint64_t acquire(std::uint64_t client, Request request, const Acquired& done);
  // Ends a call unless it has its result. `done` is then not called, and a grant that is under way is
  // released.
  void cancel(std::uint64_t client, std::uint64_t number);
  // The lease must exist.
  [[nodiscard]] Instant valid_until(Token token) const { return leases_.at(token).valid_until; }
  // Gets a number that is larger than all that any agent has given for this name before. It is the fencing
  // token of a lock that is taken and released for this purpose. Also marks the name as a counter
  // (jobs/counter_job.h).
  void count(const LockName& name, const FenceJob::Done& done);
  void release(const LockName& name, Token token, Released done);
  // client::Client and Renewal set missing keys again. So an agent that releases another one's lease tells
  // it, through `released_for_another`, which may be empty. That agent then calls on_released().
  std::function<void(const std::string& name, Token token)> released_for_another;
  void on_released(const std::string& name, Token token);
  // Call this when the client has disconnected. Cancels its calls, and loses its leases like lose_all(): a
  // client library may reconnect without telling the holder (rule A1).
  void end(std::uint64_t client);
  // Cancels the calls of all clients, which get no answer.
  void cancel_all();
  // Reports all leases as lost, and leaves their keys to expire: their holders may still be at work.
  void lose_all(std::string_view why);
  // Only for development: releases these leases while their holders may still be at work.
  void revoke_if(const std::function<bool(const std::string& name)>& is_meant);

  // ---- resumable leases
  // Makes a lease resumable. Call this before its holder learns the ticket.
  Ticket make_resumable(Token token);
  // Continues a lease that any agent has granted. It is not valid until the nodes confirm an extension.
  expected<void, std::string> resume(Request request, const Ticket& ticket);
  // Extends the lease if that is due. `confirmed`, which may be empty, is called after the next success.
  void keep_alive(Token token, std::function<void()> confirmed);
  // Forgets the lease, and leaves its keys to expire. lose_all() does the same.
  void abandon(Token token) { leases_.erase(token); }

  [[nodiscard]] bool has(Token token) const { return leases_.contains(token); }
  [[nodiscard]] std::size_t size() const { return leases_.size(); }

 private:
  struct Lease {
    explicit Lease(Nodes& nodes) : began(nodes.now()), extension(nodes), end(nodes) {}
    Instant began;
    std::uint64_t client = 0;            // 0 after resume()
    Change change;                       // the change that extends this lease
    std::optional<client::CallId> call;  // set if client::Client extends it instead
    std::shared_ptr<Renewal> renewal;    // set for a plain lease; without either, it is extended by token
    bool is_renewing = false;            // its latest extension came from `renewal`
    Instant valid_until;
    std::vector<LockName> names;
    Ticket ticket;
    std::shared_ptr<Token> counted;  // see count_names()
    bool is_resumable = false;
    bool is_extending = false;
    std::function<void()> confirmed;
    std::function<void()> ended;
    Nodes::Alarm extension;
    Nodes::Alarm end;
  };
  struct Holder {
    std::map<std::uint64_t, client::CallId> calls;
    std::set<Token> tokens;
  };

  // Counts the request against the limit for as long as the result exists.
  expected<std::shared_ptr<Token>, std::string> count_names(const Request& request);
  Lease& add(const Request& request, const Ticket& ticket, const core::LiveVotes& votes);
  // Returns null unless the lease existed when a request was sent. The clock may have stopped before that.
  Lease* find(Token token, Instant sent);
  bool keep(std::uint64_t client, const Request& request, const client::Granted& lease);
  void cancel_calls(Holder& holder);
  void hold(Token token, Instant valid_until);
  void extend(Token token);
  void on_renewed(Token token, Instant valid_until);
  void lose(Token token, std::string_view why);
  [[nodiscard]] bool holds(const std::string& name, Token token) const;
  // Forgets the lease without releasing it. Returns the name of its lock.
  std::string drop(Token token);
  // Forgets the lease, and releases it.
  void give_back(Token token, const Released& done);
  void remove(const std::string& name, Token token, const Released& done);
  void announce_release(const std::string& name, Token token, Instant until);

  Nodes& nodes_;
  Locks& locks_;
  Lost lost_;
  const std::size_t max_leases_;
  std::uint64_t calls_ = 0;  // counts the calls of acquire(), and so numbers them
  // Counts the names after the first of all calls and leases for several locks.
  std::shared_ptr<std::size_t> further_names_ = std::make_shared<std::size_t>(0);
  std::map<Token, Lease> leases_;
  std::map<Token, Nodes::Alarm> announcing_;           // leases of other agents whose release has failed
  std::unordered_map<std::uint64_t, Holder> holders_;  // by client
};

}  // namespace redlock::keeper
