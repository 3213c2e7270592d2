-- Reads a lock and the agent's record for it. With an epoch, the node first promises to refuse all smaller ones.
--
-- KEYS[1]  the lock
-- ARGV[1]  token; empty: the one that has the lock
-- ARGV[2]  the epoch, or empty
-- ARGV[3]  how long a record stays, in ms
-- ARGV[4]  optional: first marks the name as a counter for this time in ms; 0 removes the marker
-- ARGV[5]  "1": the marker's TTL may become shorter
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
if ARGV[4] == '0' then
  redis.call('DEL', counter)
elseif ARGV[4] and (ARGV[5] == '1' or redis.call('PTTL', counter) < tonumber(ARGV[4])) then
  redis.call('SET', counter, '1', 'PX', ARGV[4])
end
return found(true)
