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
--include lock/redis/scripts/parts/fencing.lua
local time = redis.call('TIME')
local value, skipped, failure = advance_counter(read_floor(time[1] * 1000000 + time[2], MAX_TTL), COUNTER_KEY, PROPOSAL, 1)
return failure or skipped and {value, skipped} or value
