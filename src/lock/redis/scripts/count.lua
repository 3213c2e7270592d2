-- Raises the lock's fencing counter on this node, after the client has got the key here. The client chooses its fencing
-- token from the counters of a majority. See docs/internals/protocol.md, "Fencing tokens".
--
-- KEYS[1]  the lock
-- KEYS[2]  its counter
-- ARGV[1]  token
-- ARGV[2]  proposal: the client's clock in microseconds
-- ARGV[3]  max_ttl in ms
--
-- Returns the counter's new value: one more than before, or the proposal if that is larger. The proposal is first
-- limited to the time on the node's own clock, plus or minus a quarter of max_ttl. So a client whose clock is wrong
-- cannot push the counter far ahead.
-- Returns 0 if the key does not have our token.
--
-- Numbers in Lua are doubles, and tostring rounds them to 14 digits. So the script writes the counter with %.0f, which
-- is exact below 2^53. It accepts a stored counter only if that consists of digits: tonumber would also accept " 0x1f",
-- "1e9" and "inf".
if redis.call('GET', KEYS[1]) ~= ARGV[1] then
  return 0
end
local stored = redis.call('GET', KEYS[2]) or '0'
if #stored > 16 or not string.find(stored, '^%d+$') then
  return redis.error_reply('ERR the fencing counter holds something else')
end
local time = redis.call('TIME')
local now = tonumber(time[1]) * 1000000 + tonumber(time[2])
local slack = tonumber(ARGV[3]) * 250
local near = math.max(now - slack, math.min(now + slack, tonumber(ARGV[2])))
local value = math.max(tonumber(stored) + 1, near)
if value > 9007199254740991 then
  return redis.error_reply('ERR the fencing counter is at its end')
end

--include parts/counter_ttl

redis.call('SET', KEYS[2], string.format('%.0f', value), 'PX', counter_ttl(value, now, ARGV[3]))
return value
