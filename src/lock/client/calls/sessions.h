// Manages the calls for locks, and the leases that they win. Each call has a *session*, a state machine that
// makes the decisions (lock/core/session.h). This class passes events to the sessions (session_events.cpp),
// and carries out their actions (session_actions.cpp). Admission (admission.h) decides when a session starts.
// A session outlives its first caller if the lease passes to others (session_cohorts.cpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "lock/client/calls/admission.h"
#include "lock/client/calls/holder_notes.h"
#include "lock/client/calls/lock_log.h"
#include "lock/client/calls/releases.h"
#include "lock/client/calls/session_slot.h"
#include "lock/client/loop/slots.h"
#include "lock/client/nodes/context.h"
#include "lock/core/queue/arrival_clock.h"

namespace redlock::client {

class Sessions final : private Admission::Owner {
 public:
  Sessions(Context& context, Releases& releases, HolderNotes& notes)
      : context_(context),
        releases_(releases),
        notes_(notes),
        log_(context.config, context.reporter),
        admission_(*this, slots_, context) {}

  // ---- calls; client.h describes them
  expected<CallId, Error> acquire(const core::LockRequest& request, AcquireCallback done, LeaseEvents events);
  void cancel(CallId call);
  expected<void, Error> extend(CallId lease, std::optional<core::Millis> ttl, ExtendCallback done);
  void release(CallId lease, ReleaseCallback done, bool at_once, TokenIs token = TokenIs::revealed);
  void close();
  void set_token_prefix(CallId call, std::uint32_t prefix) {
    if (Entry* entry = find(call)) entry->value.token_prefix = prefix;
  }

  // Returns the error if a call for this name cannot begin now, otherwise nothing.
  [[nodiscard]] std::optional<Error> refusal(const LockName& name) const;

  // ---- a *part*: one of several locks that a call takes together
  struct Part {
    PartId id;
    std::uint64_t order = 0;                   // when the call began: earlier calls have smaller numbers
    core::Arrival arrival = core::kNoArrival;  // its position in wait queues, if the nodes' time is known
    std::optional<core::Instant> give_up_at{};
    bool attempt_only = false;  // with options.wait = 0: do not join a queue even if the votes are split
    bool contended = false;     // another client is known to have the lock
  };
  [[nodiscard]] std::uint64_t next_order() { return ++orders_; }
  // Returns what the nodes' clocks showed at the time `then`, or none if that is not known. A call that began
  // at `then` uses the result as its position in the nodes' wait queues.
  [[nodiscard]] core::Arrival arrival_at(core::Instant then) const;
  // Works like acquire(), for one lock of a call for several. The limit on waiting calls does not apply. The
  // local queue is sorted by `part.order`.
  CallId acquire_part(const LockName& name, const AcquireOptions& options, const Part& part,
                      AcquireCallback done, LeaseEvents events);
  // Cancels the call, or releases its lease.
  void give_up(CallId call);
  // Makes the lease a part of a common lease of several locks. Returns the end of the lease, which may be
  // earlier than before because of the common max_hold.
  core::Instant join(CallId lease, const core::CommonLease& common, std::shared_ptr<KeyFate> keys);

  // Returns the lease, or null if it is lost, released or was never granted.
  [[nodiscard]] const SessionSlot* held(CallId lease);
  // From now on, the keys of this lease stay on the nodes even if it is lost. Call forget() later.
  void leave_keys(CallId lease);
  // Forgets a lease that is held, but leaves its keys on the nodes, with a note about the holder.
  void forget(CallId lease);

  // ---- events
  void on_timer(std::uint32_t slot);
  // `reply` must come from NodeGuard::check_vote(), which marks votes that do not count.
  void on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text);
  // The key that the request was about. Null if the session that sent it has ended.
  [[nodiscard]] const std::string* key_of(RequestTag tag);
  // Whether the session that sent the request holds its lock.
  [[nodiscard]] bool holds(RequestTag tag);
  // Only if holds(tag): when the votes for that request expire, if it is the lease's latest extension.
  [[nodiscard]] std::optional<core::Instant> end_of_extension(RequestTag tag);
  // Whether the request belongs to the latest round of a session that still needs votes.
  [[nodiscard]] bool awaits(RequestTag tag);
  // Stores that the node's clock showed `node_time` at some moment between `sent` and `received`.
  // arrival_at() estimates the nodes' time from such samples.
  void on_node_time(core::Node node, core::Instant sent, core::Instant received, core::Micros node_time) {
    node_clocks_.sample(node, sent, received, node_time);
  }
  void on_subscription(core::Node node, bool subscribed);
  // Call this if this machine's clock stood still, as in a paused virtual machine. All leases become lost,
  // and calls that wait in the nodes' queues discard the votes that they have.
  void invalidate();
  // Call this if a deployment's only node has freed this lock early, as a database with lock=session does
  // when the connection ends. The lease becomes lost.
  void on_lost(core::Node node, std::string_view key, Token token, std::string_view why);

  // ---- hand-over messages
  // The call that waits for `key` under this token, or has already won it with the votes of other nodes.
  [[nodiscard]] std::optional<CallId> awaiting(std::string_view key, Token token);
  // Returns when `call` sent this heartbeat, or none if that is no longer stored.
  [[nodiscard]] std::optional<core::Instant> t0_of(CallId call, core::Round heartbeat);
  // `vote` is the vote that the message represents, after the guard has checked it.
  void on_hand_over(CallId call, core::Node node, const core::HandOverMessage& message,
                    const core::Reply& vote);

  [[nodiscard]] Admission& admission() { return admission_; }
  [[nodiscard]] bool empty() const { return slots_.size() == 0; }

 private:
  using Entry = Slots<SessionSlot>::Entry;
  using EventKind = core::EventKind;
  using Phase = core::Session::Phase;

  [[nodiscard]] Entry* find(CallId call) { return slots_.find(call.slot, call.generation); }
  [[nodiscard]] Entry* find(RequestTag tag) {
    Entry* entry = slots_.find(tag.slot);
    return entry != nullptr && entry->value.tag_generation == tag.generation ? entry : nullptr;
  }
  [[nodiscard]] core::Session::Setup setup_for(const AcquireOptions& options) const;
  Entry& add(const LockName& name, const AcquireOptions& options, const core::Session::Setup& setup,
             AcquireCallback done, LeaseEvents events);

  void step(Entry& entry, const core::Event& event) override;
  void reject(Entry& entry, Error why) override;
  void attempt(Entry& entry);
  // Carry out what the session's last step decided: either all of actions_, or the single `action`. `now` is
  // the time of that step.
  void run(Entry& entry, core::Instant now);
  void run(Entry& entry, const core::Action& action, core::Instant now);
  void grant(Entry& entry, core::Instant now);
  void remove_keys(Entry& entry, const core::Action& action);
  void answer(Entry& entry, expected<Granted, Error> result);
  void answer_extension(SessionSlot& slot, expected<core::Instant, Error> result);
  void report_watchdog(SessionSlot& slot, core::Instant now, bool extended);
  void drop(Entry& entry);

  void form_cohort(Entry& entry, core::Instant now);
  // Returns true if the lease now belongs to the next caller, and its former holder has been answered.
  [[nodiscard]] bool pass_on(Entry& entry, TokenIs token, bool at_once);

  Context& context_;
  Scheduler& scheduler_ = context_.scheduler;
  Releases& releases_;
  HolderNotes& notes_;
  LockLog log_;

  Slots<SessionSlot> slots_;
  Admission admission_;
  std::map<Token, CallId>
      handed_shares_;  // shared leases won in the nodes' queues; they leave the local queue
  core::ArrivalClock node_clocks_;
  core::Actions actions_;  // the actions of the current step
  std::uint64_t orders_ = 0;
  std::size_t pending_ = 0;  // number of calls for a lease that have not been answered
};

}  // namespace redlock::client
