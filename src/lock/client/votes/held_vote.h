// A node's vote that the client has received, but not yet passed to the machine that asked for it.
#pragma once

#include <string>

#include "lock/client/interface/host.h"
#include "lock/core/messages/reply.h"
#include "lock/core/vote/judge.h"

namespace redlock::client {

struct HeldVote {
  core::Node node{};
  RequestTag tag;
  core::Reply reply;
  core::Instant asked;
  std::string text;
  core::Proof proof = core::Proof::missing();
};

}  // namespace redlock::client
