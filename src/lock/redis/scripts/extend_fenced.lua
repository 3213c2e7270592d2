-- Extends a lock that has a fencing token. Does what extend.lua does, and also raises the lock's counter and renews
-- its TTL.
--
-- KEYS[1]       the lock
-- KEYS[2]       its counter
-- ARGV[1..4]    as in extend.lua
-- ARGV[5]       the fencing token
-- ARGV[6]       max_ttl in ms
--
-- Returns what extend.lua returns, even if the counter could not be raised. The script extends the key first. So a
-- lease can be extended even if the server's memory is full: PEXPIRE still works then, and the counter is usually high
-- enough already.
local owner = redis.call('GET', KEYS[1])
if owner and owner ~= ARGV[1] then
  return -2 - redis.call('PTTL', KEYS[1])
end
local stored = redis.pcall('GET', KEYS[2]) or '0'
local number = type(stored) == 'string' and #stored <= 16 and string.find(stored, '^%d+$')
local time = redis.call('TIME')
local now = tonumber(time[1]) * 1000000 + tonumber(time[2])
local wanted = tonumber(ARGV[5])
if owner then
  local left = redis.call('PTTL', KEYS[1])
  local longest = tonumber(ARGV[4])
  if left >= 0 and left < tonumber(ARGV[2]) then
    redis.call('PEXPIRE', KEYS[1], ARGV[2])
  elseif longest > 0 and left > longest then
    redis.call('PEXPIRE', KEYS[1], ARGV[4])
  end
elseif ARGV[3] == '1' then
  redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])
else
  return 0
end

--include parts/counter_ttl

if number and tonumber(stored) >= wanted then
  redis.call('PEXPIRE', KEYS[2], counter_ttl(stored, now, ARGV[6]))
elseif number and wanted <= now + tonumber(ARGV[6]) * 500 then
  redis.call('SET', KEYS[2], ARGV[5], 'PX', counter_ttl(wanted, now, ARGV[6]))
end
return 1
