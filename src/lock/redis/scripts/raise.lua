-- Raises a lock's fencing counter to the holder's fencing token. So this node gives later holders larger tokens.
--
-- Returns the counter's value afterwards, at least 1. The counter is not raised if the token is too far ahead of the node's
-- own clock. Returns MISSING or HELD if we do not hold the lock here. The counter is not changed then.
local COUNTER_KEY = KEYS[2]
local TOKEN = ARGV[1]
local FENCING_TOKEN = ARGV[2]
local MAX_TTL = ARGV[3]
--include lock/redis/scripts/parts/shared_lock.lua

local owner = redis.call('GET', LOCK_KEY)
local is_shared = owner and string.sub(owner, 1, SHARED_HEADER_SIZE) == SHARED_HEADER
if owner ~= TOKEN and not (is_shared and string.find(owner, TOKEN, SHARES_FROM, true)) then
  return owner and HELD or MISSING
end
local stored = redis.call('GET', COUNTER_KEY) or '0'
if #stored > MAX_COUNTER_DIGITS or not string.find(stored, DIGITS) then
  return redis.error_reply('ERR the fencing counter holds something else')
end
local time = redis.call('TIME')
local now_us = time[1] * 1000000 + time[2]
local value, wanted = tonumber(stored), tonumber(FENCING_TOKEN)
if value < wanted and wanted <= now_us + MAX_TTL * TOKEN_SLACK then
  --include lock/redis/scripts/parts/fencing.lua
  redis.call('SET', COUNTER_KEY, FENCING_TOKEN, 'PX', counter_ttl(wanted, now_us, MAX_TTL))
  return wanted
end
return math.max(value, 1)
