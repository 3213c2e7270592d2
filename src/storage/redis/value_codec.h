// Executes the agent's requests (storage/core/value_request.h) on Redis, with the scripts in scripts/.
#pragma once

#include "lock/redis/scripts.h"

namespace redlock::redis {

// Makes the Redis connections of this process understand a core::ValueRequest.
void install_value_codec();

// These scripts may write several keys, the lock's own first.
extern const Script &kValueReadScript, &kValueWriteScript, &kValueReleaseScript, &kValueLengthenScript;

}  // namespace redlock::redis
