// Runs the steps of a scenario with a real Client. Its network, nodes and clock are simulated, and do only
// what the steps say. The result of each step is a list of lines.
#pragma once

#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/lock/client/fake_host.h"
#include "tests/model/scenarios/script.h"

namespace redlock::scenarios {

// Thrown for an unknown word, or for a step that is not possible at this point.
struct BadStep : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Stage {
 public:
  // Runs all parts of the step in one loop iteration, and then everything that follows at the same simulated
  // time. Returns the lines that the step led to.
  std::vector<std::string> play(const Step& step);
  // Returns the calls that have no answer yet, for the check at the end of a scenario.
  [[nodiscard]] std::string unanswered() const;

 private:
  using Words = std::vector<std::string>;
  struct Caller {
    client::CallId call{};
    int open_calls = 0;
    Error last;
  };

  void play_part(const Words& words);
  void configure(const Words& words);
  void call(const std::string& who, const Words& words);
  void acquire(const std::string& who, const Words& words);
  void extend(const std::string& who, const Words& words);
  void by_token(const std::string& who, const Words& words);
  void why(const std::string& who);
  void nodes_do(const Words& words);
  void line(core::Node node, const Words& words);
  void node_does(core::Node node, const Words& words);
  void say(std::string line);
  void collect_sent();
  void fail(const std::string& who, const std::string& prefix, const Error& error);
  [[nodiscard]] std::string left(core::Instant end) const;
  client::test::FakeHost& host();

  int nodes_ = 0;
  std::size_t max_waiters_ = 10000;
  bool lines_on_ = false;
  std::unique_ptr<client::test::FakeHost> host_;
  std::map<std::string, Caller> callers_;
  std::vector<std::string> lines_;
  std::size_t seen_ = 0;  // how many entries of host_->sent were printed
};

}  // namespace redlock::scenarios
