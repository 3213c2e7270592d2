#include "admin/access/scan.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "admin/access/node_admin.h"
#include "admin/base/pattern.h"

namespace redlock::admin {
namespace {

// How many times scan_locks() asks a node for keys. All of them together take about 20 ms of a Redis server's
// time.
constexpr int kSteps = 40;

void scan_from(NodeAdmin& node, const std::string& pattern, const std::string& from, int steps, Scan& scan,
               const std::function<void(Scan)>& done) {
  node.find_keys(pattern, from, [&node, &pattern, steps, &scan, done](const KeyPage& page) {
    scan.permitted = scan.permitted || page.cause == Cause::none;
    scan.cut = page.cause != Cause::none || !page.next.empty();
    scan.keys.insert(scan.keys.end(), page.keys.begin(), page.keys.end());
    if (!page.next.empty() && steps > 1) return scan_from(node, pattern, page.next, steps - 1, scan, done);
    std::sort(scan.keys.begin(), scan.keys.end());  // a node may return a key twice
    scan.keys.erase(std::unique(scan.keys.begin(), scan.keys.end()), scan.keys.end());
    done(std::move(scan));
  });
}

}  // namespace

std::vector<Scan> scan_locks(OneShot& shot, const ClientOptions& options,
                             const std::vector<NodeProbe>& probes) {
  const std::string pattern = key_pattern(options.prefix);
  std::vector<Scan> partial(probes.size());
  return shot.ask_all<Scan>([&](std::size_t i, auto done) {
    probes[i].known() ? scan_from(shot.node(i), pattern, {}, kSteps, partial[i], done) : done({});
  });
}

}  // namespace redlock::admin
