// Where and how to append the commands of one request.
#pragma once

#include <string>
#include <string_view>

#include "lock/redis/resp.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {

struct Target {
  std::string& out;
  const Tag& tag;
  std::string_view name;     // of the lock's key, without the tag
  bool full_script = false;  // true: send scripts in full by EVAL; false: by hash, by EVALSHA

  [[nodiscard]] Key key() const { return {tag, name}; }
  [[nodiscard]] std::string_view eval_command() const { return full_script ? "EVAL" : "EVALSHA"; }
  [[nodiscard]] std::string_view text_or_hash(const Script& script) const {
    return full_script ? script.for_node(tag).text() : script.for_node(tag).sha1();
  }
};

// Appends EVAL or EVALSHA with the target's key and then `arguments`.
template <class... Arguments>
void append_script(const Target& to, const Script& script, const Arguments&... arguments) {
  append_arguments(to.out, to.eval_command(), to.text_or_hash(script), std::string_view("1"), to.key(),
                   arguments...);
}

}  // namespace redlock::redis
