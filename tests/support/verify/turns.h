// Checks rule L5 of docs/internals/protocol.md for runs without faults. Clients get a lock in about the order
// in which they began to wait. A free lock is soon granted, and no client starves.
//
// The order is not exact. Each node has its own wait queue, and the nodes' clocks and delays differ. A node
// also passes over clients that are not yet subscribed to its hand-over messages. So clients that begin to
// wait at about the same time have no order. Any client may be overtaken now and then; `Bounds` limits how
// often.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "tests/support/verify/history.h"

namespace redlock::verify {

class Turns {
 public:
  struct Bounds {
    // Clients that begin to wait at most this long after each other have no order.
    TrueTime apart{100000};
    // A client may be overtaken by `overtaken` later clients, and by one more for every `of_the_waiting`
    // clients that wait.
    std::size_t overtaken = 4;
    std::size_t of_the_waiting = 2;
    TrueTime free{500000};  // how long a lock may be free while a client waits
  };
  explicit Turns(Bounds bounds) : bounds_(bounds) {}
  Turns() : Turns(Bounds{}) {}

  void waits(const std::string& name, const std::string& who, TrueTime at);
  void granted(const std::string& name, const std::string& who, TrueTime at);
  // The lease was released or lost, so the lock is free.
  void ended(const std::string& name, const std::string& who, TrueTime at);

  // Returns what broke the rule. Call this at the end of a history, because it also reports each client that
  // still waits.
  [[nodiscard]] std::vector<std::string> violations() const;
  // The most times that one client was overtaken.
  [[nodiscard]] std::size_t max_overtaken() const { return max_overtaken_; }
  // The longest time that a lock was free while a client waited.
  [[nodiscard]] TrueTime longest_free() const { return longest_free_; }
  // How many grants were recorded.
  [[nodiscard]] std::size_t sections() const { return sections_; }

 private:
  struct Waiting {
    TrueTime came{0};
    std::size_t overtaken = 0;
    std::size_t limit = 0;  // how many clients may overtake this one
  };
  struct Lock {
    std::map<std::string, Waiting> waiting;
    bool held = false;
    TrueTime idle_since{0};  // since when the lock is free while a client waits
  };

  Bounds bounds_;
  std::map<std::string, Lock> locks_;
  std::vector<std::string> violations_;
  std::size_t max_overtaken_ = 0;
  TrueTime longest_free_{0};
  std::size_t sections_ = 0;
};

}  // namespace redlock::verify
