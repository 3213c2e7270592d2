// Tells the user's observer and log what happens to locks: LockEvent in observer.h. This class wraps the
// callbacks of each call, and keeps a record of the call until its lease is over. So the sessions need not
// know about observers, and a client without observer and log has no cost.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "lock/client/interface/host.h"
#include "lock/client/interface/types.h"
#include "lock/client/loop/slots.h"
#include "lock/core/base/time.h"
#include "redlock/observer.h"

namespace redlock::client {

class ObservedCalls {
 public:
  // `config` must outlive this object.
  ObservedCalls(Host& host, const ClientConfig& config);
  // Reports the releases that still have no result, as Released::unknown.
  ~ObservedCalls();
  ObservedCalls(const ObservedCalls&) = delete;
  ObservedCalls& operator=(const ObservedCalls&) = delete;

  using RecordId = CallId;  // identifies the record of a call

  // Call begin() first, then pass the callbacks of the call through watch(). If the client refuses the call
  // at once, call refused().
  RecordId begin(std::span<const LockName> names, const AcquireOptions& options);
  void refused(RecordId id, const Error& why);
  AcquireCallback watch(RecordId id, AcquireCallback done);
  LeaseEvents watch(RecordId id, LeaseEvents events);

  // Return the callback to use instead of `done` when the caller extends or releases a lease.
  ExtendCallback extending(CallId lease, ExtendCallback done);
  ReleaseCallback releasing(CallId lease, ReleaseCallback done);
  void detached(CallId lease);
  // Reports all leases as lost, since the client ends them.
  void close();

 private:
  enum class State : std::uint8_t { waiting, held, releasing, over };
  struct Record {
    State state = State::waiting;
    std::vector<LockEvent> locks;  // one for each lock; reused for all its events, to save allocations
    AcquireCallback acquired;
    ReleaseCallback release_done;
    LeaseEvents events;
    core::Instant began;
    core::Instant granted;
    core::Instant released;
    core::Instant valid_until;
    CallId lease;

    void recycle() {  // keeps the memory of `locks`
      state = State::waiting;
      if (acquired) acquired = nullptr;
      if (release_done) release_done = nullptr;
      if (events.extended) events.extended = nullptr;
      if (events.lost) events.lost = nullptr;
    }
  };
  using Entry = Slots<Record>::Entry;

  [[nodiscard]] Entry* find(RecordId id) { return records_.find(id.slot, id.generation); }
  [[nodiscard]] Entry* find_held(CallId lease);
  RecordId& record_of(CallId lease);
  void granted(Entry& entry, CallId lease, std::span<const Token> tokens, core::Instant valid_until);
  void lost(RecordId id, Error why);
  void extended(RecordId id, const WatchdogExtension& extension);
  void let_go(Record& record, State state);
  // Reports what happened at `now` to one lock, or to each lock of the call. `fill` completes the event.
  template <class Fn>
  void report(Record& record, LockEventKind kind, core::Instant now, Fn&& fill, LockEvent* one = nullptr);
  void write(const LockEvent& event) const;

  Host& host_;
  const ClientConfig& config_;
  bool logs_;
  Slots<Record> records_;
  // The records of leases, by the slot of their CallId. Leases of one lock, leases of several and adopted
  // leases have their own slots.
  std::array<std::vector<RecordId>, 3> by_lease_;
  std::size_t locks_held_ = 0;
  std::size_t waiting_ = 0;
};

}  // namespace redlock::client
