-- Reads a lock and the agent's record for it. With an epoch, the node first promises to refuse all smaller ones.
--
-- KEYS[1]  the lock
-- ARGV[1]  token; empty: the one that has the lock
-- ARGV[2]  the epoch, or empty
-- ARGV[3]  how long a record stays, in ms
--
-- Returns found(true) of value_functions.lua.
--
-- A full server refuses SET only as a script's first write. PEXPIRE comes first, so that held locks can still be extended.

--include parts/value_functions

if ARGV[2] ~= '' and (not record or string.sub(record, 1, 30) < ARGV[2]) then
  local ttl = record_ttl(holder == ARGV[1] and redis.call('PTTL', KEYS[1]) or 0, ARGV[3])
  if holder == ARGV[1] then redis.call('PEXPIRE', name, ttl) end
  record = ARGV[2] .. (record and string.sub(record, 31) or string.rep('0', 53))
  redis.call('SET', name, record, 'PX', ttl)
end
return found(true)
