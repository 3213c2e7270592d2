// The logic of a redlock client, without input and output. One object serves many callers. A Host (host.h)
// sends its requests and passes events to it. Only the host's thread may use it.
//
// The callback for the result of a call runs exactly once, after the call has returned, and never inside
// another call. If a call returns an error, its callback does not run. If a callback makes a call, the
// requests of that new call are sent at the end of this loop iteration or the next (rule L2 in
// docs/internals/protocol.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "lock/client/by_token/releases.h"
#include "lock/client/by_token/token_extensions.h"
#include "lock/client/calls/admission.h"
#include "lock/client/calls/adoptions.h"
#include "lock/client/calls/holder_notes.h"
#include "lock/client/calls/sessions.h"
#include "lock/client/context/context.h"
#include "lock/client/entrance.h"
#include "lock/client/interface/guest.h"
#include "lock/client/interface/node_events.h"
#include "lock/client/multi/multi_calls.h"
#include "lock/client/observe/observed_calls.h"
#include "lock/client/observe/observed_nodes.h"
#include "lock/client/votes/vote_gate.h"

namespace redlock::client {

class Client final : public NodeEvents, private VoteGate::Listener {
 public:
  Client(Host& host, ClientConfig config);
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // ---- calls ----
  // Acquires a lock, or all of several locks or none (multi/multi_calls.h). `request` must be valid; see
  // core::make_request(). The client does not watch options.stop: the caller does, and calls cancel().
  //
  // A detached lease is adopted by one caller at a time (calls/adoptions.h). It then works like any other,
  // and keeps its fencing token. That call does not queue behind other callers of the same lock, because the
  // lease already has the lock. Its callback may get these errors: lost, denied, too_slow, no_quorum,
  // cancelled.
  expected<CallId, Error> acquire(const core::LockRequest& request, AcquireCallback done, LeaseEvents events);
  // The same for a caller that prepares its lease only when the call starts, which is cheaper under overload.
  // The client takes the ticket, unless it returns an error.
  expected<CallId, Error> submit(std::unique_ptr<Ticket>& ticket) { return entrance_.submit(ticket); }
  // Ends a call that has not got its lock yet: it fails with `cancelled`. Has no effect on a lease or an
  // invalid id.
  void cancel(CallId call) { entrance_.cancel(call); }
  expected<void, Error> extend(CallId lease, std::optional<core::Millis> ttl, ExtendCallback done);
  // Ends the lease. `done` may be empty. Its result is already_gone if the lease was lost before. If min_hold
  // is not over yet, the lock stays taken until it is. With `at_once`, the lock becomes free now. If the
  // token is secret, the lease may pass to the next caller instead (lock/core/lease/cohort.h).
  void release(CallId lease, ReleaseCallback done, bool at_once = false, TokenIs token = TokenIs::revealed,
               ReleaseWait wait = ReleaseWait::result);
  // Forgets the lease but leaves its keys on the nodes, so that another process can adopt it. If the lease
  // has a watchdog, the keys are first extended to a full ttl. From this call on, no loss removes them.
  // `done` may be empty. It runs once the next process can adopt the lease, or the nodes are late.
  void detach(CallId lease, ReleaseCallback done = nullptr);
  // Extends a lock once, for a caller that knows only the token. It restores keys that nodes have lost,
  // but does not create a lease. Errors: lost, denied, too_slow, no_quorum.
  void extend_by_token(LockName name, Token token, core::Millis ttl, TokenExtendCallback done);
  void release_by_token(LockName name, Token token, ReleaseCallback done);
  // Ends every waiting call with the error `closed`, and releases every lease. The client continues to remove
  // keys as long as the host passes events to it. quiet() returns true when nothing is left to do.
  void close();
  [[nodiscard]] bool quiet() const;
  // Aborts unless calls, sessions and local queues refer to each other consistently. It visits them all, so
  // only tests call it, between events.
  void check_invariants() {
    admission_.check_invariants();
    sessions_.check_invariants();
    multi_.check_invariants();
  }
  // Whether a call for several locks has yet to start. Tests need this to check rule L6.
  [[nodiscard]] bool is_in_lobby(CallId call) { return multi_.is_in_lobby(call); }
  // How often a node has confirmed that it removed a key of this client, or has none.
  [[nodiscard]] std::uint64_t confirmed_removals() const { return releases_.confirmed(); }
  [[nodiscard]] bool awaits_releases() const { return releases_.awaits_results(); }
  // Call this before the host passes the first event.
  void set_guard_hooks(GuardHooks hooks) { gate_.set_hooks(std::move(hooks)); }

  // ---- for a guest (guest.h) ----
  // Registers the guest. There can be only one, and it must exist as long as the host passes events.
  Hosting admit(Guest& guest);
  // Call this if a lock remains on the nodes for `time` although this client has no lease for it. Until then,
  // the guard keeps verifying the nodes as if the client were in use.
  void stay_in_use(core::Millis time);
  // Names another holder than this client in the notes of a lease, unless `identity` is empty.
  void name_holder(CallId lease, const std::string& identity);
  // Forgets a lease at once, and leaves its keys to the guest. Call this only from inside an event.
  // Returns its votes, or nothing if the lease is lost. With `holds_back`, the next call for this lock does
  // not start before resume(), but waits at most for core::Cohort::kDuration (calls/cohorts.h).
  [[nodiscard]] std::optional<core::LiveVotes> abandon(CallId lease, bool holds_back = false);
  // Whether a call is held back that belongs to the holder's cohort. The guest may then release the lock
  // without handing it over.
  [[nodiscard]] bool has_successor(std::string_view name) { return admission_.has_successor(name); }
  // Lets the calls that are held back go on. Call this inside the event that sends the release.
  void resume(std::string_view name, bool as_successor) { admission_.resume(name, as_successor); }
  // Shortens the TTL of a key if this reply shows that it is longer than any client asks for.
  void trim(core::Node node, const std::string& key, const core::Reply& reply) {
    gate_.trim(node, key, reply);
  }

  // ---- NodeEvents ----
  void on_identified(core::Node node, core::ServerId server) override { gate_.on_identified(node, server); }
  void on_node_up(core::Node node) override;
  void on_node_down(core::Node node) override;
  void on_subscribed(core::Node node, bool listening) override;
  [[nodiscard]] std::optional<core::Reply> withheld(core::Node node,
                                                    const core::Request& request) const override;
  void before_votes(core::Node node) override { gate_.before_votes(node); }
  void after_votes(core::Node node) override { gate_.after_votes(node); }
  void on_check(core::Node node, const core::Reading& reading) override { gate_.on_check(node, reading); }
  void on_reply(core::Node node, RequestTag tag, core::Reply reply, std::string_view text) override {
    gate_.on_reply(node, tag, reply, text);
  }
  void on_hand_over(core::Node node, std::string_view key, const core::HandOverMessage& hand_over,
                    const core::Reading* reading) override;
  void on_lost(core::Node node, std::string_view key, Token token, std::string_view why) override;
  void on_verified(core::Node node, const core::Verification* found) override {
    gate_.on_verified(node, found);
  }
  void on_order_result(core::Node node, core::OrderResult result) override {
    gate_.on_order_result(node, result);
  }
  void on_order_refused(core::Node node, std::string_view why) override { gate_.on_order_refused(node, why); }
  void on_voters(core::Node node, const std::string* stored) override { gate_.on_voters(node, stored); }
  void on_clock_read(core::Node node, const core::Reading* reading) override {
    gate_.on_clock_read(node, reading);
  }
  void on_prompt_answer(core::Node node, const core::PromptAnswer& answer) override {
    gate_.on_prompt_answer(node, answer);
  }
  [[nodiscard]] bool refuses_tries() const override { return context_.silent.is_refusing(); }
  [[nodiscard]] std::optional<std::string> awaited_replicas(core::Node node) const override {
    return gate_.awaited_replicas(node);
  }

  // ---- events from the host's loop ----
  void on_wake();
  // The host calls this at the end of a loop iteration if the client asked for it with
  // wake_at_iteration_end().
  void on_iteration_end();

 private:
  [[nodiscard]] bool allows(core::Millis ttl) const;
  void resume(const Backlog::Item& item);
  void detach_one(CallId lease);

  // ---- VoteGate::Listener
  void on_arrived(core::Node node, RequestTag& tag, const core::Reply& reply) override;
  void on_judged(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text) override;
  void invalidate_leases() override;
  void note_check(core::Node node, const core::Reading& reading) override;
  void note_verification(core::Node node, const core::Verification* found) override;
  [[nodiscard]] bool is_extension(RequestTag tag) override {
    return tag.machine == Machine::session && sessions_.holds(tag);
  }
  [[nodiscard]] std::optional<core::Instant> end_of_extension(RequestTag tag) override {
    return sessions_.end_of_extension(tag);
  }
  [[nodiscard]] bool is_awaited(const HeldVote& vote) override;
  [[nodiscard]] bool is_in_use(core::Instant now) const override {
    return !quiet() || !core::passed(in_use_until_, now);
  }

  // Each of these members may use those declared before it, but not those declared after it. Only
  // `gate_` and `sessions_` report to later ones, through an interface.
  Context context_;
  Scheduler& scheduler_ = context_.scheduler;
  const ClientConfig& config_ = context_.config;
  VoteGate gate_{context_.host, scheduler_, config_, context_.states, *this};  // decides which votes count
  Releases releases_{context_};           // removes keys that are no longer needed
  TokenExtensions extensions_{context_};  // extends locks for callers that know only the token
  HolderNotes notes_{context_};           // tells other people who holds a lock
  Sessions sessions_{context_, releases_, notes_, admission_};  // drives requests and leases
  Admission admission_{context_, sessions_};                    // manages calls until they are answered
  Adoptions adoptions_{context_, sessions_, admission_, extensions_};  // manages adopted leases
  MultiCalls multi_{context_, sessions_,
                    admission_};           // manages calls for several locks, one session for each
  std::optional<ObservedCalls> observed_;  // reports calls and leases to the user's observer and log
  Entrance entrance_{context_, admission_, adoptions_, multi_, observed_};  // accepts calls, and starts them
  std::optional<ObservedNodes> nodes_;  // reports the state of the nodes to the user's observer
  core::Instant in_use_until_{};        // the client counts as in use until then
  Guest* guest_ = nullptr;
};

}  // namespace redlock::client
