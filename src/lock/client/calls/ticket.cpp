#include "lock/client/calls/ticket.h"

#include <chrono>

#include "lock/core/base/ttl.h"

namespace redlock::client {

Ticket::Ticket(core::LockRequest&& request)
    : called_at(request.called_at),
      is_excess(request.is_excess),
      stop_(std::move(request.options.stop)),
      ttl_(core::ttl_of(request.options)),
      wait_(request.options.wait),
      hash_(HashedName(request.name.str()).hash),
      sharing_(request.sharing),
      watchdog_(request.options.watchdog),
      want_time_left_(request.options.want_time_left),
      fencing_(request.options.fencing) {
  const std::string& name = request.name.str();
  const AcquireOptions& options = request.options;
  if (name.size() <= name_.size())
    name_size_ = static_cast<std::uint8_t>(name.copy(name_.data(), name.size()));
  const bool has_texts = !options.note.empty() || !options.value.empty() || !options.request_id.empty();
  const bool has_limits = options.min_validity.count() != 0 || options.min_hold.count() != 0 ||
                          options.try_timeout || options.max_hold;
  const bool is_special =
      !request.all.empty() || request.adopted || request.token_prefix != 0 || request.patient;
  if (name_size_ > 0 && !has_texts && !has_limits && !is_special) return;
  details_ = std::make_unique<Details>(Details{
      name_size_ > 0 ? "" : name, std::move(request.all), request.adopted, std::string(options.note),
      std::string(options.value), std::string(options.request_id), options.min_validity, options.min_hold,
      options.try_timeout, options.max_hold, request.token_prefix, request.patient});
}

core::Deadline Ticket::fix_deadline() {
  if (wait_ != core::Millis{0}) return wait_ ? core::Deadline(*called_at, *wait_) : core::Deadline();
  if (!details_) details_ = std::make_unique<Details>();
  details_->try_timeout = std::chrono::ceil<core::Millis>(core::try_timeout(request().options));
  return {*called_at, *details_->try_timeout};
}

// A throttled call has no holder in this client, so `may_be_reentrant` would have no effect.
core::LockRequest Ticket::request() const {
  const Details usual;
  const Details& details = details_ ? *details_ : usual;
  return {.name = *LockName::make(std::string(lock_name().text)),
          .options = {.ttl = ttl_,
                      .wait = wait_,
                      .min_validity = details.min_validity,
                      .max_hold = details.max_hold,
                      .watchdog = watchdog_,
                      .want_time_left = want_time_left_,
                      .fencing = fencing_,
                      .min_hold = details.min_hold,
                      .note = details.note,
                      .value = details.value,
                      .request_id = details.request_id,
                      .try_timeout = details.try_timeout},
          .sharing = sharing_,
          .patient = details.patient,
          .adopted = details.adopted,
          .all = details.all,
          .called_at = called_at,
          .is_excess = is_excess,
          .token_prefix = details.token_prefix};
}

}  // namespace redlock::client
