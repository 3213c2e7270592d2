// Drives the requests for locks, and the leases that they win. Each has a *session*, a state machine that
// makes the decisions (lock/core/session.h). This class passes events to the sessions (sessions.cpp),
// and carries out their actions (sessions.cpp). Admission (admission.h) decides when a session starts,
// and which call it serves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "lock/client/by_token/lost_keys.h"
#include "lock/client/by_token/releases.h"
#include "lock/client/calls/holder_notes.h"
#include "lock/client/calls/lock_log.h"
#include "lock/client/calls/session_slot.h"
#include "lock/client/context/context.h"
#include "lock/client/loop/slots.h"
#include "lock/core/queue/arrival_clock.h"

namespace redlock::client {

class Sessions {
 public:
  // Learns what becomes of the sessions. It must not step any of them from inside these functions.
  class Listener {
   public:
    virtual ~Listener() = default;
    virtual void on_round(SessionEntry& entry, core::Instant now) = 0;    // before a new token replaces it
    virtual void on_waiting(SessionEntry& entry, core::Instant now) = 0;  // after a step without a result
    virtual void on_granted(SessionEntry& entry, core::Instant now) = 0;  // must call grant()
    virtual void on_failed(SessionEntry& entry, ErrorCode why) = 0;
    virtual void on_ended(SessionEntry& entry) = 0;
    // The holder releases the lease. Returns true if it has passed to another caller instead.
    [[nodiscard]] virtual bool pass_on(SessionEntry& entry, TokenIs token, bool at_once) = 0;
  };

  Sessions(Context& context, Releases& releases, HolderNotes& notes, Listener& listener)
      : context_(context),
        releases_(releases),
        notes_(notes),
        listener_(listener),
        log_(context.config, context.reporter) {}

  // ---- for Admission
  // Creates an idle session that serves `call`. `mode` replaces the call's own.
  SessionEntry& open(std::string_view name, Call& call, std::optional<core::CallMode> mode = std::nullopt);
  // Lets a request serve another call, for which core::asks_alike() must hold.
  void serve(SessionEntry& entry, Call& call);
  // May end the session, so do not use `entry` afterwards.
  void step(SessionEntry& entry, const core::Event& event);
  // The attempts that `fn` starts propose the same fencing token, so that they can be sent as a batch.
  template <class Fn>
  void start_together(Fn&& fn) {
    is_together_ = true;
    fn();
    is_together_ = false;
    common_wall_.reset();
  }
  // Makes the session's call the holder, and returns its answer.
  [[nodiscard]] Granted grant(SessionEntry& entry, core::Instant now);
  // The same after core::Session::pass_on(). Also answers the former holder.
  [[nodiscard]] Granted pass_on(SessionEntry& entry, Call& next, core::Instant now);
  // Adds the nodes' answers to the session, which may be null.
  [[nodiscard]] Error error_of(const SessionEntry* entry, ErrorCode why) const;
  [[nodiscard]] SessionEntry* find(CallId lease) { return slots_.find(lease.slot, lease.generation); }
  [[nodiscard]] std::string_view name_of(const SessionSlot& slot) const {
    return std::string_view(slot.key).substr(slot.prefix(context_.config).size());
  }
  // Returns what the nodes' clocks showed at the time `then`, or none if that is not known. A call that began
  // at `then` uses the result as its position in the nodes' wait queues.
  [[nodiscard]] core::Arrival arrival_at(core::Instant then) const;
  [[nodiscard]] core::Micros round_trip() const { return node_clocks_.round_trip(context_.nodes); }
  [[nodiscard]] LockLog& log() { return log_; }

  // ---- leases; client.h describes these calls
  expected<void, Error> extend(CallId lease, std::optional<core::Millis> ttl, ExtendCallback done);
  void release(CallId lease, ReleaseCallback done, bool at_once, TokenIs token = TokenIs::revealed,
               ReleaseWait wait = ReleaseWait::result);
  void close();
  [[nodiscard]] bool is_closed() const { return closed_; }
  // Makes the lease a part of the common lease `all`, which begins at `now`. Returns the end of the lease,
  // which may be earlier than before because of the common max_hold.
  core::Instant join(CallId lease, CallId all, const core::CommonLease& common, std::shared_ptr<KeyFate> keys,
                     core::Instant now);
  // Ends a lease because another one that belongs to it is lost. Its keys stay, as after any early loss.
  void lose(CallId lease) {
    scheduler_.begin_later([this, lease] {
      if (held(lease) != nullptr) step(*find(lease), {.kind = EventKind::invalidate});
    });
  }

  // Returns the lease, or null if it is lost, released or was never granted.
  [[nodiscard]] const SessionSlot* held(CallId lease) {
    const Entry* entry = find(lease);
    return entry && entry->value.holds() ? &entry->value : nullptr;
  }
  // From now on, the keys of this lease stay on the nodes, even if it is or gets lost. Call forget() later.
  void leave_keys(CallId lease) {
    if (held(lease) != nullptr) find(lease)->value.holder.detached = true;
    scheduler_.begin_later([this, lease] { lost_keys_.leave(lease); });
  }
  // Forgets a lease that is held, but leaves its keys on the nodes, with a note about the holder.
  void forget(CallId lease);

  // ---- events
  void on_timer(std::uint32_t slot, core::Instant now);
  void resume(std::uint32_t slot);  // its turn in the backlog has come
  // `reply` must come from NodeGuard::check_vote(), or else it does not count.
  void on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text);
  // The key that the request was about. Null if the session that sent it has ended, or its key must not be
  // trimmed.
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
  void on_node_up(core::Node node);
  void on_subscription(core::Node node, bool subscribed);
  // Call this if this machine's clock stood still, as in a paused virtual machine. All leases become lost,
  // and calls that wait in the nodes' queues discard the votes that they have.
  void invalidate();
  // Call this if a deployment's only node has freed this lock early, as a database with lock=session does
  // when the connection ends. The lease becomes lost.
  void on_lost(core::Node node, std::string_view key, Token token, std::string_view why);
  // The session that waits for `key` under this token, or has already won it with the votes of other nodes.
  [[nodiscard]] SessionEntry* awaiting(std::string_view key, Token token);

  [[nodiscard]] bool empty() const { return slots_.size() == 0; }
  void check_invariants();

 private:
  using Entry = SessionEntry;
  using EventKind = core::EventKind;
  using Phase = core::Session::Phase;

  [[nodiscard]] Entry* find(RequestTag tag) {
    Entry* entry = slots_.find(tag.slot);
    return entry != nullptr && entry->value.tag_generation == tag.generation ? entry : nullptr;
  }

  [[nodiscard]] bool throttle(SessionSlot& slot);
  void attempt(Entry& entry);
  void remember_fault(Entry& entry);
  [[nodiscard]] core::Micros wall_for_attempt();
  // Carry out what the session's last step decided: either all of actions_, or the single `action`. `now` is
  // the time of that step.
  void run(Entry& entry, core::Instant now);
  void run(Entry& entry, const core::Action& action, core::Instant now);
  void send_request(Entry& entry, const core::Action& action, core::Instant now);
  void remove_keys(Entry& entry, const core::Action& action, core::Instant now);
  void report_watchdog(SessionSlot& slot, core::Instant now, bool extended);
  void drop(Entry& entry);

  Context& context_;
  Scheduler& scheduler_ = context_.scheduler;
  Releases& releases_;
  HolderNotes& notes_;
  Listener& listener_;
  LockLog log_;
  LostKeys lost_keys_{scheduler_, releases_};

  Slots<SessionSlot> slots_;
  std::map<Token, std::uint32_t>
      in_queue_;  // the slots of the sessions whose tokens have entered the nodes' queues
  core::ArrivalClock node_clocks_;
  core::Actions actions_;                    // the actions of the current step
  std::optional<core::Micros> common_wall_;  // see start_together()
  bool is_together_ = false;
  bool closed_ = false;
};

}  // namespace redlock::client
