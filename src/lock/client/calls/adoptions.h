// Adopts detached leases, so that each has only one adopter at a time (rule S15 in
// docs/internals/protocol.md).
//
// The nodes cannot tell adopters apart, because all use the lease's token. So an adopter first acquires the
// *adoption lock*: an ordinary lock that is named after that token, and has a token of its own. The adopted
// lease is valid only while both are. Only detaching the lease, or a failed adoption, frees the adoption
// lock. After a release or a loss it must expire instead, since requests that would remove the next adopter's
// keys may still be on their way.
#pragma once

#include <cstdint>
#include <optional>

#include "lock/client/by_token/token_extensions.h"
#include "lock/client/calls/admission.h"
#include "lock/client/calls/sessions.h"
#include "lock/client/context/context.h"
#include "lock/client/loop/slots.h"

namespace redlock::client {

class Adoptions {
 public:
  Adoptions(Context& context, Sessions& sessions, Admission& admission, TokenExtensions& extensions)
      : context_(context), sessions_(sessions), admission_(admission), extensions_(extensions) {}

  // ---- calls; client.h describes them. This bit is set in their slots, so their ids never equal those of
  // other calls.
  static constexpr std::uint32_t kAdoption = std::uint32_t{1} << 29U;
  expected<CallId, Error> adopt(const core::LockRequest& request, AcquireCallback done, LeaseEvents events);
  [[nodiscard]] bool has(CallId id) { return find(id) != nullptr; }
  // These four require has(id). The last three also require that the lease was granted.
  void cancel(CallId id);
  expected<void, Error> extend(CallId id, std::optional<core::Millis> ttl, ExtendCallback done);
  // Both end the adoption, and return the lease's own session, which the caller must then release or detach.
  [[nodiscard]] CallId end(CallId id);
  [[nodiscard]] CallId detach(CallId id, ReleaseCallback done);
  // Sessions and Admission must be closed as well.
  void close();

 private:
  struct Adoption {
    std::optional<core::LockRequest> request;
    AcquireCallback done;  // empty once the lease is granted
    LeaseEvents events;
    core::Instant began;
    bool has_waited = false;  // for the adoption lock
    // The adoption lock and the lease. Each id is that of a call at first, and then that of a session.
    CallId lock;
    CallId lease;
    Granted grant;
    int rounds = 0;  // how many of the two sessions still await a result, before the grant or in extend()
    ExtendCallback extended;
    std::optional<Error> error;  // of extend()
  };

  [[nodiscard]] Adoption* find(CallId id);
  [[nodiscard]] LeaseEvents events_for(CallId id);
  expected<void, Error> ask_for_lock(CallId id, core::Millis wait);
  void on_lock(CallId id, expected<Granted, Error> result);
  void on_lock_refused(CallId id, Error why);
  void on_lease(CallId id, expected<Granted, Error> result);
  void conclude(CallId id);
  void fail(CallId id, Error why);

  [[nodiscard]] bool update_end(Adoption& adoption);
  void on_new_end(CallId id);
  void on_extended(CallId id, expected<core::Instant, Error> result);
  void on_lost(CallId id, Error why);
  void allow_removal(CallId session, std::optional<core::Instant> until);

  Context& context_;
  Scheduler& scheduler_ = context_.scheduler;
  Sessions& sessions_;
  Admission& admission_;
  TokenExtensions& extensions_;
  Slots<Adoption> adoptions_;
};

}  // namespace redlock::client
