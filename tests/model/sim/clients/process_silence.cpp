// How a simulated process finds connections that have fallen silent: no reply arrives, but the connection
// does not end.
#include <algorithm>
#include <utility>

#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

using core::Micros;

Micros Process::silence_due(const Link& link) const {
  if (link.state != LinkState::up || link.outstanding.size() == link.unsent) return Micros::max();
  return link.silence.due(link.outstanding.front().sent, link.rtt.timeout(kMinTimeout, Micros::max()));
}

void Process::check_silence(int node) {
  auto& link = links_[static_cast<std::size_t>(node)];
  if (silence_due(link) > truth()) return;
  const auto since = link.outstanding.front().sent;
  switch (link.silence.next(truth(), since, link.rtt.timeout(kMinTimeout, Micros::max()))) {
    case client::Silence::Step::wait:
      return;
    case client::Silence::Step::ask:
      return ask_elsewhere(node);
    case client::Silence::Step::replace:
      observer_.liveness().replaced_connection(*this);
      reconnect(node);
  }
}

void Process::reconnect(int node) {
  auto& link = links_[static_cast<std::size_t>(node)];
  world_.trace(truth(), name_, "gives up connection", link.connection->id(), "to node", node);
  link.connection->detach_listener();
  link.connection->sever(false);
  link.connection.reset();
  drop(node, Cause::disconnected);
  connect(node, Micros{0});
}

// Opens a second connection, only to find out whether the server answers. No requests are sent on it.
void Process::ask_elsewhere(int node) {
  const auto& link = links_[static_cast<std::size_t>(node)];
  const auto until = world_.queue.now() + world_.swarm.connect_timeout;
  const auto id = link.connection->id();
  const auto report = [this, node, id](Micros at, Cause why) {
    world_.queue.at(at, [this, node, id, why] {
      if (!alive()) return;
      Readable event;
      event.kind = Readable::Kind::answers;
      event.node = node;
      event.connection = id;
      event.why = why;
      readable_.push_back(std::move(event));
      run();
    });
  };
  const auto there =
      std::max(world_.queue.now(), link.way.blocked_out) + world_.network_delay(dice_, link.way.server);
  if (there >= until) return report(until, Cause::connecting);
  world_.queue.at(there, [this, node, until, report] {
    if (!alive()) return;
    const auto& link = links_[static_cast<std::size_t>(node)];
    const auto back =
        std::max(world_.queue.now(), link.way.blocked_back) + world_.network_delay(dice_, link.way.server);
    const bool answers = server(node).state() == Server::State::up && back < until;
    report(answers ? back : until, answers ? Cause::none : Cause::connecting);
  });
}

}  // namespace redlock::sim
