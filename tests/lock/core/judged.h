// Votes with a standing, for tests that have no guard.
#pragma once

#include "lock/core/guard/replica_proof.h"
#include "lock/core/vote/judge.h"

namespace redlock::core::test {

// The proof of a node without replicas.
inline Proof proven() {
  return ReplicaProof().proof_of_latest(true);
}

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
  return judge_vote(reply, Guarded{.proof = proven(), .check = check, .may_renew = true});
}

}  // namespace redlock::core::test
