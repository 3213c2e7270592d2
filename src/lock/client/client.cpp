// Implements Client by passing each call and each event to the object that handles it. Some of these objects
// do not know each other, for example NodeGuard and Sessions. This file connects them.
#include "lock/client/client.h"

#include <optional>
#include <string>
#include <utility>

#include "lock/client/client_parts.h"

namespace redlock::client {

Client::Client(Host& host, ClientConfig config) : impl_(std::make_unique<Impl>(host, std::move(config))) {
  REDLOCK_ASSERT(impl_->requests.nodes() >= 1 && impl_->requests.nodes() <= core::kMaxNodes);
}

Client::~Client() = default;

// ---- calls -----------------------------------------------------------------------------------------------

expected<CallId, Error> Client::acquire(LockName name, const AcquireOptions& options, AcquireCallback done,
                                        LeaseEvents events, core::Sharing sharing, bool patient) {
  REDLOCK_ASSERT(impl_->allows(options.ttl));
  if (auto fault = impl_->refusal(options, sharing)) return unexpected<Error>(std::move(*fault));
  return impl_->begin({&name, 1}, options, done, events, [&] {
    return impl_->sessions.acquire(name, options, sharing, patient, std::move(done), std::move(events));
  });
}

expected<CallId, Error> Client::acquire_all(std::vector<LockName> names, const AcquireOptions& options,
                                            MultiCallback done, LeaseEvents events) {
  REDLOCK_ASSERT(impl_->allows(options.ttl) && !names.empty());
  if (auto fault = impl_->refusal(options, core::Sharing::exclusive))
    return unexpected<Error>(std::move(*fault));
  return impl_->begin(names, options, done, events, [&] {
    return impl_->multi.acquire(std::move(names), options, std::move(done), std::move(events));
  });
}

expected<CallId, Error> Client::adopt(LockName name, Token token, core::Fencing fencing,
                                      const AcquireOptions& options, AcquireCallback done,
                                      LeaseEvents events) {
  REDLOCK_ASSERT(impl_->allows(options.ttl));
  if (impl_->config.session_locks)
    return unexpected<Error>(
        Error{ErrorCode::invalid,
              "with lock=session, a lock cannot be transferred to another process; use lock=table",
              {},
              {}});
  return impl_->begin({&name, 1}, options, done, events, [&] {
    return impl_->sessions.adopt(name, token, fencing, options, std::move(done), std::move(events));
  });
}

void Client::cancel(CallId call) {
  if (MultiCalls::is_multi(call)) return impl_->multi.cancel(call);
  impl_->sessions.cancel(call);
}

expected<void, Error> Client::extend(CallId lease, std::optional<core::Millis> ttl, ExtendCallback done) {
  REDLOCK_ASSERT(!ttl || impl_->allows(*ttl));
  if (impl_->observed) done = impl_->observed->extending(lease, std::move(done));
  if (MultiCalls::is_multi(lease)) return impl_->multi.extend(lease, ttl, std::move(done));
  return impl_->sessions.extend(lease, ttl, std::move(done));
}

void Client::release(CallId lease, ReleaseCallback done, bool at_once) {
  if (impl_->observed) done = impl_->observed->releasing(lease, std::move(done));
  if (MultiCalls::is_multi(lease)) return impl_->multi.release(lease, std::move(done), at_once);
  const SessionSlot* held = impl_->sessions.held(lease);
  const core::Millis min_hold = held == nullptr ? core::Millis{0} : held->session.setup().min_hold;
  if (min_hold > core::Millis{0}) impl_->stay_in_use(min_hold);
  impl_->sessions.release(lease, std::move(done), at_once);
}

void Client::detach(CallId lease) {
  if (impl_->observed) impl_->observed->detached(lease);
  if (!MultiCalls::is_multi(lease)) return impl_->detach(lease);
  for (const CallId one : impl_->multi.split(lease)) impl_->detach(one);
}

void Client::Impl::detach(CallId lease) {
  sessions.leave_keys(lease);
  scheduler.begin_later([this, lease] {
    const SessionSlot* held = sessions.held(lease);
    if (held == nullptr) return stay_in_use(config.max_ttl);  // the lease ended, but its keys may remain
    const core::Session& session = held->session;
    stay_in_use(session.setup().ttl);
    // After a hand-over, the keys live for only a few seconds until the watchdog extends them. The watchdog
    // stops when the lease is detached, so extend the keys to a full ttl now.
    if (session.setup().watchdog) extensions.start(held->key, session.token(), session.setup().ttl, nullptr);
    sessions.forget(lease);
  });
}

void Client::extend_by_token(LockName name, Token token, core::Millis ttl, TokenExtendCallback done) {
  REDLOCK_ASSERT(impl_->allows(ttl));
  impl_->scheduler.begin_later(
      [this, key = impl_->config.prefix + name.str(), token, ttl, done = std::move(done)]() mutable {
        impl_->stay_in_use(ttl);
        impl_->notes.prolong(token, ttl);
        impl_->extensions.start(key, token, ttl, std::move(done));
      });
}

void Client::release_by_token(LockName name, Token token, ReleaseCallback done) {
  impl_->scheduler.begin_later(
      [this, key = impl_->config.prefix + name.str(), token, done = std::move(done)]() mutable {
        impl_->notes.remove(token);
        impl_->releases.start(key, token, std::move(done));
      });
}

void Client::close() {
  if (impl_->observed) impl_->observed->close();
  impl_->sessions.close();
  impl_->multi.close();
  impl_->guard.close();
  // A closed client no longer verifies the nodes. So deliver the votes that wait for a verification now, as not
  // counted.
  impl_->scheduler.begin_later([this] { deliver_early_votes(false); });
}

bool Client::quiet() const {
  const Impl& impl = *impl_;
  return impl.multi.empty() && impl.sessions.empty() && impl.releases.empty() && impl.extensions.empty() &&
         impl.scheduler.idle();
}

std::uint64_t Client::confirmed_removals() const {
  return impl_->releases.confirmed();
}

void Client::set_guard_hooks(GuardHooks hooks) {
  impl_->guard.set_hooks(std::move(hooks));
}

// ---- loop iterations and timers --------------------------------------------------------------------------

void Client::on_iteration_end() {
  impl_->scheduler.begin_calls();
  // begin_heads() starts each call that has become the first of this client for its lock. It must come after
  // begin_calls(), which may release locks. So a node gets a release and the next call's request in one
  // write.
  impl_->sessions.admission().begin_heads();
  impl_->guard.end_rest();
  impl_->scheduler.finish_event();
}

void Client::on_wake() {
  Impl& impl = *impl_;
  impl.scheduler.fire_timers([&](TimerKey key, core::Instant now) {
    switch (key.machine) {
      case Machine::session:
        impl.sessions.on_timer(key.slot);
        break;
      case Machine::release:
        impl.releases.on_timer(key.slot);
        break;
      case Machine::extension:
        impl.extensions.on_timer(key.slot);
        break;
      case Machine::multi:
        impl.multi.on_timer(key.slot);
        break;
      case Machine::guest:
        impl.guest->on_timer(key.slot);
        break;
      case Machine::guard:
        deliver_early_votes(false);
        impl.guard.on_timer(now, !quiet() || !core::passed(impl.in_use_until, now));
        impl.run_guard_commands();
        break;
    }
  });
  impl.scheduler.finish_event();
}

// ---- replies and hand-over messages ----------------------------------------------------------------------

std::optional<core::Reply> Client::withheld(core::Node node, const core::Request& request) const {
  auto reply = impl_->guard.withheld(node);
  return reply && core::is_vote(request) && !core::is_cleanup(request) ? reply : std::nullopt;
}

void Client::on_reply(core::Node node, RequestTag tag, core::Reply reply, std::string_view text) {
  Impl& impl = *impl_;
  if (tag.machine == Machine::release) {  // the reply to a removal is no vote, so the guard does not check it
    impl.releases.on_reply(node, tag, reply, text);
    return impl.scheduler.finish_event();
  }
  if (tag.machine == Machine::guest) return on_guest_reply(node, tag, reply, text);
  const bool is_extension = tag.machine == Machine::session && impl.sessions.holds(tag);
  const core::Reply checked = impl.guard.check_vote(node, reply, is_extension);
  // Hold the vote back until a majority of the nodes is verified and has reported the list of voting nodes. That
  // costs no time, since the client cannot win a lock earlier anyway. The vote was checked above, before it waits,
  // because a later check would not show whether the node had forgotten locks when it voted.
  if (impl.guard.must_wait(checked)) return impl.early_votes.push_back({node, tag, checked, {}});
  std::string why;
  if (!checked.counted && text.empty()) text = why = impl.guard.why_uncounted(node, checked.cause);
  if (tag.machine == Machine::session) {
    if (const std::string* key = impl.sessions.key_of(tag)) impl.guard.trim(node, *key, checked);
    impl.sessions.on_reply(node, tag, checked, text);
  } else if (tag.machine == Machine::multi) {
    impl.multi.on_reply(node, tag, checked);
  } else {
    impl.extensions.on_reply(node, tag, checked, text);
  }
  impl.scheduler.finish_event();
}

void Client::on_hand_over(core::Node node, std::string_view key, const core::HandOverMessage& hand_over,
                          const core::Reading* reading) {
  Impl& impl = *impl_;
  const auto call = impl.sessions.awaiting(key, hand_over.token);
  if (!call) return;
  const auto t0 = impl.sessions.t0_of(*call, hand_over.heartbeat);
  impl.sessions.on_hand_over(*call, node, hand_over,
                             impl.guard.check_hand_over(node, hand_over, reading, t0));
  // The guard's commands end all leases if this machine's clock stood still, as in a paused virtual machine.
  // Run them only now, so that they also end a lease that this message has just won.
  if (impl.guard.has_commands()) impl.run_guard_commands();
  impl.scheduler.finish_event();
}

void Client::on_subscribed(core::Node node, bool listening) {
  impl_->subscriptions.set(node, listening);
  impl_->sessions.on_subscription(node, listening);
  impl_->scheduler.finish_event();
}

void Client::on_lost(core::Node node, std::string_view key, Token token, std::string_view why) {
  impl_->sessions.on_lost(node, key, token, why);
  impl_->scheduler.finish_event();
}

// ---- nodes -----------------------------------------------------------------------------------------------

void Client::on_identified(core::Node node, core::ServerId server) {
  impl_->guard.on_identified(node, server);
}

void Client::on_node_up(core::Node node) {
  impl_->notes.on_node_up(node);
  if (impl_->nodes) impl_->nodes->on_up(node);
  impl_->releases.on_node_up(node);
  impl_->scheduler.finish_event();
}

void Client::on_node_down(core::Node node) {
  impl_->notes.on_node_down(node);
  if (impl_->nodes) impl_->nodes->on_down(node);
  impl_->guard.on_node_down(node);
}

void Client::on_verified(core::Node node, const core::Verification* found) {
  impl_->guard.on_verified(node, found);
  if (impl_->nodes) {
    const bool votes = found != nullptr && impl_->guard.votes(node, found->reading);
    impl_->nodes->on_verified(
        node, votes,
        found ? std::optional(core::elapsed(found->reading.sent, found->reading.received)) : std::nullopt);
  }
  impl_->run_guard_commands();
  impl_->scheduler.finish_event();
  // Deliver the votes that on_reply() held back. If this verification failed, the next one may be a second away, so
  // deliver them now as not counted.
  const bool decided = !impl_->guard.undecided();
  if (decided || found == nullptr) deliver_early_votes(decided);
}

void Client::deliver_early_votes(bool counted) {
  for (auto& [node, tag, reply, text] : std::exchange(impl_->early_votes, {})) {
    reply.counted = reply.counted && counted;
    if (!counted) reply.cause = Cause::unverified;
    on_reply(node, tag, reply, text);
  }
}

void Client::on_voters(core::Node node, const std::string* stored) {
  impl_->guard.on_voters(node, stored);
}

void Client::on_clock_read(core::Node node, const core::Reading* reading) {
  impl_->guard.on_clock_read(node, reading);
  impl_->run_guard_commands();
  impl_->scheduler.finish_event();
}

void Client::on_repaired(core::Node node, core::RepairResult result) {
  impl_->guard.on_repaired(node, result);
  impl_->run_guard_commands();
  impl_->scheduler.finish_event();
  if (!impl_->guard.undecided()) deliver_early_votes(true);
}

// `reading` is what the node reported about itself, together with its votes. The host calls this before it
// delivers the votes. The report may show that this machine's clock stood still while keys expired on the
// nodes. All leases then end at once. They do not wait for the votes, because a node that refuses all
// requests sends none.
void Client::on_check(core::Node node, const core::Reading& reading) {
  Impl& impl = *impl_;
  impl.guard.on_check(node, reading);
  if (reading.failed == Cause::none)
    impl.sessions.on_node_time(node, reading.sent, reading.received, reading.node_time);
  if (!impl.guard.has_commands()) return;
  impl.run_guard_commands();
  impl.scheduler.finish_event();
}

}  // namespace redlock::client
