// A client's link to one node, on libuv. It takes typed requests in order, and reports the replies and the
// node's state directly to the client: from the event loop, and never from inside a function that makes a
// request. lock/client/interface/host.h specifies the order of these events.
//
// RedisNode implements it for Redis servers. Other kinds of nodes plug in as *components*.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "lock/client/interface/node_events.h"
#include "lock/net/link/host_context.h"
#include "redlock/node_url.h"

namespace redlock::net {

class NodeLink : public client::NodeInterface {
 public:
  NodeLink(HostContext& shared, core::Node node) : shared_(shared), node_(node) {}
  NodeLink(const NodeLink&) = delete;
  NodeLink& operator=(const NodeLink&) = delete;

  virtual void start() = 0;
  // A link that has no cheaper request for the node's time verifies the node instead.
  void read_clock() override { verify(); }
  // Asks for hand-over messages to this client, now and after each new connection.
  virtual void subscribe(core::Waiter waiter) = 0;
  // *Notices* are texts that each agent sends to all agents, itself included. They may be lost. Only Redis
  // carries them. Call listen() once, and before announce().
  virtual void listen(const std::string& /*channel*/,
                      const std::function<void(std::string_view)>& /*heard*/) {}
  virtual void announce(std::string_view /*notice*/) {}
  // Drops requests that wait for the first connection, if together they would leave the node unchanged.
  virtual void drop_needless() = 0;
  [[nodiscard]] virtual bool idle() const = 0;  // no request awaits an answer
  // Whether a removal waits behind a command that blocks the connection and is not overdue. A server discards
  // the removal if the connection closes meanwhile.
  [[nodiscard]] virtual bool blocks_removal() const { return false; }
  [[nodiscard]] bool is_up() const { return is_up_; }
  // Whether the link is deleting old rows of a database, or starting its quarantine. A client that ends waits
  // a moment for that.
  [[nodiscard]] virtual bool is_cleaning() const { return false; }
  // Whether the link is connected to a server on this machine. Only links to Redis can tell.
  [[nodiscard]] virtual bool is_local() const { return false; }
  // After this call, no event is delivered. libuv still uses the object's memory, so keep it until the host's
  // Lifetime (lifetime.h) is over.
  virtual void close() = 0;

  // The host calls these functions at the end of each loop iteration, in this order. It leaves out
  // check_timers() if libuv has not read the sockets in this iteration.
  virtual void check_timers() = 0;
  virtual void deliver() = 0;
  virtual void flush() = 0;

  using RequestFilter = std::function<bool(const client::RequestTag&, const core::Request&)>;

 protected:
  [[nodiscard]] client::NodeEvents& client() const { return *shared_.client; }
  // send() calls this first. If it returns true, the request must not be sent; the host answers it.
  [[nodiscard]] bool withholds(const client::RequestTag& tag, const core::Request& request);
  // Call this when all requests on the previous connection have been answered. `server` identifies the
  // running server. `found` is what the node reported for the guard, or null if the guard is off.
  void report_up(core::ServerId server, const core::Verification* found);
  void report_down();
  // Call this if the node has a mark. With guard=off, that causes one warning.
  void report_mark();
  // Removes those of the requests stored for the first connection for which `remove` returns true. The link
  // does not answer them. A link to a database has already started them when it is up.
  virtual void withdraw(const RequestFilter& /*remove*/) {}

  HostContext& shared_;
  const core::Node node_;

 private:
  bool is_up_ = false;
};

// ---- components. Each kind of database needs one, which registers here when the program starts.

using Component = std::unique_ptr<NodeLink> (*)(HostContext& shared, const NodeUrl& url, core::Node node);

void add_component(NodeUrl::Transport database, Component component);
// Returns null if the program was not linked with the component for this database.
Component component_for(NodeUrl::Transport database);
// If the node is a database and the program lacks its component, returns one line that says what to link.
std::optional<std::string> missing_component(const NodeUrl& url);

}  // namespace redlock::net
