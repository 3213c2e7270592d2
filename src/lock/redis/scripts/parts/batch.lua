-- A batch executes one kind of request for each lock in KEYS (lock/core/messages/batch.h).
--
-- It returns a position in KEYS and a result for each lock whose result may not be the usual one. The result is nil if the
-- request failed, and must be repeated alone. After an error reply, all are repeated.
--include lock/redis/scripts/parts/keys.lua
local TOKENS = ARGV[1]  -- concatenated
-- For the lock at position `i`.
local ITS_TOKEN = string.sub(TOKENS, TOKEN_SIZE * (i - 1) + 1, TOKEN_SIZE * i)
local ITS_NAME = (IN_SLOT and string.sub(KEYS[i], #TAG + 1) or KEYS[i])

local results = {}
local function report(position, result)
  results[#results + 1] = position
  results[#results + 1] = result
end
