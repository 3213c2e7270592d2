-- Extends a lock that has a fencing token. Does what extend.lua does, and also raises the lock's counter and renews
-- its TTL.
--
-- Returns what extend.lua returns, even if the counter could not be raised. The script extends the key first. So a
-- lease can be extended even if the server's memory is full: PEXPIRE still works then, and the counter is usually high
-- enough already.
local COUNTER_KEY = KEYS[2]
local TOKEN = ARGV[1]
local TTL = ARGV[2]
local RESTORE = ARGV[3]
local TTL_LIMIT = ARGV[4]
local FENCING_TOKEN = ARGV[5]
local MAX_TTL = ARGV[6]

local owner = redis.call('GET', LOCK_KEY)
if owner and owner ~= TOKEN then return -2 - redis.call('PTTL', LOCK_KEY) end
local stored = redis.pcall('GET', COUNTER_KEY) or '0'
local is_counter = type(stored) == 'string' and #stored <= MAX_COUNTER_DIGITS and string.find(stored, DIGITS)
local time = redis.call('TIME')
local now_us = time[1] * 1000000 + time[2]
if owner then
  local left = redis.call('PTTL', LOCK_KEY)
  local limit = tonumber(TTL_LIMIT)
  if left >= 0 and left < tonumber(TTL) then
    redis.call('PEXPIRE', LOCK_KEY, TTL)
  elseif limit > 0 and left > limit then
    redis.call('PEXPIRE', LOCK_KEY, TTL_LIMIT)
  end
elseif RESTORE == '1' then
  redis.call('SET', LOCK_KEY, TOKEN, 'NX', 'PX', TTL)
else
  return MISSING
end

--include lock/redis/scripts/parts/fencing.lua
local wanted = tonumber(FENCING_TOKEN)
if is_counter and tonumber(stored) >= wanted then
  redis.call('PEXPIRE', COUNTER_KEY, counter_ttl(stored, now_us, MAX_TTL))
elseif is_counter and wanted <= now_us + MAX_TTL * TOKEN_SLACK then
  redis.call('SET', COUNTER_KEY, FENCING_TOKEN, 'PX', counter_ttl(wanted, now_us, MAX_TTL))
end
return DONE
