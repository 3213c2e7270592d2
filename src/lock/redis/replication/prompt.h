// The commands that make a master's replicas acknowledge their offsets, and that read them
// (lock/core/guard/replica_proof.h).
#pragma once

#include <span>
#include <string>

#include "lock/core/guard/replica_proof.h"
#include "lock/redis/codec.h"

namespace redlock::redis {

// Returns the number of replies.
int append_prompt(std::string& out, const Tag& tag, const core::Prompt& prompt);
// The caller must set the times of the reading.
core::PromptAnswer read_prompt_answer(const core::Prompt& prompt, std::span<const Value> replies);

}  // namespace redlock::redis
