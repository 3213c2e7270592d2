// The interface through which the host (uv_host.h) uses a node. A link takes typed requests in order, answers each of
// them, and reports when the node is up. RedisNode implements it for Redis servers, sql::DatabaseNode for databases.
//
// lock/client/interface/host.h specifies the order of replies, checks and other events.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "lock/client/interface/host.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/guard.h"
#include "lock/core/messages/holder_note.h"
#include "lock/core/messages/request.h"
#include "lock/net/link/host_context.h"
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::net {

class NodeLink {
 public:
  // Called from the event loop, never from inside send() or another function that makes a request.
  struct Events {
    std::function<void(const client::RequestTag&, const core::Reply&, std::string_view text)> reply;
    // The result of the guard's check of the votes that follow. Empty if the guard is off.
    std::function<void(const core::Reading&)> check;
    // The node is up. All requests on the previous connection have been answered. `server` identifies the running
    // server. The second argument is what the node reported for the guard, or null if the guard is off.
    std::function<void(core::ServerId server, const core::Verification*)> up;
    std::function<void()> down;
    std::function<void(const core::Verification*)> verified;  // the answer to verify(); null if there is none
    std::function<void(core::RepairResult)> repaired;         // the answer to repair()
    std::function<void(const std::string* stored)>
        voters;  // the answer to write_voters(); null if there is none
    // The answer to read_clock(), in which only the times are set; null if there is none.
    std::function<void(const core::Reading*)> clock_read;
    // A lock was handed to a waiting call of this client. `reading` is the guard's check, or null.
    std::function<void(std::string_view key, const core::HandOverMessage&, const core::Reading* reading)>
        hand_over;
    std::function<void(bool subscribed)> subscribed;
    // The node has freed a lock before its time, since the connection to which the lock belonged has ended.
    std::function<void(std::string_view key, Token token, std::string_view why)> lost;
  };

  NodeLink() = default;
  NodeLink(const NodeLink&) = delete;
  NodeLink& operator=(const NodeLink&) = delete;
  virtual ~NodeLink() = default;

  virtual void start() = 0;
  virtual void send(const client::RequestTag& tag, const core::Request& request, std::string_view key,
                    core::Micros timeout_cap) = 0;
  // Removes those of the requests stored for the first connection for which `remove` returns true. The link does not
  // answer them. Call this from inside Events::up. A link to a database has already started them by then.
  using RequestFilter = std::function<bool(const client::RequestTag&, const core::Request&)>;
  virtual void withdraw(const RequestFilter& /*remove*/) {}
  virtual void verify() = 0;
  // Asks for the node's time. A link that has no cheaper request for that verifies the node instead.
  virtual void read_clock() { verify(); }
  virtual void repair(const core::GuardOrder& order) = 0;
  // Replaces the node's stored list of the nodes that vote. Called only if its verifications contain such a list.
  virtual void write_voters(const core::Voters::Write& /*write*/) {}
  virtual void trim(std::string_view key, const core::DeploymentSettings& ours) = 0;
  virtual void note_holder(const core::HolderNote& note) = 0;
  // Asks for hand-over messages to this client, now and after each new connection.
  virtual void subscribe(core::Waiter waiter) = 0;
  // *Notices* are texts that each agent sends to all agents, itself included. They may be lost. Only Redis carries them.
  // Call listen() once, and before announce().
  virtual void listen(const std::string& /*channel*/,
                      const std::function<void(std::string_view)>& /*heard*/) {}
  virtual void announce(std::string_view /*notice*/) {}
  // Drops requests that wait for the first connection, if together they would leave the node unchanged.
  virtual void drop_needless() = 0;
  [[nodiscard]] virtual bool idle() const = 0;  // no request awaits an answer
  // Says that the link waits for a credentials provider; otherwise empty.
  [[nodiscard]] virtual std::string delay() const { return {}; }
  // Whether the link is deleting old rows of a database. A client that ends waits a moment for that.
  [[nodiscard]] virtual bool is_cleaning() const { return false; }
  // Whether the link is connected to a server on this machine. Only links to Redis can tell.
  [[nodiscard]] virtual bool is_local() const { return false; }
  // After this call, no event is delivered. libuv still uses the object's memory, so keep it until the host's
  // Lifetime (lifetime.h) is over.
  virtual void close() = 0;

  // The host calls these functions at the end of each loop iteration, in this order. It leaves out check_timers()
  // if libuv has not read the sockets in this iteration.
  virtual void check_timers() = 0;
  virtual void deliver() = 0;
  virtual void flush() = 0;
};

}  // namespace redlock::net
