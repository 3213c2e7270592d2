-- Raises the TTL of a lock's key without changing its record, so it needs no majority.
--
-- Returns {DONE, PTTL, now} if the key has our token and a record; otherwise found() of parts/record.lua.
local TOKEN = ARGV[1]
local TTL = ARGV[2]  -- at most max_ttl
local STAY = ARGV[3]  -- how long a record stays
--include storage/redis/scripts/parts/record.lua

local owner, record_key, record, now = read_lock(TOKEN)
if owner ~= TOKEN or not record then return found(TOKEN, owner, record, now) end
local left = redis.call('PTTL', LOCK_KEY)
if left >= tonumber(TTL) then return {DONE, left, now} end
redis.call('PEXPIRE', LOCK_KEY, TTL)
local kept = record_ttl(tonumber(TTL), STAY)
redis.call('PEXPIRE', record_key, kept)
redis.call('PEXPIRE', NOTE_PREFIX .. TOKEN, kept)
return {DONE, tonumber(TTL), now}
