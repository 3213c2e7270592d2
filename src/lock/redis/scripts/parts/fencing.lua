-- The fencing counter of a lock (docs/internals/protocol.md, "Fencing tokens"). Its value is a decimal number, usually the
-- time of the last grant in microseconds. Its key does not begin with the locks' prefix. Otherwise it could be the key of a
-- lock, since a lock's name may contain any bytes. If it holds anything but a counter, scripts do not change it: it may be
-- a lock of clients with another prefix.
--
-- Numbers in Lua are doubles, and tostring rounds them to 14 digits. So scripts write numbers with %.0f, which is exact
-- below 2^53. They accept a stored counter only if it consists of digits: tonumber would also accept " 0x1f", "1e9" and "inf".
--include lock/redis/scripts/parts/keys.lua
local MAX_COUNTER = 9007199254740991
local MAX_COUNTER_DIGITS = 16
local DIGITS = '^%d+$'
-- In microseconds for each ms of max_ttl. A proposal is limited to the node's clock plus or minus a quarter of max_ttl, so a
-- client whose clock is wrong cannot push the counter far ahead. A holder's token may be ahead by half of max_ttl.
local PROPOSAL_SLACK = 250
local TOKEN_SLACK = 500
local HOUR = 3600000
local MAX_SKIPPED = 999  -- kMaxSkipped in lock/core/vote/fencing.h

-- Returns the TTL for a counter with this value.
--
-- A node without a counter starts from its clock, less at most max_ttl/4. So the counter is redundant once the clock has
-- passed it by max_ttl. It stays for another hour in case the clock is set back.
local function counter_ttl(value, now_us, max_ttl)
  return string.format('%.0f', math.max(value - now_us, 0) / 1000 + max_ttl + HOUR)
end

-- Does what count.lua does, but adds `step` instead of 1, and never fails. A larger step is taken only if the result would be
-- an acceptable proposal. Returns the new value, and the number of skipped values if there are any. Returns 0 if the counter
-- cannot be used.
local function advance_counter(now_us, proposal, max_ttl, step)
  local key = FENCE_KEY
  local stored = redis.pcall('GET', key) or '0'
  if type(stored) ~= 'string' or #stored > MAX_COUNTER_DIGITS or not string.find(stored, DIGITS) then return 0 end
  local slack = max_ttl * PROPOSAL_SLACK
  local near = math.max(now_us - slack, math.min(now_us + slack, tonumber(proposal)))
  stored = tonumber(stored)
  if step > 1 and stored + step > now_us + slack then step = 1 end
  local value = math.max(stored + step, near)
  if value > MAX_COUNTER then return 0 end
  if redis.pcall('SET', key, string.format('%.0f', value), 'PX', counter_ttl(value, now_us, max_ttl)).err then return 0 end
  return value, value > stored + 1 and math.min(value - stored - 1, MAX_SKIPPED) or nil
end
