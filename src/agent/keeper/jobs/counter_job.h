// Sets or removes the marker that a name is a counter. INCR stores no count, so a client that found the key missing could
// wrongly conclude that nobody has incremented it. With the marker on a majority, it gets an error instead.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "agent/keeper/jobs/job.h"

namespace redlock::keeper {

class CounterJob final : public Job {
 public:
  using Done = std::function<void(std::optional<std::string> error)>;

  // A `ttl` of 0 removes the marker. Without `shortens`, a marker with a longer TTL stays as it is.
  CounterJob(Lock& lock, Millis ttl, bool shortens, Done done)
      : Job(lock), ttl_(ttl), shortens_(shortens), done_(std::move(done)) {}

  void begin() override {
    SharedRound round = lock_.request(core::ValueRequest::Step::mark_counter);
    round->request.ttl = ttl_;
    round->request.shortens = shortens_;
    ask(std::move(round), [this](const Round& answers, bool last) {
      // A marker that stays on one node still causes errors, so a removal also waits for the slower nodes.
      const bool is_done = ttl_ == Millis{0} ? last : answers.is_quorum(answers.counted);
      if (is_done) end([this] { done_(std::nullopt); });
      return is_done;
    });
  }

 private:
  bool ask_again() override {
    retry([this] { begin(); });
    return true;
  }
  void fail(std::string error) override {
    end([&] { done_(std::move(error)); });
  }

  Millis ttl_;
  bool shortens_;
  Done done_;
};

}  // namespace redlock::keeper
