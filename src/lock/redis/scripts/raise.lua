-- Raises a lock's fencing counter to the holder's fencing token. So this node gives later holders larger tokens.
--
-- KEYS[1]  the lock
-- KEYS[2]  its counter
-- ARGV[1]  token
-- ARGV[2]  the value
-- ARGV[3]  max_ttl in ms
--
-- Returns the counter's value afterwards, at least 1. The counter is not raised if the new value is more than half of
-- max_ttl ahead of the node's own clock.
-- Returns 0 if there is no key, and -1 if the key has another token. The counter is not changed then.
local owner = redis.call('GET', KEYS[1])
local shares = owner and string.sub(owner, 1, 8) == 'shared1\n'
if owner ~= ARGV[1] and not (shares and string.find(owner, ARGV[1], 9, true)) then
  return owner and -1 or 0
end
local stored = redis.call('GET', KEYS[2]) or '0'
if #stored > 16 or not string.find(stored, '^%d+$') then
  return redis.error_reply('ERR the fencing counter holds something else')
end
local time = redis.call('TIME')
local now = tonumber(time[1]) * 1000000 + tonumber(time[2])
local value = tonumber(stored)
local wanted = tonumber(ARGV[2])

--include parts/counter_ttl

if value < wanted and wanted <= now + tonumber(ARGV[3]) * 500 then
  redis.call('SET', KEYS[2], ARGV[2], 'PX', counter_ttl(wanted, now, ARGV[3]))
  return wanted
end
return math.max(value, 1)
