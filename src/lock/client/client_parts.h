// The objects that a Client consists of.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <utility>

#include "lock/client/calls/holder_notes.h"
#include "lock/client/calls/releases.h"
#include "lock/client/calls/sessions.h"
#include "lock/client/calls/token_extensions.h"
#include "lock/client/client.h"
#include "lock/client/loop/scheduler.h"
#include "lock/client/multi/multi_calls.h"
#include "lock/client/nodes/node_guard.h"
#include "lock/client/nodes/reporter.h"
#include "lock/client/nodes/request_sender.h"
#include "lock/client/nodes/subscriptions.h"
#include "lock/client/observe/observed_calls.h"
#include "lock/client/observe/observed_nodes.h"
#include "lock/core/vote/validity.h"

namespace redlock::client {

// Adds the number of nodes and max_ttl to the guard's settings. All clients of a deployment must use the same
// values, and the guard checks that.
inline ClientConfig with_guard_settings(ClientConfig config) {
  config.guard.settings.nodes = static_cast<std::uint8_t>(config.node_labels.size());
  config.guard.settings.max_ttl = config.max_ttl;
  return config;
}

struct Client::Impl {
  struct EarlyVote {
    core::Node node{};
    RequestTag tag;
    core::Reply reply;
    std::string text;  // the text of the reply; stored only for the guest's requests
  };

  Impl(Host& host, ClientConfig made)
      : host(host),
        config(with_guard_settings(std::move(made))),
        scheduler(host),
        subscriptions(host, config.waiter),
        requests(host, subscriptions, config),
        reporter(host, config.node_labels),
        guard(host, scheduler, config),
        releases(scheduler, requests, reporter),
        extensions(scheduler, requests, reporter),
        notes(host, config),
        sessions(host, config, scheduler, subscriptions, requests, reporter, releases, notes),
        multi(host, scheduler, requests, sessions, config) {
    if (config.observer || config.log) observed.emplace(host, config);
    if (config.observer) nodes.emplace(config);
  }

  // True if the ttl is longer than its drift and at most max_ttl. The callers only assert this, because the
  // public API refuses other values with an error message.
  [[nodiscard]] bool allows(core::Millis ttl) const {
    return core::Micros{ttl} > core::drift(ttl) && ttl <= config.max_ttl;
  }
  // Returns an error if the call needs something that a database with lock=session cannot do.
  [[nodiscard]] std::optional<Error> refusal(const AcquireOptions& options, core::Sharing sharing) const {
    if (!config.session_locks) return std::nullopt;
    const char* const lacks = sharing != core::Sharing::exclusive ? "does not support shared locks or permits"
                              : options.min_hold > core::Millis{0}
                                  ? "releases locks when this process exits, so it cannot honor min_hold"
                                  : nullptr;
    if (lacks == nullptr) return std::nullopt;
    return Error{ErrorCode::invalid, std::string("lock=session ") + lacks + "; use lock=table", {}, {}};
  }
  // Begins a call with `begin`. If there is an observer or a log, the callbacks report to them first.
  template <class Done, class Begin>
  expected<CallId, Error> begin(std::span<const LockName> names, const AcquireOptions& options, Done& done,
                                LeaseEvents& events, Begin&& begin) {
    if (!observed) return begin();
    const auto call = observed->begin(names, options);
    done = observed->watch(call, std::move(done));
    events = observed->watch(call, std::move(events));
    auto begun = begin();
    if (!begun) observed->refused(call, begun.error());
    return begun;
  }
  void detach(CallId lease);
  // Keeps the guard verifying the nodes for `time`, because a lock remains there for which this client has no
  // lease.
  void stay_in_use(core::Millis time) {
    const core::Instant until = scheduler.now() + core::Micros{time};
    if (core::passed(in_use_until, until)) in_use_until = until;
  }
  void run_guard_commands() {
    guard.run_commands([this] {
      sessions.invalidate();
      if (guest != nullptr) guest->on_clock_stopped();
    });
  }

  // Each of these members may use those declared before it, but not those declared after it.
  Host& host;
  const ClientConfig config;
  Scheduler scheduler;                    // decides when calls, timers and users' callbacks run
  Subscriptions subscriptions;            // the nodes that can send this client hand-over messages
  RequestSender requests;                 // adds the client's id and settings to requests, and sends them
  Reporter reporter;                      // makes errors and reports that contain the nodes' names
  NodeGuard guard;                        // decides whether votes count, and makes nodes settle
  Releases releases;                      // removes keys that are no longer needed
  TokenExtensions extensions;             // extends locks for callers that know only the token
  HolderNotes notes;                      // tells other people who holds a lock
  Sessions sessions;                      // manages calls and leases
  MultiCalls multi;                       // manages calls for several locks; uses `sessions` for each lock
  std::optional<ObservedCalls> observed;  // reports calls and leases to the user's observer and log
  std::optional<ObservedNodes> nodes;     // reports the state of the nodes to the user's observer
  core::Instant in_use_until{};           // the client counts as in use until then
  std::vector<EarlyVote> early_votes;     // held back until the list of voting nodes is known
  Guest* guest = nullptr;
};

}  // namespace redlock::client
