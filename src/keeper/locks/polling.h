// Waits for locks on behalf of clients that poll. A client that was refused asks again and again, while programs of the
// library wait in the nodes' queue, and would always get the lock first. So the agent waits there for the client, as long
// as it polls and such programs want the lock. What the agent gets, it keeps for the next try.
#pragma once

#include <optional>
#include <string>
#include <unordered_map>

#include "keeper/nodes/nodes.h"

namespace redlock::keeper {

class Polling {
 public:
  explicit Polling(Nodes& nodes) : nodes_(nodes) {}

  // A client did not get this lock. See core::Found for `contested`.
  void on_refusal(const std::string& name, bool contested);
  // Returns the token of a lock that was kept for the next try, or {}. From now on, its keys are the caller's.
  Token take(const std::string& name);
  // Stops waiting, and releases what was kept.
  void forget(const std::string& name);

 private:
  struct Wish {
    explicit Wish(Nodes& nodes) : alarm(nodes) {}
    Nodes::Alarm alarm;
    Instant last_try{};
    Micros interval{0};                    // between the last two tries
    std::optional<client::CallId> call{};  // waits in the queue, or has the lock
    Token kept{};
  };

  void wait(const std::string& name, Wish& wish);

  Nodes& nodes_;
  std::unordered_map<std::string, Wish> wishes_;
};

}  // namespace redlock::keeper
