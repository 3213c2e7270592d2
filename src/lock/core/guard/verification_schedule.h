// Decides which checks of a node must be whole verifications, because a short check would not show enough
// (guard_facts.h). Each link to a node has one, in production and in the simulator.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "lock/core/guard/guard.h"

namespace redlock::core {

class VerificationSchedule {
 public:
  void sent(Instant at) { sent_at_ = at; }
  void unanswered() { sent_at_.reset(); }
  void verified(const Verification& found) {
    checked(found.reading);
    settles_ = found.reading.settling;
    if (found.reading.failed != Cause::none) return;
    receipt_ = found.needed_receipt();
    may_migrate_ = found.reading.ownership && found.reading.migrations.connected;
  }
  void checked(const Reading& reading) { redirects_ = reading.failed == Cause::no_owner; }

  // Whether all votes that are requested now need a verification. Only that reads the receipt of a node that
  // may evict keys (S13), and tells whether keys have left a migrating slot (C4, C8).
  [[nodiscard]] bool is_due(Instant now) const {
    return receipt_ || may_migrate_ || redirects_ || !sent_at_ ||
           elapsed(*sent_at_, now) > Guard::kVerifyAgain;
  }
  // A settling node renews a vote only with a node list that is read behind it (S12). Only a holder, which
  // knows its share, has a vote to renew.
  [[nodiscard]] bool needs_verification(const Request& request) const {
    const auto* extend = settles_ ? std::get_if<ExtendRequest>(&request) : nullptr;
    return extend != nullptr && extend->share != Share::any;
  }
  // No verification can follow a hand-over, so its check fails unless the message has the receipt (S13).
  void require_receipt(Reading& reading, const std::vector<std::uint32_t>& receipted_spaces) const {
    if (receipt_ && std::ranges::count(receipted_spaces, receipt_->space) == 0)
      reading.failed = Cause::unverified;
  }

 private:
  std::optional<Instant> sent_at_;
  std::optional<Receipt> receipt_;
  bool settles_ = false;
  bool may_migrate_ = false;
  bool redirects_ = false;
};

}  // namespace redlock::core
