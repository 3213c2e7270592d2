// MULTI, EXEC and WATCH for one client. EXEC turns the queued commands into one program, which does nothing
// if a watched lock has changed. Like a script, that program has an allowance of time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/server/base/names.h"
#include "agent/server/key_policy.h"
#include "agent/server/lua/budget.h"

namespace redlock::agent {

class Multi {
 public:
  using Run = std::function<void(Program, Respond)>;
  using Compile = std::function<expected<Program, Reply>(Arguments)>;

  // `run` starts a program in the order of the client's commands.
  Multi(const KeyPolicy& policy, Budget& budget, Run run)
      : policy_(policy), budget_(budget), run_(std::move(run)) {}

  [[nodiscard]] bool is_queuing() const { return queued_.has_value(); }
  [[nodiscard]] bool is_watching() const { return watched_ != nullptr; }
  // The bytes held for queued commands and watched keys.
  [[nodiscard]] std::size_t held() const { return queued_bytes_ + watched_bytes_; }

  Reply begin();
  Reply queue(Arguments args, const Compile& compile);
  void watch(const Arguments& args, std::uint32_t database, Respond answer);
  void execute(std::uint32_t database, Respond answer);
  // Forgets the queued commands and the watched keys, and returns OK.
  Reply clear();

 private:
  // The keys, and what Transaction::watch() has said about them.
  using Watched = std::map<std::string, std::optional<std::string>>;

  struct Batch;

  const KeyPolicy& policy_;
  Budget& budget_;
  std::shared_ptr<Budget::Account> account_;  // null before the first EXEC
  const Run run_;
  std::optional<std::vector<Program>> queued_;  // between MULTI and EXEC
  bool queue_is_broken_ = false;
  std::size_t queued_bytes_ = 0;
  std::shared_ptr<Watched> watched_;  // null: nothing is watched
  bool watch_is_broken_ = false;
  std::uint32_t watched_database_ = 0;
  std::size_t watched_bytes_ = 0;
};

}  // namespace redlock::agent
