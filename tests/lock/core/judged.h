// Votes with a standing, for tests that have no guard.
#pragma once

#include "lock/core/vote/judge.h"

namespace redlock::core::test {

// A vote that counts.
inline Reply judged(const Reply& reply) {
  return judge_vote(reply, Unguarded{});
}

// The vote of a settling node, which can only renew an earlier one.
inline Reply renewable(const Reply& reply = {ReplyKind::granted}) {
  const CheckResult check{.verdict = {Cause::settling, reply.time_left},
                          .only_settles = true,
                          .is_marked_master = true,
                          .is_verified = true};
  return judge_vote(reply, Guarded{.check = check, .may_renew = true});
}

}  // namespace redlock::core::test
