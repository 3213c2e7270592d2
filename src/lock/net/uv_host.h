// Connects one client::Client to libuv: it has the connections, timers and clocks that the client uses, and
// calls the client when something happens.
//
// libuv uses the memory of this object until all handles are closed. So call close(), and destroy the host in
// its callback or later. Only the loop's thread may use the host.
#pragma once

#include <uv.h>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "lock/client/client.h"
#include "lock/client/interface/host.h"
#include "lock/net/link/raw_answer.h"
#include "lock/net/loop/clocks.h"  // IWYU pragma: export
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::net {

struct HostConfig {
  std::vector<NodeUrl> nodes;  // each has the login from the options if its URL had none
  TlsOptions tls;
  std::string password_file;        // for nodes whose URL has no password; may be empty
  CredentialsProvider credentials;  // likewise
  core::Millis connect_timeout{1000};
  core::Millis min_node_timeout{50};
  std::string deployment;
  bool guarded = false;
  bool read_only = false;                               // the client creates no database file and no table
  std::function<void(LogLevel, std::string_view)> log;  // may be empty
  // A redis:// URL may name a member of a Redis Cluster. Never set this for a host that stores locks.
  bool allows_cluster_members = false;
};

class NodeLink;

class UvHost final : public client::Host {
 public:
  UvHost(uv_loop_t* loop, HostConfig config);
  ~UvHost() override;

  // The client must exist until the host has closed.
  void attach(client::Client& client);
  // Creates a client and attaches it. If the client uses the nodes' wait queues, it gets a random id for
  // them.
  std::unique_ptr<client::Client> make_client(client::ClientConfig config);
  // Begins to connect to every node. Call attach() or make_client() first.
  void start();
  // Closes connections and timers. Requests without an answer never get one. `closed` is called when libuv no
  // longer uses this object.
  void close(std::function<void()> closed);

  // Returns true if the client is connected to all nodes.
  [[nodiscard]] bool connected() const;
  // Returns true if no node has an unanswered request.
  [[nodiscard]] bool idle() const;
  // Returns true while a database deletes old rows for this client.
  [[nodiscard]] bool is_cleaning() const;

  // Call this repeatedly while the client ends and waits for idle(). Requests to a node that was never
  // connected are still unsent. They are dropped if together they would leave the node unchanged. So this
  // node does not delay the end.
  void drop_needless();

  // Sends commands, as RESP, to a Redis server. Administration uses this. `done` is called exactly once, with all
  // replies. Like other requests, the commands wait for the first connection, and `timeout` runs from the
  // moment they are sent.
  void raw(core::Node node, const std::string& resp, int replies, core::Micros timeout,
           std::function<void(RawAnswer)> done);

  // The link to a node, for administration that depends on the kind of node.
  [[nodiscard]] NodeLink& link(core::Node node);

  [[nodiscard]] core::Instant now() override;
  [[nodiscard]] core::Micros wall() override;
  [[nodiscard]] std::string delay(core::Node node) override;
  void send(core::Node node, client::RequestTag tag, const core::Request& request, std::string_view key,
            core::Micros timeout_cap) override;
  void wake_at(std::optional<core::Instant> at) override;
  void subscribe(core::Waiter waiter) override;
  void wake_at_iteration_end() override;
  [[nodiscard]] client::Random random() override;
  void verify(core::Node node) override;
  void read_clock(core::Node node) override;
  void repair(core::Node node, const core::GuardOrder& order) override;
  void write_voters(core::Node node, const core::Voters::Write& write) override;
  void trim(core::Node node, std::string_view key, const core::DeploymentSettings& ours) override;
  void note_holder(core::Node node, const core::HolderNote& note) override;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace redlock::net
