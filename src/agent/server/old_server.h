// The Redis server that clients used before the agent (--also). While a running system moves to the agent, some of
// its instances still lock there. So a lock of the agent is taken there as well, with the client's own value. Clients
// of the agent can also extend and release locks that others have taken there.
#pragma once

#include <uv.h>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "agent/plain_redis/redis_server.h"
#include "agent/server/base/names.h"
#include "redlock/error.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::agent {

class OldServer {
 public:
  // Gets whether the take, extension or release succeeded. An error is the text of the reply to the client.
  using Done = std::function<void(expected<bool, std::string>)>;

  // `options.nodes` must contain only the old server's URL. Clients in database 0 use the URL's database there.
  static expected<std::unique_ptr<OldServer>, Error> connect(uv_loop_t* loop, const ClientOptions& options);

  // These functions identify a lock by its name on the nodes. `before` is the value that its key must have now.
  void take(const Change& change, const Done& done);
  // A lock that has gone is taken again if `may_be_gone` is set.
  void extend(const Change& change, bool may_be_gone, const Done& done);
  void release(const std::string& name, const std::string& before, const Done& done);
  // The state is `missing`, or `held` without a token.
  void look(const std::string& name, keeper::Looked looked);
  void close() { server_->close(); }

 private:
  OldServer(std::unique_ptr<plain::RedisServer> server, std::uint32_t database)
      : server_(std::move(server)), database_(database) {}
  plain::RedisServer::Command select(std::uint32_t database) const;
  void run(std::string_view script, const std::string& name, const std::vector<std::string>& arguments,
           const Done& done);

  void find_mistake();

  std::unique_ptr<plain::RedisServer> server_;
  std::string mistake_;  // why this cannot be the server that clients used before
  std::uint32_t database_;
};

}  // namespace redlock::agent
