#include "admin/nodes/write_watch.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>
#include <vector>

#include "admin/access/node_admin.h"
#include "admin/access/one_shot.h"

namespace redlock::admin {
namespace {

constexpr core::Millis kWriteCheckInterval{1000};
constexpr core::Millis kWriteWatchStopsIn{100};
// A client waits long for the votes that it needs, so a slow node is not one that refuses.
constexpr core::Millis kMinWriteCheckTimeout{5000};
// A connection stays with a former master after its address has moved on. So it is replaced after this many
// rounds in which a node refuses.
constexpr int kMaxRefusedRounds = 5;

// Some errors concern only the check's own connection or commands, and the client may still get locks. If
// they affect the client too, it notices that itself.
bool is_write_refusal(Cause cause) {
  switch (cause) {
    case Cause::none:
    case Cause::not_connected:
    case Cause::disconnected:
    case Cause::tls:
    case Cause::max_clients:
    case Cause::authentication:
    case Cause::permission:
      return false;
    default:
      return true;
  }
}

// Returns true when `stop` is requested or it is time for new connections, and false if the system lacks the
// resources for a client.
bool watch_on_one_client(const ClientOptions& options, const std::stop_token& stop,
                         const std::function<void(std::size_t, bool)>& report) {
  struct Check {
    bool is_running = false;
    bool refused = false;
  };
  std::vector<Check> checks(options.nodes.size());
  auto shot = OneShot::open_read_only(options);
  if (!shot) return false;
  for (int refused_rounds = 0; refused_rounds < kMaxRefusedRounds && !stop.stop_requested();) {
    for (std::size_t i = 0; i < checks.size(); ++i) {
      if (std::exchange(checks[i].is_running, true)) continue;
      shot->node(i).check_writes(CheckAs::lock_client, [&, i](const WriteError& error) {
        checks[i] = {.refused = is_write_refusal(error.cause)};
        if (!stop.stop_requested()) report(i, checks[i].refused);
      });
    }
    for (auto left = kWriteCheckInterval; left.count() > 0 && !stop.stop_requested();
         left -= kWriteWatchStopsIn)
      shot->run_for(kWriteWatchStopsIn);
    refused_rounds = std::ranges::any_of(checks, &Check::refused) ? refused_rounds + 1 : 0;
  }
  // Let the running checks end, or a node that hangs would never reach its timeout.
  while (std::ranges::any_of(checks, &Check::is_running) && !stop.stop_requested())
    shot->run_for(kWriteWatchStopsIn);
  return true;
}

}  // namespace

void watch_writes(const ClientOptions& options, const std::stop_token& stop,
                  const std::function<void(std::size_t node, bool refuses)>& report) {
  ClientOptions silent = options;
  silent.log = nullptr;  // the waiting client logs the errors of the nodes
  silent.observer = nullptr;
  silent.connect_timeout = std::max(options.connect_timeout, kMinWriteCheckTimeout);
  while (!stop.stop_requested()) {
    if (watch_on_one_client(silent, stop, report)) continue;
    for (std::size_t i = 0; i < options.nodes.size(); ++i) report(i, false);
    std::this_thread::sleep_for(kWriteCheckInterval);
  }
}

}  // namespace redlock::admin
