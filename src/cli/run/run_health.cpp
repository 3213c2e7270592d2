#include "cli/run/run_health.h"

#include <fmt/format.h>

#include <utility>

namespace redlock::cli {

std::optional<Failure> RunHealth::serve(const ListenAddress& address, std::string title,
                                        ClientOptions& client, const Output& output) {
  title_ = std::move(title);
  majority_ = Majority::observe(client);
  auto started = serve_health(
      address, {.ready = [this] { return check(true); }, .leader = [this] { return check(false); }}, output);
  if (!started) return std::move(started.error());
  server_ = std::move(*started);
  return std::nullopt;
}

void RunHealth::enter(Stage stage, const MultiLease* lease) {
  const std::lock_guard lock(mutex_);
  stage_ = stage;
  lease_ = lease;
}

// A holder is judged by its lease alone, which reads the clocks now. So the answer is right even after a
// pause of this process, and does not depend on single nodes.
Health RunHealth::check(bool standby_is_good) const {
  const std::lock_guard lock(mutex_);
  if (stage_ == Stage::starting) return {false, fmt::format("acquiring '{}'", title_)};
  if (stage_ == Stage::failing) return {false, fmt::format("cannot acquire '{}'; see the log", title_)};
  if (stage_ == Stage::ended) return {false, "the command has exited"};
  if (stage_ == Stage::leading) {
    const bool valid = lease_->valid_for().count() > 0;
    return {valid, fmt::format("{} '{}'", valid ? "holds" : "has lost", title_)};
  }
  const Health nodes = majority_->health();
  return {nodes.good && standby_is_good, fmt::format("waiting for '{}'; {}", title_, nodes.line)};
}

}  // namespace redlock::cli
