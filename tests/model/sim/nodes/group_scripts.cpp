// Histories of a group that random faults rarely produce. Only their times are random.
#include "tests/model/sim/nodes/group_faults.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

constexpr int kFirst = 0;   // the first master
constexpr int kSecond = 1;  // its successor
constexpr int kThird = 2;   // decides which of them has the majority

}  // namespace

// Other applications keep the offsets moving, so that proofs are as fresh as they can be.
void GroupFaults::keep_writing() {
  after(200ms, [this] { keep_writing(); });
  for (const int master : group_.running_masters()) group_.server(master).replicas().write();
}

void GroupFaults::play(Swarm::Script script) {
  switch (script) {
    case Swarm::Script::none:
      return;
    case Swarm::Script::late_majority:
      return play_late_majority();
    case Swarm::Script::early_quarantine:
      return play_early_quarantine();
    case Swarm::Script::reset_and_return:
      return play_reset_and_return();
    case Swarm::Script::brief_absence:
      return play_brief_absence();
    case Swarm::Script::failback:
      return play_failback();
    case Swarm::Script::slow_ages:
      return play_slow_ages();
    case Swarm::Script::false_heir:
      return play_false_heir();
  }
}

void GroupFaults::fail_over() {
  group_.promote(kSecond);
  if (world_.swarm.replicas > 1) group_.follow(kThird, kSecond);
}

// Clients wait on the successor long before it has a majority.
void GroupFaults::play_late_majority() {
  group_.promote(kSecond);
  send(Clients::odd, kSecond);
  const Micros joins = dice_.chance(700000) ? dice_.between(world_.swarm.grace, world_.swarm.max_ttl)
                                            : dice_.between(1s, quarantine() * 5 / 4);
  after(joins, [this] { group_.follow(kThird, kSecond); });
}

// The successor has settled and has a fitting mark before it gets a majority. It then has made as many links
// as the record says of its predecessor.
void GroupFaults::play_early_quarantine() {
  group_.promote(kSecond);
  group_.mark_without_record(kSecond);
  after(dice_.between(1s, 2 * quarantine()), [this] {
    group_.follow(kThird, kSecond);
    group_.follow(kThird, kSecond);
    send(Clients::odd, kSecond);
  });
}

// The former master's count of links starts anew before its replica returns. The rule fails if the count
// reaches the recorded one unseen.
void GroupFaults::play_reset_and_return() {
  fail_over();
  send(Clients::all, kSecond);
  after(quarantine() + dice_.between(1s, 10s), [this] {
    group_.server(kFirst).replicas().reset_statistics();
    group_.follow(kThird, kFirst);
    if (world_.swarm.restores_link_count) group_.follow(kThird, kFirst);
    send(Clients::odd, kFirst);
  });
}

// The majority returns to the former master just before the successor's quarantine ends, and before the last
// leases of the former master do.
void GroupFaults::play_brief_absence() {
  group_.promote(kSecond);
  group_.follow(kThird, kSecond, 0us, true);
  send(Clients::odd, kSecond);
  after(quarantine() - dice_.between(3s, 5s), [this] {
    group_.server(kFirst).replicas().close_abandoned_links();
    group_.follow(kThird, kFirst, 0us, true);
  });
}

// The majority returns to the former master after the successor has granted locks. Clients arrive just before
// it, or much later. From an old snapshot, the replica returns by a partial sync.
void GroupFaults::play_failback() {
  const int last = world_.swarm.replicas;
  fail_over();
  send(Clients::all, kSecond);
  const Micros returns = quarantine() + dice_.between(4s, 10s);
  after(returns, [this, last] {
    if (dice_.coin()) group_.start(last, group_.snapshots(last).front());
    group_.follow(last, kFirst);
  });
  after(returns + (dice_.coin() ? dice_.between(-2s, 0s) : dice_.between(0s, quarantine())),
        [this] { send(Clients::odd, kFirst); });
}

// The replica returns to the former master unseen. That one grants a lock to a new client, and hangs before
// it tells the ages of its links. Meanwhile the replica leaves again, and its link grows old.
void GroupFaults::play_slow_ages() {
  fail_over();
  send(Clients::all, kSecond);
  const Micros returns = quarantine() + 3s;
  const Micros asked = world_.swarm.max_ttl + dice_.between(0s, 3s);
  const Micros hang = quarantine() - asked + dice_.between(1s, 3s);
  after(returns, [this] { group_.follow(kThird, kFirst); });
  after(returns + asked, [this] {
    send(Clients::odd, kFirst);
    add_process_();
  });
  group_.server(kFirst).intercepts = [this, hang, has_hung = false](Connection&,
                                                                    const Flight& flight) mutable {
    if (!flight.prompt.reads_ages || world_.calm() || std::exchange(has_hung, true)) return false;
    group_.server(kFirst).stop(hang);
    after(1200ms, [this] { group_.follow(kThird, kSecond, 0us, true); });
    return false;
  };
}

// The only replica has become the heir. The former master restarts from a snapshot, and so looks promoted
// too.
void GroupFaults::play_false_heir() {
  fail_over();
  send(Clients::all, kSecond);
  after(dice_.between(1s, 10s), [this] {
    group_.start(kFirst, group_.snapshots(kFirst).front());
    group_.promote(kFirst);
    send(Clients::odd, kFirst);
  });
}

}  // namespace redlock::sim
