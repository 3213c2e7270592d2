// The Redis server that clients used before the agent (--also). While a running system moves to the agent,
// some of its instances still lock there. So a lock of the agent is taken there as well, with the client's
// own value. Clients of the agent can also extend and release locks that others have taken there.
//
// Its connection works like that to a node: it takes the same URLs, logs in, and reconnects when it breaks.
#pragma once

#include <uv.h>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "agent/server/base/names.h"
#include "lock/net/configure.h"
#include "lock/net/uv_host.h"
#include "lock/redis/codec.h"
#include "redlock/error.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::agent {

class OldServer {
 public:
  // Gets whether the take, extension or release succeeded. An error is the text of the reply to the client.
  using Done = std::function<void(expected<bool, std::string>)>;

  // Returns null if `url` is empty. The agent's clients in database 0 use the URL's database there.
  static expected<std::unique_ptr<OldServer>, Error> connect(uv_loop_t* loop, const ClientOptions& client,
                                                             const std::string& url);

  // These functions identify a lock by its name on the nodes. `before` is the value that its key must have
  // now.
  void take(const Change& change, const Done& done);
  // A lock that has gone is taken again if `may_be_gone` is set.
  void extend(const Change& change, bool may_be_gone, const Done& done);
  // Raises the TTL, but never reduces it.
  void lengthen(const std::string& name, const std::string& before, Millis ttl, const Done& done);
  void release(const std::string& name, const std::string& before, const Done& done);
  // The state is `missing`, or `held` without a token.
  void look(const std::string& name, keeper::Looked looked);
  // Later requests are not sent, and get no answer. Run the loop until all handles are closed before
  // destroying this object.
  void close() { host_.close(); }

 private:
  using Replies = expected<std::vector<redis::Value>, std::string>;

  OldServer(uv_loop_t* loop, net::Configuration configuration, std::uint32_t database);
  // Sends the commands in one write. If one of them fails, `done` gets the error reply for the client.
  void ask(const std::vector<Arguments>& commands, std::function<void(Replies)> done);
  [[nodiscard]] Arguments select(std::uint32_t database) const;
  void run(std::string_view script, const std::string& name, const Arguments& args, const Done& done);

  const std::string label_;
  const std::uint32_t database_;
  net::UvHost host_;
  std::string mistake_;  // why this cannot be the server that clients used before
};

// Asks the server at `url` whether it belongs to a Redis Cluster, and blocks until it answers. Returns false
// if it does not answer within the connect timeout.
bool is_cluster_member(const ClientOptions& client, const std::string& url);

}  // namespace redlock::agent
