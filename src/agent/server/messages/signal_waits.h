// BLPOP and BRPOP: wait for a *signal*, the list with one element by which a lock library announces a
// release. The signal is on the nodes (agent/keeper/operations/operations.h). This class tries to take it
// when an agent says that it is there, and now and then in case that notice was lost.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "agent/server/base/names.h"

namespace redlock::agent {

class SignalWaits {
 public:
  SignalWaits(keeper::Nodes& nodes, keeper::Operations& operations)
      : nodes_(nodes), operations_(operations) {}

  void wait(std::uint64_t client, std::uint32_t database, const Arguments& args, OnReply answer);
  void on_signal(const std::string& name);
  // The client has gone. It gets no answers.
  void end(std::uint64_t client);

 private:
  using Id = std::pair<std::uint64_t, std::uint64_t>;  // the client, and a number
  struct Wait {
    explicit Wait(keeper::Nodes& nodes) : alarm(nodes) {}
    Program program{};
    OnReply answer{};
    core::Instant end{};
    bool is_trying = false;
    bool is_signalled = false;  // since the current try began
    keeper::Nodes::Alarm alarm;
  };

  void try_once(Id id);
  void on_tried(Id id, Reply reply);
  OnReply remove(Id id);

  keeper::Nodes& nodes_;
  keeper::Operations& operations_;
  std::uint64_t numbers_ = 0;
  std::map<Id, Wait> waits_;
  std::set<std::pair<std::string, Id>> by_name_;
};

}  // namespace redlock::agent
