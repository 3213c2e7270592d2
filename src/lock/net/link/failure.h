// The reason why a node has no connection, in three forms: as the reply that requests to this node get, as
// text for errors, and as a log line.
#pragma once

#include <string>
#include <utility>

#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"

namespace redlock::net {

// Makes the reply for a request that the node may or may not have executed.
[[nodiscard]] inline core::Reply unknown(Cause cause) {
  return {core::ReplyKind::unknown, cause, core::kNoTimeLeft};
}

struct Failure {
  core::Reply reply;            // to waiting requests, and to new ones while the node is down
  std::string text;             // for errors and reports
  std::string log_line;         // empty if it would only repeat the log
  bool protocol_error = false;  // the server sent something that no Redis server sends

  Failure(core::Reply why, const std::string& what) : Failure(why, what, what) {}
  Failure(core::Reply why, std::string what, std::string line)
      : reply(why), text(std::move(what)), log_line(std::move(line)) {}
};

}  // namespace redlock::net
