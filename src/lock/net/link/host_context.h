// What all connections of one UvHost (uv_host.h) share: those to nodes and those to Sentinels.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "lock/core/base/time.h"
#include "lock/net/loop/iteration_end.h"
#include "lock/net/loop/random_pool.h"
#include "lock/net/socket/stream.h"
#include "lock/redis/codec.h"
#include "redlock/options.h"

namespace redlock::net {

struct HostContext : StreamContext {
  IterationEnd* iteration_end = nullptr;
  core::Millis connect_timeout{1000};
  core::Millis min_node_timeout{50};
  // How often the client asks the Sentinels whether the master has changed. After a failover, the client may request
  // locks from the old master until it asks again. The new master must not vote before these locks have expired, so it
  // settles longer by GuardOptions::grace. This interval must be well below that grace.
  core::Millis ask_again{5000};
  std::function<void(LogLevel, std::string_view)> log;
  std::string password_file;        // for nodes whose URL has no password; may be empty
  CredentialsProvider credentials;  // likewise
  bool read_only = false;           // the client creates no database file and no table
  std::string deployment;
  bool warned_of_database = false;  // see lock/redis/other_databases.h
  redis::Encoder encoder;
  bool allows_cluster_members = false;  // see HostConfig
  RandomPool random;
};

}  // namespace redlock::net
