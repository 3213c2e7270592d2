// Events of locks and nodes, as a client reports them.
#pragma once

#include <chrono>
#include <string>
#include <utility>

#include "redlock/observer.h"

namespace redlock::prometheus {

using namespace std::chrono_literals;

inline LockEvent lock_event(LockEventKind kind, std::string name, std::size_t held = 0,
                            std::size_t waiting = 0) {
  LockEvent event;
  event.kind = kind;
  event.name = std::move(name);
  event.locks_held = held;
  event.calls_waiting = waiting;
  return event;
}

inline LockEvent acquired(std::string name, std::chrono::microseconds waited, std::size_t held = 1) {
  LockEvent event = lock_event(LockEventKind::acquired, std::move(name), held);
  event.waited = waited;
  event.valid_for = 9898ms;
  return event;
}

inline LockEvent refused(std::string name, ErrorCode error) {
  LockEvent event = lock_event(LockEventKind::refused, std::move(name));
  event.error = error;
  return event;
}

// `kind` says how the lock ended: released, detached or lost.
inline LockEvent ended(LockEventKind kind, std::string name, std::chrono::microseconds held,
                       std::chrono::microseconds valid_for) {
  LockEvent event = lock_event(kind, std::move(name));
  event.held = held;
  event.valid_for = valid_for;
  return event;
}

inline LockEvent extension(LockEventKind kind, std::chrono::microseconds took) {
  LockEvent event = lock_event(kind, "a", 1);
  event.took = took;
  return event;
}

inline NodeEvent node_event(std::string node, bool votes, int voting, int quorum = 2,
                            std::uint64_t connects = 1) {
  NodeEvent event;
  event.node = std::move(node);
  event.connected = votes;
  event.votes = votes;
  event.connects = connects;
  if (votes) event.round_trip = 1500us;
  event.voting = voting;
  event.quorum = quorum;
  return event;
}

}  // namespace redlock::prometheus
