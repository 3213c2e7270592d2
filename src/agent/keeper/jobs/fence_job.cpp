#include "agent/keeper/jobs/fence_job.h"

#include "lock/core/vote/fencing.h"

namespace redlock::keeper {

void FenceJob::send(const core::Request& request, Judge judge) {
  SharedRound round = lock_.request(core::ValueRequest::Step::read, token_);
  round->plain_request = request;
  ask(std::move(round), std::move(judge));
}

void FenceJob::begin() {
  send(core::CountRequest{token_, core::proposal(nodes_.wall()), nodes_.config().max_ttl},
       [this](const Round& round, bool last) { return on_count(round, last); });
}

bool FenceJob::on_count(const Round& round, bool last) {
  const NodeSet counted =
      round.granted().where([&](Node node) { return core::usable(round.at(node).reply.fencing); });
  if (!round.is_quorum(counted)) {
    if (last) finish(core::kNoFencing);
    return last;
  }
  core::Counters counters;
  counted.each([&](Node node) { counters.counted(node, round.at(node).reply.fencing); });
  const core::Fencing fencing = counters.token(core::quorum_of(round.all().count()));
  round.is_quorum(counters.reached(fencing)) ? finish(fencing) : raise(fencing);
  return true;
}

void FenceJob::raise(core::Fencing fencing) {
  send(core::RaiseRequest{token_, fencing, nodes_.config().max_ttl},
       [this, fencing](const Round& round, bool last) {
         const bool is_stored = round.is_quorum(
             round.granted().where([&](Node node) { return round.at(node).reply.fencing >= fencing; }));
         if (is_stored || last) finish(is_stored ? fencing : core::kNoFencing);
         return is_stored || last;
       });
}

}  // namespace redlock::keeper
