// At the end of a loop iteration, three things happen in this order:
//
//   1. Answers are delivered.
//   2. The client creates its requests. For each new attempt to get or extend a lock, it first reads T0, the
//      time from which the lease's validity counts.
//   3. The nodes' connections write.
//
// So T0 is always before the first send, and all requests to a node are sent in one system call.
#include "lock/net/uv_host.h"

#include <algorithm>
#include <utility>

#include "lock/core/base/assert.h"
#include "lock/net/redis/redis_node.h"

namespace redlock::net {
namespace {

constexpr std::uint64_t kCheckEveryMs = 5;
// A client that ends measures how long the nodes have confirmed nothing. One tick of its timer adds at most
// this much: a longer gap means that our loop was busy, not that the nodes were silent.
constexpr core::Micros kMaxPerCheck{2 * 1000 * kCheckEveryMs};
// The limit even if the nodes go on confirming removals.
constexpr core::Micros kMaxDrain{10000000};
// How long a client that ends may go on deleting a database's old rows. Without this time, nobody would
// delete them if all clients are short jobs.
constexpr core::Micros kMaxCleaning{1000000};

}  // namespace

UvHost::UvHost(uv_loop_t* loop, Configuration configuration)
    : iteration_end_(loop, lifetime_, [this](bool after_poll) { end_iteration(after_poll); }),
      wake_(loop, lifetime_, [this] { client_->on_wake(); }),
      shared_(std::move(configuration.host)),
      drain_limit_(configuration.drain_limit) {
  shared_.loop = loop;
  shared_.lifetime = &lifetime_;
  shared_.iteration_end = &iteration_end_;
  for (const NodeUrl& url : shared_.nodes) {
    const std::size_t index = nodes_.size();
    const core::Node node = core::node_at(static_cast<int>(index));
    nodes_.push_back(url.is_database() ? component_for(url.transport)(shared_, url, node)
                                       : std::make_unique<RedisNode>(shared_, url, node, survey_for(url)));
    links_.at(index) = nodes_.back().get();
  }
  if (configuration.client.waiting_line) configuration.client.waiter = core::waiter_of(random().token.low);
  client_ = std::make_unique<client::Client>(*this, std::move(configuration.client));
  shared_.client = client_.get();
  uv_timer_init(loop, &drain_timer_);
  drain_timer_.data = this;
  lifetime_.add();
}

UvHost::~UvHost() {
  REDLOCK_ASSERT(is_closed());  // otherwise libuv would use freed handles
}

ClusterSurvey* UvHost::survey_for(const NodeUrl& url) {
  if (url.transport != NodeUrl::Transport::cluster) return nullptr;
  for (const auto& survey : surveys_)
    if (survey->serves(url)) return survey.get();
  return surveys_.emplace_back(std::make_unique<ClusterSurvey>(shared_, url)).get();
}

void UvHost::start(const std::vector<std::string>& warnings) {
  if (shared_.log)
    for (const std::string& line : warnings) shared_.log(LogLevel::warning, line);
  for (auto& node : nodes_) node->start();
}

bool UvHost::connected() const {
  return std::ranges::all_of(nodes_, &NodeLink::is_up);
}

void UvHost::raw(core::Node node, const std::string& resp, int replies, core::Micros timeout,
                 std::function<void(RawAnswer)> done) {
  dynamic_cast<RedisNode&>(link(node)).raw(resp, replies, timeout, std::move(done));
}

void UvHost::subscribe(core::Waiter waiter) {
  for (auto& node : nodes_) node->subscribe(waiter);
}

void UvHost::wake_at_iteration_end() {
  client_waits_for_end_ = true;
  iteration_end_.request();
}

void UvHost::end_iteration(bool after_poll) {
  if (after_poll) {
    for (auto& survey : surveys_) survey->check_timers();
    for (auto& node : nodes_) node->check_timers();
  }
  for (auto& survey : surveys_) survey->deliver();
  for (auto& node : nodes_) node->deliver();
  for (const auto& [node, tag, reply] : std::exchange(shared_.withheld, {}))
    if (!closing_) client_->on_reply(node, tag, reply, {});
  if (!closing_ && std::exchange(client_waits_for_end_, false)) client_->on_iteration_end();
  for (auto& survey : surveys_) survey->flush();
  for (auto& node : nodes_) node->flush();
}

// ---- shutdown --------------------------------------------------------------------------------------------

void UvHost::drain(End end, std::optional<core::Millis> limit) {
  end_ = std::move(end);
  client_->close();
  drain_limit_ = limit.value_or(drain_limit_);
  drain_ = Drain{os::transport_clock()};
  uv_timer_start(
      &drain_timer_, [](uv_timer_t* timer) noexcept { static_cast<UvHost*>(timer->data)->check_drained(); },
      0, kCheckEveryMs);
}

// quiet() is not enough: it is true once a majority has answered the releases. The other nodes may not have
// got theirs yet, so their links must be idle as well. A node that was never connected does not delay the end
// if its unsent requests would together leave it unchanged.
void UvHost::check_drained() {
  if (!drain_) return;
  for (auto& node : nodes_) node->drop_needless();
  const core::Micros now = os::transport_clock();
  drain_->silence += std::min(now - std::exchange(drain_->checked_at, now), kMaxPerCheck);
  if (const auto confirmed = client_->confirmed_removals();
      std::exchange(drain_->confirmed, confirmed) != confirmed)
    drain_->silence = core::Micros{0};
  if (std::ranges::any_of(nodes_, &NodeLink::blocks_removal)) drain_->silence = core::Micros{0};
  const bool is_done = client_->quiet() && std::ranges::all_of(nodes_, &NodeLink::idle);
  const bool may_wait = drain_->silence < drain_limit_ || client_->awaits_releases();
  if (!is_done && may_wait && now - drain_->began < kMaxDrain) return;
  if (std::ranges::any_of(nodes_, &NodeLink::is_cleaning) && now - drain_->began < kMaxCleaning) return;
  drain_.reset();
  uv_timer_stop(&drain_timer_);
  if (end_.unanswered) end_.unanswered();
  close();
}

void UvHost::close() {
  REDLOCK_ASSERT(!closing_);
  closing_ = true;
  lifetime_.when_over([this] {
    client_.reset();
    nodes_.clear();
    surveys_.clear();
    if (const auto closed = std::exchange(end_.closed, nullptr)) closed();
  });
  for (auto& node : nodes_) node->close();
  for (auto& survey : surveys_) survey->close();
  wake_.close();
  iteration_end_.close();
  uv_close(reinterpret_cast<uv_handle_t*>(&drain_timer_),
           [](uv_handle_t* timer) noexcept { static_cast<UvHost*>(timer->data)->lifetime_.drop(); });
}

}  // namespace redlock::net
