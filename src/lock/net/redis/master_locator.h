// Finds the address of one node's master. Most URLs contain it. With redis+sentinel:// the Sentinels name it,
// and for a slot of a cluster, its masters do (cluster_survey.h). client::MasterSearch decides when to look
// for a new master and when to leave the connected server; this class sends the queries.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "lock/client/links/master_search.h"
#include "lock/core/base/time.h"
#include "lock/net/discovery/sentinel_query.h"
#include "lock/net/discovery/server_query.h"
#include "lock/net/link/failure.h"
#include "lock/net/link/host_context.h"
#include "lock/net/link/node_log.h"
#include "lock/net/redis/pipeline.h"
#include "redlock/node_url.h"

namespace redlock::net {

struct Slot;

class MasterLocator {
 public:
  struct Events {
    // Called when deadline() may have become earlier, so that the owner can set its timer again.
    std::function<void()> moved;
    // Called when the connected server is no longer the master: the connection must end.
    std::function<void(Failure)> leave;
  };
  // Called when the search has ended. Gets the reason if no address was found. Without a reason, address() is
  // set.
  using Done = std::function<void(std::optional<Failure>)>;

  // `slot` is null unless the node is a slot of a cluster.
  MasterLocator(HostContext& shared, const NodeUrl& url, Slot* slot, NodeLog& log, Events events);

  // Returns whether Sentinels name the address. If not, the URL contains it, and it never changes.
  [[nodiscard]] bool has_sentinels() const {
    return search_.source() == client::MasterSearch::Source::sentinels;
  }

  // Finds the address. Call this before each attempt to connect. `done` is called once, perhaps before
  // locate() returns, but not after cancel().
  void locate(Done done);
  // The master's address. Valid after locate() succeeded.
  [[nodiscard]] const NodeUrl& address() const { return address_; }
  // The master's "host:port", as the Sentinels named it. Empty if the URL contains the address, or if no
  // Sentinel knew the master.
  [[nodiscard]] std::string named() const;
  [[nodiscard]] core::Naming naming() const { return search_.naming(); }
  [[nodiscard]] bool must_locate_again(const core::Verification& found) {
    return search_.must_locate_again(found);
  }
  // Call this with the cluster id of the server that answered at address(). Returns false if that is not the
  // slot's owner.
  [[nodiscard]] bool confirm_member(core::ServerId member);
  // For a slot: call this if it may have a new owner or epoch.
  void doubt_owner();

  // Call this when the server at address() is connected. Until cancel(), the locator then asks the Sentinels
  // every few seconds whether this server is still the master.
  void connected(core::ServerId run_id);
  void on_verified(const core::Verification& found);
  // Each function wraps a callback for the node's replies. The locator then sees each reply first, since some
  // replies show that the server is a former master.
  Pipeline::OnReply watched(Pipeline::OnReply on_reply);
  Pipeline::OnCheck watched(Pipeline::OnCheck on_check);
  // Call this when the server reports that it is a replica. The connection does not end before
  // end_iteration(), since the caller may still be reading the server's replies.
  void on_replica();
  void end_iteration();

  // The owner must call expire() at deadline(), if there is one.
  [[nodiscard]] std::optional<core::Micros> deadline() const;
  void expire(core::Micros now);
  void cancel();

 private:
  void poll(core::Micros now, std::function<void(const SentinelAnswer&, bool is_replaced)> done);
  void poll_again(core::Micros now);
  void decide_soon();
  void on_address_checked(const Handshake* handshake);
  void leave(Cause cause, const char* why);
  void locate_owner(Done done);
  std::optional<NodeUrl::Endpoint> new_owner();
  void follow_owner(core::Micros now);

  HostContext& shared_;
  const NodeUrl url_;
  NodeUrl address_;
  NodeLog& log_;
  Events events_;
  client::MasterSearch search_;
  SentinelQuery query_;
  ServerQuery address_query_;  // asks where the address in the URL leads now
  // ---- only for a slot
  Slot* slot_;
  core::ServerId member_;  // the cluster id of the server at address()
  Done locating_;          // while the owner is searched
  core::Micros locating_since_{0};
  core::Micros locating_until_{0};
  bool was_delayed_ = false;  // that search has been waiting for a credentials provider
};

}  // namespace redlock::net
