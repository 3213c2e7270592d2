// Sets or removes the marker that a name is a counter. INCR stores no count, so a client that found the key
// missing could wrongly conclude that nobody has incremented it. With the marker on a majority, it gets an
// error instead.
#pragma once

#include <utility>

#include "agent/keeper/jobs/job.h"

namespace redlock::keeper {

class CounterJob final : public JobFor<Outcome> {
 public:
  // A `ttl` of 0 removes the marker. Without `shortens`, a marker with a longer TTL stays as it is.
  CounterJob(Lock& lock, Millis ttl, bool shortens, Done done)
      : JobFor(lock, std::move(done)), ttl_(ttl), shortens_(shortens) {}

  void begin() override {
    SharedRound round = lock_.request(core::ValueRequest::Step::mark_counter);
    round->request.ttl = ttl_;
    round->request.shortens = shortens_;
    ask(std::move(round), [this](const Round& answers, bool last) {
      // A marker that stays on one node still causes errors, so a removal also waits for the slower nodes.
      const bool is_done = ttl_ == Millis{0} ? last : answers.is_quorum(answers.counted);
      if (is_done) finish(Outcome{true});
      return is_done;
    });
  }

 private:
  Millis ttl_;
  bool shortens_;
};

}  // namespace redlock::keeper
