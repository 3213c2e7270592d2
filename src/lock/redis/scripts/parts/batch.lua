-- A batch executes one kind of request for each lock in KEYS (lock/core/messages/batch.h).
--
-- It returns a position in KEYS and a result for each lock whose result may not be the usual one. The result is nil if the
-- request failed, and must be repeated alone. After an error reply, all are repeated.
--include lock/redis/scripts/parts/keys.lua
local TOKENS = ARGV[1]  -- concatenated

local function token_at(position)
  return string.sub(TOKENS, TOKEN_SIZE * (position - 1) + 1, TOKEN_SIZE * position)
end

local function name_at(position)
  return IN_SLOT and string.sub(KEYS[position], #TAG + 1) or KEYS[position]
end

local results = {}
local function report(position, result)
  results[#results + 1] = position
  results[#results + 1] = result
end
