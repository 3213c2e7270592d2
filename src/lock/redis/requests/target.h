// Where and how to append the commands of one request.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "lock/core/base/assert.h"
#include "lock/core/guard/guard_facts.h"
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

// Returns the argument HAND_OVER of release.lua: when the script hands over the lock.
inline std::string_view digit_of(core::HandOver hand_over) {
  switch (hand_over) {
    case core::HandOver::ours_or_free:
      return "1";
    case core::HandOver::ours:
      return "2";
    case core::HandOver::nobody:
      return "0";
    case core::HandOver::not_queued:
      break;
  }
  core::assertion_failed("a hand-over without a digit", __FILE__, __LINE__);
}

// Returns the argument TTL_LIMIT of extend.lua.
inline Digits ttl_limit_of(const core::ExtendRequest& request) {
  return Digits(request.trims_ttl ? core::max_key_lifetime(request.max_ttl) : core::Millis{0});
}

// Appends EVAL or EVALSHA with the target's key and then `arguments`.
template <class... Arguments>
void append_script(const Target& to, const Script& script, const Arguments&... arguments) {
  append_arguments(to.out, to.eval_command(), to.text_or_hash(script), std::string_view("1"), to.key(),
                   arguments...);
}

}  // namespace redlock::redis
