#include "admin/access/scan.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "admin/access/node_admin.h"
#include "admin/base/pattern.h"

namespace redlock::admin {
namespace {

// How many times scan_locks() asks a node for keys. All of them together take about 20 ms of a Redis server's
// time.
constexpr int kSteps = 40;

// The search of one node. The callback of each step keeps it alive.
class NodeScan : public std::enable_shared_from_this<NodeScan> {
 public:
  NodeScan(NodeAdmin& node, std::string pattern, std::function<void(Scan)> done)
      : node_(node), pattern_(std::move(pattern)), done_(std::move(done)) {}

  void step(const std::string& from) {
    node_.find_keys(pattern_, from,
                    [self = shared_from_this()](KeyPage page) { self->read(std::move(page)); });
  }

 private:
  void read(KeyPage page) {
    scan_.permitted = scan_.permitted || page.cause == Cause::none;
    scan_.cut = page.cause != Cause::none || !page.next.empty();
    scan_.keys.insert(scan_.keys.end(), std::make_move_iterator(page.keys.begin()),
                      std::make_move_iterator(page.keys.end()));
    if (!page.next.empty() && ++steps_ < kSteps) return step(page.next);
    std::sort(scan_.keys.begin(), scan_.keys.end());  // a node may return a key twice
    scan_.keys.erase(std::unique(scan_.keys.begin(), scan_.keys.end()), scan_.keys.end());
    done_(std::move(scan_));
  }

  NodeAdmin& node_;
  const std::string pattern_;
  const std::function<void(Scan)> done_;
  int steps_ = 0;
  Scan scan_;
};

}  // namespace

std::vector<Scan> scan_locks(OneShot& shot, const ClientOptions& options, const std::vector<bool>& wanted) {
  return shot.ask_all<Scan>([&](std::size_t i, auto done) {
    if (!wanted[i]) return done({});
    std::make_shared<NodeScan>(shot.node(i), key_pattern(options.prefix), std::move(done))->step({});
  });
}

}  // namespace redlock::admin
