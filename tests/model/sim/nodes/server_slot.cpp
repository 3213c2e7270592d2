// How a simulated member of a cluster gets and loses its slot. See cluster.h.
#include "tests/model/sim/nodes/server.h"

namespace redlock::sim {

using namespace std::chrono_literals;

void Server::lose_slot() {
  has_slot_ = false;
  store({});
}

void Server::follow_successor() {
  lose_slot();
  promote();
}

void Server::import_from(const Server& source) {
  has_slot_ = true;
  take(redis_.translated(source.redis_, world_.queue.now()));
  forget("has got the slot");
}

void Server::replace(const Server& master, bool lags) {
  import_from(master);
  if (lags) redis_.data.keys.clear();
  promote();
}

// A real server keeps the connection for 10 s. Any time is enough that is longer than a verification counts.
void Server::begin_migration(bool fails) {
  is_migrating_ = true;
  auto& self = redis_.identity;
  ++self.migrations.calls;
  self.migrations.failures += fails ? 1 : 0;
  self.connected_until = fails ? 0us : world_.queue.now() + 2500ms;
  note_later_ends();
  std::erase_if(redis_.data.keys, [this](const auto&) { return dice_.chance(800000); });
  std::erase_if(redis_.data.counters, [this](const auto&) { return dice_.coin(); });
  std::erase_if(redis_.data.queues, [this](const auto&) { return dice_.coin(); });
  std::erase_if(redis_.data.values, [this](const auto&) { return dice_.coin(); });
  forget("migrates keys");
}

// During a migration, a server redirects each command with a key that it lacks. One of the guard's is usually missing.
bool Server::redirects(const Flight& flight) const {
  return !has_slot_ ||
         (is_migrating_ && (flight.ask != Ask::request || !redis_.data.keys.contains(flight.key)));
}

}  // namespace redlock::sim
