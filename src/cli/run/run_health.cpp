#include "cli/run/run_health.h"

#include <fmt/format.h>

#include <system_error>
#include <utility>

#include "admin/nodes/vote_watch.h"

namespace redlock::cli {

std::optional<Failure> RunHealth::serve(const ListenAddress& address, std::string title,
                                        ClientOptions& client, const Output& output) {
  title_ = std::move(title);
  client_ = client;
  majority_ = Majority::observe(client);
  auto started = serve_health(
      address, {.ready = [this] { return check(true); }, .leader = [this] { return check(false); }}, output);
  if (!started) return std::move(started.error());
  server_ = std::move(*started);
  return std::nullopt;
}

void RunHealth::on_wait() {
  using Writes = Majority::Writes;
  if (!server_) return;
  const auto set_all = [this](Writes writes) {
    for (std::size_t i = 0; i < client_.nodes.size(); ++i) majority_->set_writes(i, writes);
  };
  write_checks_ = {};  // waits for the checks of an earlier wait, whose results are out of date
  set_all(Writes::awaiting_check);
  try {
    write_checks_ = std::jthread([this](const std::stop_token& stop) {
      admin::watch_votes(client_, stop, [this](std::size_t node, bool refuses) {
        majority_->set_writes(node, refuses ? Writes::refused : Writes::not_refused);
      });
    });
  } catch (const std::system_error&) {  // the wait goes on without the checks
    set_all(Writes::not_refused);
  }
  enter(Stage::waiting, nullptr);
}

void RunHealth::enter(Stage stage, const MultiLease* lease) {
  if (stage != Stage::waiting) write_checks_.request_stop();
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
