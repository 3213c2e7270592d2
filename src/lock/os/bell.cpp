#include "lock/os/bell.h"

#include <mutex>
#include <utility>

namespace redlock::os {
namespace {

class AsyncBell final : public Bell {
 public:
  void open(std::shared_ptr<AsyncBell> itself, uv_loop_t* loop, std::function<void()> rung) {
    itself_ = std::move(itself);
    rung_ = std::move(rung);
    handle_.data = this;
    uv_async_init(loop, &handle_, [](uv_async_t* handle) noexcept {
      auto& self = *static_cast<AsyncBell*>(handle->data);
      { const std::lock_guard lock(self.mutex_); }
      self.rung_();
    });
  }

  void ring() override {
    const std::lock_guard lock(mutex_);
    if (open_) uv_async_send(&handle_);
  }

  void close(std::function<void()> closed) override {
    {
      const std::lock_guard lock(mutex_);
      open_ = false;
    }
    closed_ = std::move(closed);
    uv_close(reinterpret_cast<uv_handle_t*>(&handle_), [](uv_handle_t* handle) noexcept {
      const auto self = std::move(static_cast<AsyncBell*>(handle->data)->itself_);
      // These callbacks must be destroyed here, not by a thread that outlives the loop.
      self->rung_ = nullptr;
      std::exchange(self->closed_, nullptr)();
    });
  }

 private:
  uv_async_t handle_{};
  std::shared_ptr<AsyncBell> itself_;  // until the handle is closed
  std::function<void()> rung_;
  std::function<void()> closed_;
  std::mutex mutex_;
  bool open_ = true;
};

}  // namespace

std::shared_ptr<Bell> make_bell(uv_loop_t* loop, std::function<void()> rung) {
  auto bell = std::make_shared<AsyncBell>();
  bell->open(bell, loop, std::move(rung));
  return bell;
}

}  // namespace redlock::os
