// A Lua script of a client. It runs as in Redis, but its redis.call() works on a Transaction. It has no
// access to files, has no clock but the command TIME, and cannot load code. Steps and memory have limits.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "agent/server/base/names.h"
#include "redlock/result.h"

struct lua_State;

namespace redlock::agent {

struct ScriptMemory;

class Script {
 public:
  // The step limit of one run. A step is one Lua instruction, or a few bytes that the script allocates or
  // passes to a command. Scripts that take a lock need about 200 steps.
  static constexpr std::int64_t kMaxSteps = 500'000;
  static constexpr const char* kTooLong = "ERR the script ran for too long";
  static constexpr std::size_t kMaxBytes = 8U << 20U;
  // Checks each command that the script calls. An error fails the whole script.
  using Filter = std::function<std::optional<std::string>(const Arguments&)>;

  // The error is an answer for the client.
  static expected<std::unique_ptr<Script>, std::string> compile(const std::string& text);
  Script(const Script&) = delete;
  Script& operator=(const Script&) = delete;
  ~Script();

  // Each run gets a free allowance of steps that is enough for any work on locks. Further steps are deducted
  // from `spare`, the budget that all clients share. No run takes more than kMaxSteps.
  Reply run(Transaction& transaction, std::span<const std::string> keys,
            std::span<const std::string> arguments, std::int64_t& spare, const Filter& filter = {});
  // The bytes that the script needs between runs.
  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  struct Close {
    void operator()(lua_State* state) const;
  };

  explicit Script(std::string text);
  // Makes a new interpreter with the script. Returns the error.
  std::optional<std::string> load();

  std::string text_;
  std::unique_ptr<ScriptMemory> memory_;
  std::unique_ptr<lua_State, Close> state_;
  std::size_t size_ = 0;
};

}  // namespace redlock::agent
