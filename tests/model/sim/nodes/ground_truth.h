// Follows what the nodes really store, after every request and every loss of data. The checker decides its
// exemptions from that, and never from what an agent reports.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/model/sim/nodes/node_changes.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class GroundTruth {
 public:
  // What was true of a lock at some moment of a command.
  struct Circumstances {
    // The most nodes on which this agent's requests met the keys of one token. A key that is kept for a
    // polling client counts as a majority.
    int met_keys = 0;
    bool undecided =
        false;  // a token had too few keys on the working nodes, but a majority if the others had it
    bool unattended =
        false;  // and some key was the library's or a dead agent's, so no agent could resolve that
    bool few_voters = false;      // a majority of the nodes did not work
    bool met_settling = false;    // a node that did not vote, at least for this agent, executed its request
    bool reached = false;         // throughout, a majority was up and had given agents time to reconnect
    bool reached_copies = false;  // and the key of one token was on a majority among these nodes
  };
  // What the nodes have stored, whether they are up or not.
  struct Sample {
    core::Micros at;
    core::Micros up_for;                           // for how long all nodes have been up
    core::Micros settled_for;                      // and a majority has voted
    std::map<std::string, std::string> holders{};  // by name: the owner in the newest record on a majority
  };

  GroundTruth(World& world, const std::vector<std::unique_ptr<Server>>& servers, const NodeChanges& changes);
  GroundTruth(const GroundTruth&) = delete;
  GroundTruth& operator=(const GroundTruth&) = delete;

  void on_death(int process) { dead_.insert(process); }
  [[nodiscard]] Circumstances since(core::Micros sent, int process, const std::string& name);
  // Whether several tokens had keys of this lock at some time in between, and none a majority. Only for slow
  // swarms.
  [[nodiscard]] bool were_votes_split(const std::string& name, core::Micros from, core::Micros to) const;
  // The locks with a key that ended on one master, and was lengthened on another of the same group while that
  // one could not vote.
  [[nodiscard]] std::vector<std::string> revived_locks() const;
  // Takes samples from now on.
  void watch();
  // Lets time pass until the nodes have settled for a while, but at most until `limit`. Takes no more samples
  // then.
  void await_settling(core::Micros limit);
  [[nodiscard]] const std::vector<Sample>& samples() const { return samples_; }

 private:
  // A lock's key on one node.
  struct Copy {
    Token token{};  // {}: there is no key
    core::Version version{};
    core::Micros end{0};  // in the simulation's own time
    int writer = -1;
  };
  // The times are the latest at which each of the circumstances was true.
  struct LockFacts {
    std::vector<Copy> copies;
    std::map<int, std::map<Token, std::map<std::size_t, core::Micros>>> met_keys;  // by process and node
    std::map<int, core::Micros> met_settling;                                      // by process
    std::map<Token, int> released_by;  // the process that last deleted a key of the token
    // ---- only with replicas: tokens and servers
    std::multimap<Token, std::size_t> ended_on;
    std::set<std::pair<Token, std::size_t>> lengthened_on;
    core::Micros undecided = core::Micros::min();
    core::Micros unattended = core::Micros::min();
    core::Micros few_voters = core::Micros::min();
  };

  [[nodiscard]] Copy stored(std::size_t node, const std::string& key) const;
  [[nodiscard]] int count_met_keys(const LockFacts& lock, int process, core::Micros since) const;
  [[nodiscard]] std::optional<std::string> holder_of(const std::string& key) const;
  void take_sample();
  void note_split_votes(const std::string& key);
  void on_request(std::size_t node, int process, const std::string& key);
  void on_data_loss(std::size_t node);
  void check_majority(LockFacts& lock);

  World& world_;
  const std::vector<std::unique_ptr<Server>>& servers_;
  const NodeChanges& changes_;
  std::map<std::string, LockFacts> locks_;                 // by key
  std::set<std::pair<std::string, core::Micros>> splits_;  // keys and times
  std::set<int> dead_;
  std::vector<Sample> samples_;
  bool is_watching_ = false;
};

}  // namespace redlock::sim
