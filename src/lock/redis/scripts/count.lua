-- Raises the lock's fencing counter on this node, after the client has got the key here. The client chooses its fencing
-- token from the counters of a majority.
--
-- Returns
--   value             the counter's new value, if it is one more than before
--   {value, skipped}  if the proposal was larger; at least `skipped` numbers lie between the old value and the new one
--   0                 the key does not have our token
local COUNTER_KEY = KEYS[2]
local TOKEN = ARGV[1]
local PROPOSAL = ARGV[2]  -- the client's clock in microseconds
local MAX_TTL = ARGV[3]

if redis.call('GET', LOCK_KEY) ~= TOKEN then return 0 end
local stored = redis.call('GET', COUNTER_KEY) or '0'
if #stored > MAX_COUNTER_DIGITS or not string.find(stored, DIGITS) then
  return redis.error_reply('ERR the fencing counter holds something else')
end
local time = redis.call('TIME')
local now_us = time[1] * 1000000 + time[2]
local slack = MAX_TTL * PROPOSAL_SLACK
local near = math.max(now_us - slack, math.min(now_us + slack, tonumber(PROPOSAL)))
local least = stored + 1
local value = math.max(least, near)
if value > MAX_COUNTER then return redis.error_reply('ERR the fencing counter is at its end') end
--include lock/redis/scripts/parts/fencing.lua
redis.call('SET', COUNTER_KEY, string.format('%.0f', value), 'PX', counter_ttl(value, now_us, MAX_TTL))
return value > least and {value, math.min(value - least, MAX_SKIPPED)} or value
