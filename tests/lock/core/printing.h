// Prints actions, requests and replies, so that a test can list the expected ones.
#pragma once

#include <ostream>
#include <string>

#include "lock/core/messages/action.h"

namespace redlock::core {

inline const char* name_of(ActionKind kind) {
  switch (kind) {
    case ActionKind::send:
      return "send";
    case ActionKind::want_attempt:
      return "want_attempt";
    case ActionKind::granted:
      return "granted";
    case ActionKind::failed:
      return "failed";
    case ActionKind::extended:
      return "extended";
    case ActionKind::extend_failed:
      return "extend_failed";
    case ActionKind::auto_extended:
      return "auto_extended";
    case ActionKind::lost:
      return "lost";
    case ActionKind::clean:
      return "clean";
    case ActionKind::released:
      return "released";
  }
  return "?";
}

// The name of a request that removes a key. `release` and `hand_over` also give the lock to the next client
// in the queue; `withdraw` and `remove` do not. A `clean` action prints the name of the request that it
// causes.
inline const char* name_of(HandOver hand_over) {
  switch (hand_over) {
    case HandOver::ours_or_free:
      return "release";
    case HandOver::ours:
      return "hand_over";
    case HandOver::nobody:
      return "withdraw";
    case HandOver::not_queued:
      return "remove";
  }
  return "?";
}

inline const char* name_of(ReplyKind kind) {
  switch (kind) {
    case ReplyKind::granted:
      return "granted";
    case ReplyKind::held:
      return "held";
    case ReplyKind::missing:
      return "missing";
    case ReplyKind::failed:
      return "failed";
    case ReplyKind::unknown:
      return "unknown";
  }
  return "?";
}

inline std::string name_of(Sharing sharing) {
  return sharing == Sharing::readers ? "readers" : std::to_string(static_cast<std::uint16_t>(sharing));
}

inline std::string name_of(Share share) {
  if (share == Share::any) return "any";
  return share == Share::reader ? "reader" : std::to_string(static_cast<std::uint16_t>(share));
}

inline void print_nodes(std::ostream& out, NodeSet nodes) {
  out << '{';
  const char* comma = "";
  nodes.each([&](Node node) {
    out << comma << index(node);
    comma = ",";
  });
  out << '}';
}

inline std::ostream& operator<<(std::ostream& out, const Request& request) {
  const auto fencing = [&](Fencing value) {
    if (value != kNoFencing) out << " fencing=" << value;
  };
  const auto name = [&](const char* kind) { out << kind << " token=" << token_of(request).low; };
  std::visit(
      Overloaded{[&](const AcquireRequest& r) {
                   name("acquire");
                   out << " ttl=" << r.ttl.count() << "ms";
                   if (r.want_time_left) out << " time_left";
                   fencing(r.proposal);
                 },
                 [&](const JoinRequest& r) {
                   name("join");
                   out << " ttl=" << r.ttl.count() << "ms sharing=" << name_of(r.sharing);
                   fencing(r.proposal);
                 },
                 [&](const CountRequest& r) {
                   name("count");
                   fencing(r.proposal);
                 },
                 [&](const ExtendRequest& r) {
                   name("extend");
                   out << " ttl=" << r.ttl.count() << "ms";
                   if (r.heal) out << " heal";
                   if (r.share != Share::whole) out << " share=" << name_of(r.share);
                   fencing(r.fencing);
                 },
                 [&](const RaiseRequest& r) {
                   name("raise");
                   fencing(r.fencing);
                 },
                 [&](const EnterRequest& r) {
                   name("enter");
                   out << " ttl=" << r.ttl.count()
                       << "ms heartbeat=" << static_cast<std::uint32_t>(r.heartbeat);
                   if (r.arrival != kNoArrival) out << " arrival=" << r.arrival;
                   if (r.sharing != Sharing::exclusive) out << " sharing=" << name_of(r.sharing);
                   if (r.permit != Share::whole) out << " permit=" << name_of(r.permit);
                   fencing(r.proposal);
                 },
                 [&](const RemoveRequest& r) { name(name_of(r.hand_over)); },
                 [&](const KeepRequest& r) {
                   name("keep");
                   out << " ttl=" << r.ttl.count() << "ms";
                 },
                 [&](const LookRequest&) { name("look"); }, [&](const GuestRequest&) { name("value"); }},
      request);
  return out;
}

inline std::ostream& operator<<(std::ostream& out, const Reply& reply) {
  out << name_of(reply.kind);
  if (reply.cause != Cause::none) out << '(' << to_string(reply.cause) << ')';
  if (reply.time_left != kNoTimeLeft) out << " left=" << reply.time_left.count() << "ms";
  if (reply.fencing != kNoFencing) out << " fencing=" << reply.fencing;
  if (reply.skipped != 0) out << " skipped=" << reply.skipped;
  if (reply.share != Share::whole) out << " share=" << name_of(reply.share);
  if (reply.arrival != kNoArrival) out << " arrival=" << reply.arrival << " rank=" << reply.rank;
  if (reply.after) out << " after";
  return out;
}

inline std::ostream& operator<<(std::ostream& out, const Action& action) {
  out << name_of(action.kind);
  switch (action.kind) {
    case ActionKind::send:
      out << ' ';
      print_nodes(out, action.nodes);
      return out << " round=" << static_cast<std::uint32_t>(action.round) << ' ' << action.request;
    case ActionKind::granted:
    case ActionKind::extended:
    case ActionKind::auto_extended:
      return out << " until=" << action.end.boot.count() << "us";
    case ActionKind::failed:
    case ActionKind::extend_failed:
    case ActionKind::lost:
      return out << ' ' << to_string(action.error);
    case ActionKind::clean:
      out << ' ' << name_of(action.hand_over) << " token=" << action.token.low << " touched=";
      print_nodes(out, action.write_set.touched());
      out << " broken=";
      print_nodes(out, action.write_set.broken());
      return out;
    case ActionKind::released:
      return out << ' ' << to_string(action.result);
    case ActionKind::want_attempt:
      break;
  }
  return out;
}

}  // namespace redlock::core
