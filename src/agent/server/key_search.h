// Reads the nodes' keys page by page, for SCAN. As in admin/locks/find_locks.cpp, any N - q + 1 nodes
// together have a key of every held lock.
//
// Each step asks all nodes, and ends as soon as enough of them have answered, so a silent minority causes no
// delay. A node counts only if it has lost no data since its first page; otherwise it starts again.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/access/node_admin.h"
#include "lock/net/uv_host.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::agent {

class KeySearch {
 public:
  // How far one node has been read.
  struct Place {
    std::string from{};   // as in NodeAdmin::find_keys()
    core::Mark source{};  // the server and the state of its data when the previous page was read
    bool is_complete = false;
  };
  using Position = std::vector<Place>;  // empty at the start
  struct Step {
    std::set<std::string> names;  // of the locks that may be held, without the prefix
    Position next;
    bool is_last = false;
  };
  // The error is the text of an error reply.
  using Done = std::function<void(expected<Step, std::string>)>;

  KeySearch(net::UvHost& host, ClientOptions client);

  // Finds names that begin with `start`. Call it again only after `done`, which may be called from inside.
  void step(const std::string& start, Position position, Done done);

 private:
  struct Node {
    std::string label;
    std::unique_ptr<admin::NodeAdmin> admin;
    bool is_busy = false;  // a slow node gets no second request, perhaps from a later step
  };
  struct Call;

  void ask(std::size_t node);
  void on_page(Call& call, std::size_t node, const admin::KeyPage& page, const admin::NodeProbe& probe) const;
  void decide();

  const ClientOptions client_;
  std::vector<Node> nodes_;
  std::shared_ptr<Call> call_;  // null between two steps
};

}  // namespace redlock::agent
