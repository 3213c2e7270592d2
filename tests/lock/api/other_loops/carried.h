// Checks a client whose uv_loop_t runs on another event loop: it gets a lease, its watchdog extends it, it
// releases the lease, and then the loop has no handles left.
#pragma once

#include <uv.h>

#include <chrono>
#include <optional>
#include <utility>

#include "redlock/async_client.h"
#include "tests/support/five_masters.h"

namespace redlock::test {

class Carried {
 public:
  explicit Carried(const ClientOptions& options) {
    uv_loop_init(&loop_);
    client_.emplace(AsyncClient::create(&loop_, options).value());
    const auto asked = client_->acquire("a", {.ttl = 9s, .wait = 30s}, [this](auto lease) {
      granted_ = lease.has_value();
      if (lease) lease_ = std::move(*lease);
      uv_timer_init(&loop_, &timer_);
      timer_.data = this;
      left_ = lease_.valid_for();
      uv_timer_start(&timer_, &Carried::look, 20, 20);
    });
    EXPECT_TRUE(asked);
  }
  ~Carried() { EXPECT_EQ(uv_loop_close(&loop_), 0); }
  Carried(const Carried&) = delete;
  Carried& operator=(const Carried&) = delete;

  uv_loop_t* loop() { return &loop_; }
  void expect_all_went_well() const {
    EXPECT_TRUE(granted_);
    EXPECT_TRUE(extended_);
    EXPECT_EQ(released_, Released::released);
  }

 private:
  // Runs every 20 ms until the validity has grown, which shows an extension, or has ended. Then releases the
  // lease and closes all handles, so that the loop ends.
  static void look(uv_timer_t* timer) {
    auto& self = *static_cast<Carried*>(timer->data);
    const auto before = std::exchange(self.left_, self.lease_.valid_for());
    self.extended_ = self.left_ > before;
    if (!self.extended_ && self.left_ > 0ms) return;
    const auto asked = self.lease_.release([&self](Released result) {
      self.released_ = result;
      self.client_.reset();
    });
    if (!asked) self.client_.reset();
    uv_close(reinterpret_cast<uv_handle_t*>(timer), nullptr);
  }

  uv_loop_t loop_{};
  uv_timer_t timer_{};
  std::optional<AsyncClient> client_;
  AsyncLease lease_;
  bool granted_ = false;
  bool extended_ = false;
  std::chrono::milliseconds left_{0};
  std::optional<Released> released_;
};

}  // namespace redlock::test
