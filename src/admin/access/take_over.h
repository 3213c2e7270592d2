// Breaks a lock on one node: the request and its reply. It is not a core::Request, for two reasons. Only
// `redlock break` sends it, and the owners that it replaces may be values that are not tokens.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/redis/codec.h"
#include "lock/redis/scripts.h"
#include "redlock/token.h"

namespace redlock::redis {

extern const Script& kTakeOverScript;

struct TakeOver {
  Token token;                      // the key's new owner
  core::Millis ttl;                 // the key's new TTL, unless it has more left already
  std::vector<std::string> owners;  // only locks of these owners may be broken
};

// Appends one EVAL of kTakeOverScript.
void append_take_over(std::string& out, const Tag& tag, std::string_view key, const TakeOver& request);

struct TakenOver {
  bool done = false;          // false if the key has an owner that is not in `owners`
  std::string type;           // the key's type from TYPE; "none" if there was no key
  std::string owner;          // the key's value, if it was a string
  core::Millis ttl{0};        // PTTL before the takeover; negative if there was no key or no expiry
  Cause cause = Cause::none;  // if set, the request failed and changed nothing
  std::string text;
  bool of_agent = false;  // the owner has an agent's record
};

TakenOver read_take_over(const Value& value);

}  // namespace redlock::redis
