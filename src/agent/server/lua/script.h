// A Lua script of a client. It runs as in Redis, but its redis.call() works on a Transaction. It has no
// access to files, has no clock but the command TIME, and cannot load code. allowance.h limits its time, and
// heap.h its memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "agent/server/base/names.h"
#include "agent/server/lua/allowance.h"
#include "agent/server/lua/heap.h"

struct lua_State;

namespace redlock::agent {

class Script {
 public:
  // Checks each command that the script calls. An error fails the whole script.
  using Filter = std::function<std::optional<std::string>(const Arguments&)>;

  explicit Script(std::string text) : text_(std::move(text)), size_(text_.size()) {}

  // Returns the error for the client. `spare` is the shared budget of an Allowance.
  std::optional<std::string> compile(std::int64_t& spare);
  // Compiles the script first, if necessary.
  Reply run(Transaction& transaction, std::span<const std::string> keys,
            std::span<const std::string> arguments, std::int64_t& spare, const Filter& filter = {});

  [[nodiscard]] bool is_compiled() const { return state_ != nullptr; }
  // Whether the latest run or compilation exceeded its allowance.
  [[nodiscard]] bool was_interrupted() const { return was_interrupted_; }
  // The bytes that the script needs between runs.
  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  [[nodiscard]] std::size_t steps_to_compile() const;
  // Makes a new interpreter with the script. Returns the error, after which the interpreter must be
  // discarded.
  std::optional<std::string> load(const Allowance& allowance);
  void discard();

  std::string text_;
  Heap heap_;
  lua_State* state_ = nullptr;  // in `heap_`
  std::size_t size_;
  bool was_interrupted_ = false;
};

}  // namespace redlock::agent
