// The observer that counts the events of one client in Prometheus metrics.
#include <chrono>
#include <utility>

#include "prometheus/prometheus.h"
#include "redlock/name.h"
#include "redlock/prometheus.h"

namespace redlock::prometheus {
namespace {

double seconds(std::chrono::microseconds time) {
  return std::chrono::duration<double>(time).count();
}

class CountingObserver final : public Observer {
 public:
  CountingObserver(std::shared_ptr<SharedMetrics> metrics, Options options)
      : metrics_(std::move(metrics)), options_(std::move(options)) {}

  CountingObserver(const CountingObserver&) = delete;
  CountingObserver& operator=(const CountingObserver&) = delete;
  ~CountingObserver() override {
    update(metrics_->locks_held, locks_held_, 0);
    update(metrics_->calls_waiting, calls_waiting_, 0);
    metrics_->remove(this);
  }

  void on_lock(const LockEvent& event) override {
    update(metrics_->locks_held, locks_held_, event.locks_held);
    update(metrics_->calls_waiting, calls_waiting_, event.calls_waiting);
    const KindMetrics& kind = metrics_->kind(printable(options_.kind(event.name)), options_.max_kinds);
    switch (event.kind) {
      case LockEventKind::requested:
        break;
      case LockEventKind::acquired:
        kind.acquired.Increment();
        kind.wait.Observe(seconds(event.waited));
        break;
      case LockEventKind::refused:
        kind.refused.at(static_cast<std::size_t>(event.error.value_or(ErrorCode::no_quorum)))->Increment();
        break;
      case LockEventKind::extended:
        metrics_->extended.Increment();
        metrics_->extension.Observe(seconds(event.took));
        break;
      case LockEventKind::not_extended:
        metrics_->not_extended.Increment();
        break;
      case LockEventKind::released:
        kind.validity_left.Observe(seconds(event.valid_for));
        kind.hold.Observe(seconds(event.held));
        break;
      case LockEventKind::detached:
        kind.hold.Observe(seconds(event.held));
        break;
      case LockEventKind::lost:
        kind.lost.Increment();
        kind.hold.Observe(seconds(event.held));
        break;
    }
  }
  void on_node(const NodeEvent& event) override { metrics_->show(this, event); }
  void on_dropped(std::uint64_t events) override { metrics_->dropped.Increment(static_cast<double>(events)); }

 private:
  // Changes the gauge by what changed at this client. So the gauge is the sum of all clients.
  static void update(Gauge& gauge, std::size_t& last, std::size_t now) {
    gauge.Increment(static_cast<double>(now) - static_cast<double>(last));
    last = now;
  }

  const std::shared_ptr<SharedMetrics> metrics_;
  const Options options_;
  std::size_t locks_held_ = 0;
  std::size_t calls_waiting_ = 0;
};

}  // namespace

std::shared_ptr<Observer> make_observer(std::shared_ptr<::prometheus::Registry> registry, Options options) {
  auto metrics = SharedMetrics::find(std::move(registry), options);
  return std::make_shared<CountingObserver>(std::move(metrics), std::move(options));
}

}  // namespace redlock::prometheus
