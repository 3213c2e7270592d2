// What all connections of one UvHost (uv_host.h) share: those to nodes and those to Sentinels.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/net/loop/iteration_end.h"
#include "lock/net/loop/random_pool.h"
#include "lock/net/socket/stream.h"
#include "lock/redis/codec.h"
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::client {
class NodeEvents;
}

namespace redlock::net {

// The options of a host; see configure.h.
struct HostConfig {
  std::vector<NodeUrl> nodes;  // each has the credentials from the options if its URL had none
  TlsOptions tls_options;
  std::string password_file;        // for nodes whose URL has no password; may be empty
  CredentialsProvider credentials;  // likewise
  core::Millis connect_timeout{1000};
  core::Millis min_node_timeout{50};
  std::string deployment;
  bool guarded = false;          // votes need the guard's checks
  bool administers = false;      // the host serves a command such as `status`, and takes no locks
  bool looks_for_marks = false;  // guard=off, until the client has warned of guarded clients
  std::string unmark_commands;   // for that warning
  bool read_only = false;        // the client creates no database file and no table
  std::function<void(LogLevel, std::string_view)> log;  // may be empty
  // Reports a setting that can give two holders. Without `log`, it uses stderr, or is empty for
  // administration.
  std::function<void(std::string_view)> report_danger;
  // A redis:// URL may name a member of a Redis Cluster. Never set this for a host that stores locks.
  bool allows_cluster_members = false;
};

struct HostContext : HostConfig, StreamContext {
  explicit HostContext(HostConfig config = {}) : HostConfig(std::move(config)) {
    tls = TlsContext(tls_options);
  }

  IterationEnd* iteration_end = nullptr;
  client::NodeEvents* client = nullptr;  // the links report their events to it
  // How often the client asks the Sentinels whether the master has changed. After a failover, the client may
  // request locks from the old master until it asks again. The new master must not vote before these locks
  // have expired, so it settles longer by GuardOptions::grace. This interval must be well below that grace.
  core::Millis ask_again{5000};
  bool warned_of_database = false;  // see lock/redis/other_databases.h
  bool warned_of_release = false;
  redis::Encoder encoder;
  RandomPool random;
  // The replies to requests that were not sent (NodeEvents::withheld). They are delivered at the end of the
  // iteration.
  struct Withheld {
    core::Node node;
    client::RequestTag tag;
    core::Reply reply;
  };
  std::vector<Withheld> withheld;
};

}  // namespace redlock::net
