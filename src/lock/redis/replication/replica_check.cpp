#include "lock/redis/replication/replica_check.h"

#include "lock/redis/info.h"

namespace redlock::redis {

void ReplicaCheck::on_verified(const core::Verification& found) {
  const core::Reading& reading = found.reading;
  if (warned_ || reading.failed != Cause::none || !reading.master) return;
  if (server_ == found.server && replicas_ == reading.replicas) return;
  server_ = found.server;
  replicas_ = reading.replicas;
  if (replicas_ == 0) return;
  std::string resp;
  append_command(resp, {"INFO", "server"});
  append_command(resp, {"INFO", "replication"});
  events_.ask(resp, 2, [this](const std::vector<Value>* replies) {
    if (replies == nullptr) return try_again_later();
    on_info(replies->front().text, replies->back().text);
  });
}

void ReplicaCheck::on_info(std::string_view server, std::string_view replication) {
  auto layout = read_replica_layout(replication);
  if (layout.replicas > 0 && scripts_ignore_replicas(info_field(server, "redis_version")))
    return warn(kOldScriptsProblem, kOldScriptsRemedy);
  if (split_brain(layout) != SplitBrain::unknown) return report(layout);
  // CONFIG is the last resort: most users lack the permission, and each denial appears in the server's ACL
  // log.
  std::string resp;
  append_command(resp, {"CONFIG", "GET", "min-replicas-to-write"});
  events_.ask(resp, 1, [this, layout](const std::vector<Value>* replies) mutable {
    if (replies == nullptr) return try_again_later();
    const auto& items = replies->front().items;
    if (items.size() == 2) layout.min_replicas = parse_number<int>(items[1].text);
    report(layout);
  });
}

void ReplicaCheck::report(const ReplicaLayout& layout) {
  // A value that cannot be read may well be safe, so only `redlock doctor` reports it.
  if (split_brain(layout) == SplitBrain::possible)
    warn(split_brain_problem(layout), split_brain_remedy(layout));
}

void ReplicaCheck::warn(std::string_view problem, std::string_view remedy) {
  if (!std::exchange(warned_, true)) events_.warn(std::string(problem) + "; " + std::string(remedy));
}

}  // namespace redlock::redis
