-- Reads a lock and the agent's record for it. With an epoch, the node first promises to refuse all smaller ones.
--
-- Returns the whole found() of parts/record.lua.
local TOKEN = ARGV[1]  -- empty: the one that has the lock
local EPOCH = ARGV[2]  -- may be empty
local STAY = ARGV[3]  -- how long a record stays
local MARKER_TTL = ARGV[4]  -- optional: first marks the name as a counter for this long; 0 removes the marker
local SHORTENS = ARGV[5]  -- "1": the marker's TTL may become shorter
--include storage/redis/scripts/parts/record.lua

local owner, record_key, record, now = read_lock(TOKEN)
if EPOCH ~= '' and (not record or string.sub(record, 1, EPOCH_SIZE) < EPOCH) then
  local ttl = record_ttl(owner == TOKEN and redis.call('PTTL', LOCK_KEY) or 0, STAY)
  -- A full server refuses SET only as a script's first write. PEXPIRE comes first, so that held locks can still be extended.
  if owner == TOKEN then redis.call('PEXPIRE', record_key, ttl) end
  record = EPOCH .. (record and string.sub(record, KEY_END_FROM) or string.rep('0', VERSION_TO - EPOCH_SIZE))
  redis.call('SET', record_key, record, 'PX', ttl)
end
if MARKER_TTL == '0' then
  redis.call('DEL', INCR_MARKER_KEY)
elseif MARKER_TTL and (SHORTENS == '1' or redis.call('PTTL', INCR_MARKER_KEY) < tonumber(MARKER_TTL)) then
  redis.call('SET', INCR_MARKER_KEY, '1', 'PX', MARKER_TTL)
end
return found(TOKEN, owner, record, now, true)
