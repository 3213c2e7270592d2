#include "lock/client/context/context.h"

#include <variant>

#include "lock/core/vote/fencing.h"
#include "lock/core/vote/validity.h"

namespace redlock::client {

core::NodeSet spared_nodes(const Context& context, const core::Request& request) {
  if (!context.states.may_be_settling()) return {};
  const bool is_attempt = std::holds_alternative<core::AcquireRequest>(request) ||
                          std::holds_alternative<core::JoinRequest>(request);
  return is_attempt ? context.states.settling(context.host.now()) : core::NodeSet{};
}

void send(const Context& context, const core::Action& action, const std::string& key, RequestTag tag,
          core::Waiter waiter) {
  const core::Millis max_ttl = context.config.max_ttl;
  const bool guarded = context.config.guard.on;
  tag.round = action.round;
  core::Request request = action.request;
  // The client waits for a reply at most a quarter of the request's ttl. A KeepRequest keeps the key after an
  // early release, until min_hold is over. That may be only a few ms, too short to wait for a reply. So the
  // limit is then a quarter of max_ttl.
  const bool keeps = std::holds_alternative<core::KeepRequest>(request);
  const core::Micros timeout_cap = core::longest_node_timeout(keeps ? max_ttl : action.ttl);
  auto* enter = std::get_if<core::EnterRequest>(&request);
  if (enter != nullptr) {
    enter->waiter = waiter;
    enter->with_check = guarded;
  } else if (auto* extend = std::get_if<core::ExtendRequest>(&request); extend != nullptr && guarded) {
    extend->max_ttl = max_ttl;
    // Only the holder may cut its key. A client that merely knows the token may have too short a max_ttl.
    extend->trims_ttl = extend->heal && tag.machine != Machine::extension;
    if (extend->ttl > max_ttl) extend->trims_ttl = false;  // an adoption lock
  } else if (auto* remove = std::get_if<core::RemoveRequest>(&request);
             remove != nullptr && remove->hand_over != core::HandOver::not_queued) {
    // The node may hand the lock to a waiting client that wants a fencing token. Propose the same token to
    // all nodes, so that their counters agree.
    remove->waiter = waiter;
    remove->proposal = core::proposal(context.host.wall());
    remove->max_ttl = max_ttl;
  }
  // The token has no key to extend. But the guard's check follows, and shows whether the node still settles.
  const core::NodeSet spared = action.nodes & spared_nodes(context, request);
  spared.each([&](core::Node node) {
    const core::ExtendRequest dry_run{
        .token = core::token_of(request), .ttl = action.ttl, .share = core::Share::any};
    context.host.link(node).send(tag, dry_run, key, timeout_cap);
  });
  (action.nodes - spared).each([&](core::Node node) {
    if (enter != nullptr) enter->polls = !context.subscriptions.nodes().has(node);
    context.host.link(node).send(tag, request, key, timeout_cap);
  });
}

}  // namespace redlock::client
