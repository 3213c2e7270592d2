#include "lock/net/hosted_client.h"

#include <algorithm>
#include <utility>

#include "lock/net/loop/clocks.h"

namespace redlock::net {
namespace {

constexpr std::uint64_t kCheckEveryMs = 5;
// A client that ends measures how long the nodes have confirmed nothing. One tick of its timer adds at most this much:
// a longer gap means that our loop was busy, not that the nodes were silent.
constexpr core::Micros kMaxPerCheck{2 * 1000 * kCheckEveryMs};
// The limit even if the nodes go on confirming removals.
constexpr core::Micros kMaxDrain{10000000};
// How long a client that ends may go on deleting a database's old rows. Without this time, nobody would delete them if
// all clients are short jobs.
constexpr core::Micros kMaxCleaning{1000000};

}  // namespace

HostedClient::HostedClient(uv_loop_t* loop, Configuration configuration)
    : host_(std::make_unique<UvHost>(loop, std::move(configuration.host))),
      client_(host_->make_client(std::move(configuration.client))),
      limit_(configuration.drain_limit) {
  uv_timer_init(loop, &timer_);
  timer_.data = this;
}

void HostedClient::drain(End end, std::optional<core::Millis> limit) {
  end_ = std::move(end);
  client_->close();
  draining_ = true;
  limit_ = limit.value_or(limit_);
  checked_at_ = transport_clock();
  drain_until_ = checked_at_ + kMaxDrain;
  silence_ = core::Micros{0};
  uv_timer_start(
      &timer_, [](uv_timer_t* timer) noexcept { static_cast<HostedClient*>(timer->data)->check_drained(); },
      0, kCheckEveryMs);
}

// Ends the wait for the nodes when all of them have answered, or when their time is over. quiet() is not
// enough: it is true once a majority has answered the releases. The other nodes may not have got theirs yet,
// so idle() must be true as well.
void HostedClient::check_drained() {
  if (!draining_) return;
  host_->drop_needless();
  const core::Micros now = transport_clock();
  silence_ += std::min(now - std::exchange(checked_at_, now), kMaxPerCheck);
  if (const auto confirmed = client_->confirmed_removals(); std::exchange(confirmed_, confirmed) != confirmed)
    silence_ = core::Micros{0};
  if (!(client_->quiet() && host_->idle()) && silence_ < limit_ && now < drain_until_) return;
  if (host_->is_cleaning() && now < drain_until_ - kMaxDrain + kMaxCleaning) return;
  draining_ = false;
  uv_timer_stop(&timer_);
  if (end_.unanswered) end_.unanswered();
  close();
}

void HostedClient::close() {
  host_->close([this] { closed_one(); });
  uv_close(reinterpret_cast<uv_handle_t*>(&timer_),
           [](uv_handle_t* timer) noexcept { static_cast<HostedClient*>(timer->data)->closed_one(); });
}

// Destroys client and host when both the host and the timer are closed. Until then, the host may still call
// the client.
void HostedClient::closed_one() {
  if (--open_ != 0) return;
  client_.reset();
  host_.reset();
  if (const auto closed = std::exchange(end_.closed, nullptr)) closed();
}

}  // namespace redlock::net
