// One step of the comparison between the simulator's model of Redis and a real server: what to send, and how
// to print it.
#pragma once

#include <cstdint>
#include <sstream>
#include <string>
#include <vector>

#include "lock/core/guard/guard.h"
#include "lock/core/messages/action.h"
#include "lock/redis/codec.h"
#include "tests/lock/core/printing.h"

namespace redlock::sim {

struct Step {
  enum class Kind : std::uint8_t { request, verify, repair, trim, flush } kind = Kind::request;
  core::Request request;
  core::GuardOrder order;
  core::DeploymentSettings settings;  // only for `trim`
  std::string key;
  std::size_t replies = 1;

  // True if the step may run a script that reads the clock more than once: a script of the wait queue, or one
  // that changes a shared lock. Its result may depend on more than one time, which the test must consider.
  [[nodiscard]] bool reads_clock() const {
    const auto* extend = std::get_if<core::ExtendRequest>(&request);
    return kind == Kind::request && (std::holds_alternative<core::EnterRequest>(request) ||
                                     std::holds_alternative<core::JoinRequest>(request) ||
                                     std::holds_alternative<core::KeepRequest>(request) ||
                                     std::holds_alternative<core::RemoveRequest>(request) ||
                                     (extend != nullptr && extend->share != core::Share::whole));
  }
};

inline core::Micros time_of(const redis::Value& value) {
  return core::Micros{std::stoll(value.items[0].text) * 1000000 + std::stoll(value.items[1].text)};
}

// Describes the last steps for the same key and the server's replies, for the message of a failed test.
inline std::string steps_before(const std::vector<Step>& steps, std::size_t i, const redis::Value* value) {
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < i; value += 1 + steps[at++].replies) {
    std::ostringstream line;
    line << "  " << time_of(*value).count() % 10000000 << "us  ";
    if (steps[at].kind == Step::Kind::request) {
      line << steps[at].request << ": " << redis::interpret(steps[at].request, value + 1).reply << '\n';
    } else {
      line << "kind " << static_cast<int>(steps[at].kind) << '\n';
    }
    const bool of_all = steps[at].kind == Step::Kind::flush;
    if (steps[at].key == steps[i].key || of_all) lines.push_back(line.str());
  }
  std::string text;
  for (std::size_t at = lines.size() > 8 ? lines.size() - 8 : 0; at < lines.size(); ++at) text += lines[at];
  return text;
}

}  // namespace redlock::sim
