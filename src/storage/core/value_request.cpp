// The fields are packed without padding, so that equal requests have equal payloads.
#include "storage/core/value_request.h"

#include <cstring>
#include <variant>

namespace redlock::core {
namespace {

// Calls `copy` with each field but the token, and its place in the payload. The binding stops compiling if a
// field is added.
void each_payload_field(auto& request, auto copy) {
  auto& [token, step, hand_over, shortens, sets_key, unconfirmed, tombstone, version, ttl, rest, sets_until,
         proposal, max_ttl, texts] = request;
  const auto copy_all = [&copy](auto&... fields) {
    // NOLINTBEGIN(bugprone-sizeof-expression): of `texts`, the pointer is meant
    static_assert((sizeof fields + ...) <= sizeof GuestRequest::payload);
    std::size_t offset = 0;
    ((copy(&fields, offset, sizeof fields), offset += sizeof fields), ...);
    // NOLINTEND(bugprone-sizeof-expression)
  };
  copy_all(step, hand_over, shortens, sets_key, unconfirmed, tombstone, version, ttl, rest, sets_until,
           proposal, max_ttl, texts);
}

}  // namespace

ValueRequest::operator GuestRequest() const {
  GuestRequest guest{.token = token, .is_vote = true, .is_cleanup = step == Step::release};
  each_payload_field(*this, [&guest](const void* field, std::size_t offset, std::size_t size) {
    std::memcpy(&guest.payload[offset], field, size);
  });
  return guest;
}

ValueRequest unpack_value(const GuestRequest& guest) {
  ValueRequest value{.token = guest.token};
  each_payload_field(value, [&guest](void* field, std::size_t offset, std::size_t size) {
    std::memcpy(field, &guest.payload[offset], size);
  });
  return value;
}

std::optional<ValueRequest> value_request(const Request& request) {
  const auto* guest = std::get_if<GuestRequest>(&request);
  return guest != nullptr ? std::optional(unpack_value(*guest)) : std::nullopt;
}

}  // namespace redlock::core
