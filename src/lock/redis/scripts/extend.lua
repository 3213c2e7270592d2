-- Extends a lock: raises the life of its key, or sets a missing key again.
--
-- KEYS[1]  the lock
-- ARGV[1]  token
-- ARGV[2]  ttl in ms
-- ARGV[3]  "1": set the key again if it is missing
-- ARGV[4]  the longest life in ms that any key may have; 0: no limit
--
-- Returns
--   1       the key has our token and lives for at least ttl
--   0       there is no key
--   -2 - t  another token has the key, which expires in t ms
--   -1      another token has the key, which never expires
--
-- The script never shortens the key's life (rule S3 in docs/internals/protocol.md), since a delayed extension must not cancel a
-- later one. There is one exception. If a node's clock was set back, a key may live longer than any client asked for.
-- Its life is then cut to ARGV[4]. A key without an expiry stays without one.
--
-- Times are passed on as the text from ARGV, since Lua's tostring rounds numbers.
local owner = redis.call('GET', KEYS[1])
if owner == ARGV[1] then
  local left = redis.call('PTTL', KEYS[1])
  local longest = tonumber(ARGV[4])
  if left >= 0 and left < tonumber(ARGV[2]) then
    redis.call('PEXPIRE', KEYS[1], ARGV[2])
  elseif longest > 0 and left > longest then
    redis.call('PEXPIRE', KEYS[1], ARGV[4])
  end
  return 1
end
if owner then
  return -2 - redis.call('PTTL', KEYS[1])
end
if ARGV[3] == '1' then
  redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])
  return 1
end
return 0
