// Exchanges one node for another while locks are in use. The command `redlock replace` calls this.
//
// Clients may name the old node or the new one, and change their settings at any time, before or after. The
// nodes themselves know which of them vote, and no client counts the votes of any other.
#pragma once

#include <chrono>
#include <functional>
#include <stop_token>
#include <string>
#include <vector>

#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::admin {

// How far a replacement is.
struct ReplaceProgress {
  // What the call waits for.
  enum class Stage {
    leaving,  // the old node stops to vote
    waiting,  // for the end of the locks that need its votes
    joining   // the new node begins to vote
  };
  Stage stage = Stage::leaving;
  std::chrono::milliseconds left{0};   // for waiting: how long it still takes
  std::vector<std::string> missing{};  // for leaving and joining: silent nodes that it waits for
};

// The options of replace().
struct ReplaceOptions {
  // URLs as in ClientOptions::nodes, or addresses such as "redis9:6379", which get the login of the other
  // nodes. The settings need not name them.
  std::string old_node;
  std::string new_node;
  // The old node does not answer, and is switched off for good. If it went on to vote, two clients could hold
  // one lock.
  bool old_is_off = false;
  std::stop_token stop{};  // ends the call with `cancelled`; another call goes on from there
  std::function<void(const ReplaceProgress&)> progress{};  // called every 0.2 s, on this thread
};

// The result of replace().
struct Replaced {
  std::vector<std::string> nodes;  // those that vote now
  bool changed = true;             // false if the new node voted already, and the old one did not
};

// Returns when the new node votes, after little more than max_ttl. If the call is interrupted, the other
// nodes go on to serve all clients, and the same call completes the replacement.
//
// Errors: invalid, also if the old node does not answer and `old_is_off` is not set, or while the nodes store
// a long lock (LongLocks in guard_admin.h), or if that cannot be checked; cancelled.
REDLOCK_API expected<Replaced, Error> replace(const ClientOptions& options, const ReplaceOptions& call);

}  // namespace redlock::admin
