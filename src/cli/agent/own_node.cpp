#include "cli/agent/own_node.h"

#include <cstdlib>
#include <system_error>

#include "cli/settings/databases.h"
#include "redlock/guard_admin.h"

namespace redlock::cli {

expected<OwnNode, std::string> OwnNode::make(ClientOptions& client) {
  std::string folder = std::filesystem::temp_directory_path() / "redlock-dev-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr)
    return unexpected<std::string>("--dev: cannot create the temporary directory " + folder);
  OwnNode node(folder);
  client.nodes = {"sqlite:" + folder + "/locks.db"};
  NodeUrl sqlite;
  sqlite.transport = NodeUrl::Transport::sqlite;
  if (auto fault = left_out_database({sqlite})) return unexpected<std::string>("--dev: " + *fault);
  // A new node has no locks to forget, so it can vote at once.
  const auto made = admin::init(client);
  if (!made) return unexpected<std::string>("--dev: " + made.error().message());
  if (!made->done) return unexpected<std::string>("--dev: " + made->nodes.front().text);
  return node;
}

OwnNode::~OwnNode() {
  std::error_code ignored;
  if (!folder_.empty()) std::filesystem::remove_all(folder_, ignored);
}

}  // namespace redlock::cli
