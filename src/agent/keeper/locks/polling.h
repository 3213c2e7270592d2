// Waits for locks on behalf of clients that poll. A Redis client that was refused asks again and again.
// Programs that use the library wait in the nodes' queue instead, and would always get the lock first. So the
// agent joins that queue for its client, as long as the client polls and such programs want the lock. When
// the agent gets the lock, it keeps it for the client's next try, but only briefly, because others wait (rule
// L12). If that try is not due yet, the agent passes its turn on, and queues again in time for it.
#pragma once

#include <optional>
#include <string>
#include <unordered_map>

#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

class Polling {
 public:
  explicit Polling(Nodes& nodes) : nodes_(nodes) {}

  // Call this when a client was refused this lock. `contested` is true if a program that uses the library has
  // the lock or waits for it.
  void on_refusal(const std::string& name, bool contested);
  // Returns the token of a lock that was kept for the next try, or {}. The caller is then responsible for the
  // token's keys.
  Token take(const std::string& name);
  // Stops waiting, and releases what was kept.
  void forget(const std::string& name);
  void forget_all();

 private:
  struct Poller {
    explicit Poller(Nodes& nodes) : alarm(nodes), turn(nodes) {}
    void on_pause(Micros pause);

    Nodes::Alarm alarm;
    Nodes::Alarm turn;  // when to release what was kept, or to queue again
    Instant last_try{};
    Micros interval{0};                    // between the last two tries
    Micros next_pause{0};                  // as expected
    bool backs_off = true;                 // each pause was longer than the one before
    std::optional<client::CallId> call{};  // waits in the queue, or has the lock
    Token kept{};
    Instant queued_at{};
    bool had_turn = false;  // since the last try
    int missed_turns = 0;
  };

  void wait(const std::string& name, Poller& poller);
  void on_turn(const std::string& name, Poller& poller);
  void leave(Poller& poller);

  Nodes& nodes_;
  std::unordered_map<std::string, Poller> pollers_;
};

}  // namespace redlock::keeper
