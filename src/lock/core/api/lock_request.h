// What a caller asks for. Each C++ API turns its arguments into a LockRequest with make_request(), which is
// the only place that checks them. Everything below relies on that.
//
// The functions are inline because redlock::testing needs them too, and the shared library exports nothing of
// the core.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/core/base/failure.h"
#include "lock/core/base/share.h"
#include "lock/core/base/time.h"
#include "redlock/detached.h"
#include "redlock/error.h"
#include "redlock/name.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::detail {

// Which function of an API was called. The default is acquire(): the whole lock, with a new token.
struct LockMode {
  const Detached* adopted = nullptr;
  bool shared = false;
  std::optional<int> permits{};
  bool patient = false;  // see LockRequest
  bool retries = false;  // likewise
};

}  // namespace redlock::detail

namespace redlock::core {

struct LockRequest {
  // A lease that another process has detached.
  struct Adopted {
    Token token;
    std::optional<std::uint64_t> fencing;
  };

  LockName name;  // of the first lock
  AcquireOptions options{};
  Sharing sharing = Sharing::exclusive;
  // The call waits without limit while another client has the lock. options.wait then limits only how long
  // nodes may be missing or too slow.
  bool patient = false;
  std::optional<Adopted> adopted{};
  std::vector<LockName> all{};  // for several locks, their distinct names; one lock needs no allocation
  std::optional<Instant> called_at{};  // if the call has waited for the event loop; deadlines count from then
  bool may_be_reentrant = false;       // its thread has acquired this lock, and has not released it itself
  bool is_excess = false;  // max_pending_calls were pending when it began to wait for the event loop
  bool retries = false;    // the caller would repeat a denied call, so simulated nodes let it wait instead
  // Only for one lock. Unless it is 0, it replaces the first 32 bits of the call's tokens.
  std::uint32_t token_prefix = 0;

  [[nodiscard]] std::span<const LockName> names() const { return all.empty() ? std::span(&name, 1) : all; }
};

// Each name costs every node a command per extension, and the client about 2 KB. A call for so many locks is
// more likely a mistake, such as a list that was never cleared.
inline constexpr std::size_t kMaxNames = 1000;

// Returns each name once, in the order of the list. If a call took the same lock twice, it would wait for
// itself. Error: `invalid`, if there is no name, if there are too many, or if one of them is not valid.
inline expected<std::vector<LockName>, Error> distinct_names(const std::vector<std::string>& names) {
  const auto invalid = [](std::string why) { return failure(ErrorCode::invalid, std::move(why)); };
  if (names.empty()) return invalid("the list of names is empty, so there is nothing to lock");
  std::vector<LockName> distinct;
  std::set<std::string_view> known;
  for (const std::string& name : names) {
    if (!known.insert(name).second) continue;
    auto checked = LockName::make(name);
    if (!checked) return unexpected<Error>(std::move(checked.error()));
    distinct.push_back(std::move(*checked));
  }
  if (distinct.size() > kMaxNames)
    return invalid("one call can acquire at most " + std::to_string(kMaxNames) + " locks, not " +
                   std::to_string(distinct.size()));
  return distinct;
}

// `permits` is the number of permits, if the caller wants one of them. Returns the error `invalid` if it is
// out of range.
inline expected<Sharing, Error> sharing_of(bool shared, std::optional<int> permits) {
  if (shared) return Sharing::readers;
  if (!permits) return Sharing::exclusive;
  if (*permits >= 1 && *permits <= kMaxPermits) return core::permits(*permits);
  return failure(ErrorCode::invalid, "the number of permits is " + std::to_string(*permits) +
                                         ", but it must be between 1 and " + std::to_string(kMaxPermits));
}

// Interprets the values that are not meant literally.
inline void adapt_options(AcquireOptions& options, const ClientOptions& client) {
  if (!options.ttl) {
    // Without the watchdog, the caller may need the whole time, so a shorter max_ttl is an error.
    options.ttl = options.watchdog
                      ? std::min(client.default_ttl.value_or(AcquireOptions::kDefaultTtl), client.max_ttl)
                      : AcquireOptions::kDefaultTtl;
  }
  constexpr std::chrono::years kUnlimited{100};  // also covers nanoseconds::max(), which is 292 years
  if (options.wait >= kUnlimited) options.wait.reset();
  if (options.try_timeout >= kUnlimited) options.try_timeout.reset();
  if (options.max_hold >= kUnlimited) options.max_hold.reset();
}

// Errors: `invalid`, or `cancelled` if options.stop has already fired.
inline expected<LockRequest, Error> make_request(std::string_view name, AcquireOptions&& options,
                                                 const detail::LockMode& mode, const ClientOptions& client) {
  auto lock_name = LockName::make(std::string(name));
  if (!lock_name) return unexpected<Error>(std::move(lock_name.error()));
  std::optional<LockRequest::Adopted> adopted;
  if (mode.adopted != nullptr) {
    adopted = {mode.adopted->token, mode.adopted->fencing_token};
    options.wait.reset();
  }
  adapt_options(options, client);
  const auto refused = [name](Error&& why) { return unexpected<Error>(about(name, std::move(why))); };
  if (auto error = validate(options, client)) return refused(std::move(*error));
  auto sharing = sharing_of(mode.shared, mode.permits);
  if (!sharing) return refused(std::move(sharing.error()));
  if (options.stop.stop_requested())
    return refused(error(ErrorCode::cancelled, "a stop was requested before the call started"));
  return LockRequest{.name = std::move(*lock_name),
                     .options = std::move(options),
                     .sharing = *sharing,
                     .patient = mode.patient,
                     .adopted = adopted,
                     .retries = mode.retries};
}

// The same for a list of names. If only one distinct name remains, the result is an ordinary request for one
// lock.
inline expected<LockRequest, Error> make_request(const std::vector<std::string>& names,
                                                 AcquireOptions&& options, const detail::LockMode& mode,
                                                 const ClientOptions& client) {
  auto distinct = distinct_names(names);
  if (!distinct) return unexpected<Error>(std::move(distinct.error()));
  auto request = make_request(distinct->front().str(), std::move(options), mode, client);
  if (request && distinct->size() > 1) request->all = std::move(*distinct);
  return request;
}

// Checks the argument of extend().
inline std::optional<Error> validate_ttl(std::optional<std::chrono::milliseconds> ttl,
                                         const ClientOptions& client) {
  return ttl ? validate(AcquireOptions{.ttl = *ttl}, client) : std::nullopt;
}

// The Error::detail of a call for several locks: which lock failed and, unless it is empty, `why`.
inline std::string detail_for_lock(const std::string& name, const std::string& why = {}) {
  return "'" + name + "'" + (why.empty() ? "" : ": " + why);
}

}  // namespace redlock::core
