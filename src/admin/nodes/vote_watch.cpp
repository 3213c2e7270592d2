#include "admin/nodes/vote_watch.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <thread>

#include "admin/access/one_shot.h"
#include "admin/nodes/trial_votes.h"
#include "redlock/observer.h"

namespace redlock::admin {
namespace {

constexpr core::Millis kTrialInterval{1000};
constexpr core::Millis kVoteWatchStopsIn{100};
// A connection stays with a former master after its address has moved on. So it is replaced after this many
// rounds in which a node refuses.
constexpr int kMaxRefusedRounds = 5;

// Some errors concern only the trial's own connection, and the waiting client may still get locks. If they
// affect that client too, it notices that itself.
bool refuses_votes(Cause cause) {
  switch (cause) {
    case Cause::none:
    case Cause::not_connected:
    case Cause::disconnected:
    case Cause::tls:
    case Cause::max_clients:
    case Cause::authentication:
      return false;
    default:
      return true;
  }
}

// Returns true when `stop` is requested or it is time for new connections, and false if the system lacks the
// resources for a client.
bool watch_on_one_client(const ClientOptions& options, std::optional<Token>& id, const std::stop_token& stop,
                         const std::function<void(std::size_t, bool)>& report) {
  std::optional<TrialVotes> trials;  // must outlive the client
  auto shot = OneShot::open(options);
  if (!shot) return false;
  net::UvHost& host = shot->engine().host();
  if (!id) id = host.random().token;
  host.client().admit(trials.emplace(host, *id));
  const core::NodeSet nodes = core::NodeSet::first(static_cast<int>(shot->size()));
  bool suspects_connection = false;
  const auto run_and_report = [&] {
    shot->run_for(kVoteWatchStopsIn);
    suspects_connection = false;
    nodes.each([&](core::Node node) {
      const auto result = trials->result(node);
      if (!result || stop.stop_requested()) return;
      report(core::position(node), refuses_votes(result->cause));
      if (refuses_votes(result->cause) && result->cause != Cause::settling) suspects_connection = true;
    });
  };
  for (int refused_rounds = 0; refused_rounds < kMaxRefusedRounds && !stop.stop_requested();) {
    nodes.each([&](core::Node node) { trials->ask(node); });
    for (auto left = kTrialInterval; left.count() > 0 && !stop.stop_requested(); left -= kVoteWatchStopsIn)
      run_and_report();
    refused_rounds = suspects_connection ? refused_rounds + 1 : 0;
  }
  // Let the running trials end, or a node that hangs would never reach its timeout.
  const auto is_pending = [&](core::Node node) {
    return trials->is_running(node) && !trials->is_decided(node);
  };
  while (!nodes.where(is_pending).empty() && !stop.stop_requested()) run_and_report();
  shot->drain();  // a database gets its release only after it has granted the key
  return true;
}

}  // namespace

void watch_votes(const ClientOptions& options, const std::stop_token& stop,
                 const std::function<void(std::size_t node, bool refuses)>& report) {
  ClientOptions silent = options;
  silent.log = nullptr;                            // the waiting client logs the errors of the nodes
  silent.observer = std::make_shared<Observer>();  // keeps the guard verifying, although no lock is taken
  silent.connect_timeout = std::max(options.connect_timeout, TrialVotes::kTimeout);
  std::optional<Token> id;
  while (!stop.stop_requested()) {
    if (watch_on_one_client(silent, id, stop, report)) continue;
    for (std::size_t i = 0; i < options.nodes.size(); ++i) report(i, false);
    std::this_thread::sleep_for(kTrialInterval);
  }
}

}  // namespace redlock::admin
