// The execution of one request on a lock's record. lock_record.h has the function that others call.
//
// Expired data are removed only when a request reads them, as on a Redis server.
#pragma once

#include <chrono>
#include <optional>

#include "databases/record/lock_record.h"

namespace redlock::record {

class Execution {
 public:
  Execution(LockRecord& record, core::Micros clock, const Publish& publish, Scripts scripts)
      : record_(record),
        clock_(clock),
        now_(std::chrono::floor<core::Millis>(clock)),
        publish_(publish),
        scripts_(scripts) {}

  // A request works on the whole wait queue. So gather_queue() moves WaitQueue::later into WaitQueue::entries
  // before the request, and part_queue() moves the surplus back afterwards.
  void gather_queue();
  void part_queue();
  // Removes the token's queue entry, and changes nothing else. It calls gather_queue() and part_queue()
  // itself.
  void leave_queue(Token token);

  core::Reply answer(const core::AcquireRequest& request);
  core::Reply answer(const core::CountRequest& request);
  core::Reply answer(const core::ExtendRequest& request);
  core::Reply answer(const core::RaiseRequest& request);
  core::Reply answer(const core::EnterRequest& request);
  core::Reply answer(const core::RemoveRequest& request);
  core::Reply answer(const core::KeepRequest& request);
  core::Reply answer(const core::JoinRequest& request);
  core::Reply answer(const core::LookRequest& request);
  // Always fails: a ValueRequest needs more than the lock's record, so execute() in values.h handles it.
  static core::Reply answer(const core::GuestRequest& /*request*/) {
    return {core::ReplyKind::failed, Cause::other};
  }

 private:
  Entry* find_key();
  WaitQueue* find_queue();

  // ---- the fencing counter
  // A fencing token that a client proposes, and the max_ttl that limits it.
  struct Proposal {
    core::Fencing value = core::kNoFencing;
    core::Millis max_ttl{0};
  };
  // Returns the counter, and keeps it for another day.
  core::Fencing& counter();
  core::Reply count(Proposal proposal, core::Fencing step = 1);
  core::Fencing raise(Proposal wanted);

  // ---- queue.cpp
  struct Giver {  // the client whose request runs the hand-over
    core::Waiter waiter = core::kNobody;
    bool enters = false;  // the client enters the queue, so it may get the lock itself, without a message
    Proposal proposal;
  };
  core::Reply renew(const core::EnterRequest& request, Entry& key, bool has_exchanged);
  core::Reply position(const core::EnterRequest& request, const WaitQueue& queue, core::Arrival arrival);
  void limit(WaitQueue& queue) const;
  static void remove_entry(WaitQueue& queue, Token token);
  // Hands the lock to the first clients in the queue. If the client whose request runs the hand-over gets the
  // lock itself, returns the reply to it.
  std::optional<core::Reply> hand_over(const Giver& giver, WaitQueue& queue);
  std::optional<core::Reply> hand_to(const Giver& giver, core::Waiter waiter, const QueueEntry& queued,
                                     core::Share share);
  void drop_if_empty();

  // ---- shares.cpp
  // The holders of a shared lock whose shares have not expired.
  Holders find_holders();
  // The time until a share of the kind `sharing` could become free.
  [[nodiscard]] core::Millis time_left(const Entry& key, core::Sharing sharing, core::Millis max_ttl) const;
  static bool has_share(const Holders& holders, Token token);
  // Returns the share that the client of `token` can get alongside `holders`, if any.
  static std::optional<core::Share> free_share(const Holders& holders, core::Sharing sharing, Token token);
  // Stores these holders in the key. Deletes the key if there are none.
  void store(Holders holders);
  // Gives `wanted` its permit in exchange for any other, or reserves it. Returns whether it has got it.
  static bool take_permit(Holders& holders, Holder wanted);
  // Whether a waiting client has another permit than EnterRequest::permit, or a reservation.
  bool needs_exchange(const core::EnterRequest& request);
  // Calls take_permit() for such a client. Returns a reply if it has only a reservation.
  std::optional<core::Reply> exchange_permit(const core::EnterRequest& request);
  core::Reply extend_share(const core::ExtendRequest& request);
  // Answers a RemoveRequest for a shared lock: removes the token's share, reservation and queue entry, if
  // there are any.
  core::Reply leave(const core::RemoveRequest& request);

  LockRecord& record_;
  core::Micros clock_;  // the node's clock
  core::Millis now_;    // the same in whole milliseconds, which decide what has expired
  const Publish& publish_;
  Scripts scripts_;
};

}  // namespace redlock::record
