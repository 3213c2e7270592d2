// A call for locks as one small record. Under overload, many calls only time out, and that takes the loop's
// time from the others. So a call gets its local queue, its timer and the state of its lease only when it
// starts. Each API derives a class that holds the caller's callback.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "lock/client/flow/backlog.h"
#include "lock/client/interface/types.h"
#include "lock/client/loop/name_index.h"

namespace redlock::client {

// What a call gets when the client accepts it.
struct Receipt {
  std::uint64_t order = 0;  // as in CallSpec
  CallId record;            // of the observer
};

class Ticket {
 public:
  static constexpr std::uint32_t kBit = std::uint32_t{1} << 28U;  // is set in the slots of tickets

  explicit Ticket(core::LockRequest&& request);
  virtual ~Ticket() = default;

  // Called at most once, when the call starts. It must not use the client.
  [[nodiscard]] virtual LeaseEvents start(const core::LockRequest& request) = 0;
  // Called like an AcquireCallback. `self` owns this ticket.
  virtual void answer(std::unique_ptr<Ticket> self, expected<Granted, Error>&& result) = 0;

  [[nodiscard]] core::LockRequest request() const;  // without options.stop
  [[nodiscard]] HashedName lock_name() const {
    return {name_size_ > 0 ? std::string_view(name_.data(), name_size_) : details_->long_name, hash_};
  }
  // Whether it waits for one lock, and has only the usual options.
  [[nodiscard]] bool is_simple() const { return !details_ && wait_ != core::Millis{0}; }
  [[nodiscard]] bool is_for_several() const { return details_ && !details_->all.empty(); }
  [[nodiscard]] std::size_t name_count() const { return is_for_several() ? details_->all.size() : 1; }
  [[nodiscard]] bool is_patient() const { return details_ && details_->patient; }
  // How long the call may take, if that is limited.
  [[nodiscard]] std::optional<core::Millis> timeout() const {
    return wait_ != core::Millis{0} ? wait_ : details_ ? details_->try_timeout : std::nullopt;
  }
  // For a call that is throttled. A try keeps this deadline when it starts.
  [[nodiscard]] core::Deadline fix_deadline();
  [[nodiscard]] bool is_stopped() const { return stop_.stop_requested(); }
  template <class Fn>
  void on_stop(Fn&& cancel) {
    if (stop_.stop_possible()) on_stop_ = std::make_unique<StopCallback>(stop_, std::forward<Fn>(cancel));
  }
  void ignore_stop() { on_stop_.reset(); }

  // ---- as in core::LockRequest
  std::optional<core::Instant> called_at;
  bool is_excess;
  // ---- only for the client
  Backlog::Item item{Backlog::Item::Kind::ticket};
  Receipt receipt;
  CallId call;  // once it has started

 private:
  using StopCallback = std::stop_callback<std::function<void()>>;

  struct Details {
    std::string long_name;
    std::vector<LockName> all;
    std::optional<core::LockRequest::Adopted> adopted;
    std::string note, value, request_id;
    core::Millis min_validity{0}, min_hold{0};
    std::optional<core::Millis> try_timeout, max_hold;
    std::uint32_t token_prefix = 0;
    bool patient = false;
  };

  // The caller's thread writes a ticket, and the loop reads it, so each cache line counts.
  std::unique_ptr<Details> details_;  // null for most calls
  std::stop_token stop_;
  std::unique_ptr<StopCallback> on_stop_;
  core::Millis ttl_;
  std::optional<core::Millis> wait_;
  std::uint32_t hash_;
  core::Sharing sharing_;
  bool watchdog_, want_time_left_, fencing_;
  std::uint8_t name_size_ = 0;  // 0 if it does not fit
  std::array<char, 54> name_;
};

}  // namespace redlock::client
