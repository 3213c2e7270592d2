// Where and how to append the commands of one request.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "lock/redis/hand_over_message.h"
#include "lock/redis/resp.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {

// The argument WAITER of release.lua: the id of a client, with or without a plus sign before it.
class WaiterArgument {
 public:
  WaiterArgument(core::Waiter waiter, bool has_sign) : start_(has_sign ? 0 : 1) {
    write_waiter(waiter, text_.data() + 1);
  }
  explicit operator std::string_view() const { return {text_.data() + start_, text_.size() - start_}; }

 private:
  std::array<char, 1 + kWaiterChars> text_{'+'};
  std::size_t start_;
};

struct Target {
  std::string& out;
  const Tag& tag;
  std::string_view name;                    // of the lock's key, without the tag
  bool full_script = false;                 // true: send scripts in full by EVAL; false: by hash, by EVALSHA
  core::Waiter subscriber = core::kNobody;  // as in Encoder::append()

  // For a release that must not hand the lock to `waiter`. If that is nobody, the subscriber may get it.
  [[nodiscard]] WaiterArgument excluded(core::Waiter waiter) const {
    const bool names_subscriber = waiter == core::kNobody && subscriber != core::kNobody;
    return {names_subscriber ? subscriber : waiter, names_subscriber};
  }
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
