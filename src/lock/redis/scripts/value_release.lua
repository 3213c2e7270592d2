-- Releases a lock for a client of the agent, unless its record has a larger epoch or version.
--
-- KEYS[1]     the lock
-- ARGV[1..5]  as for release.lua
-- ARGV[6]     version
-- ARGV[7]     the body of a record that stays as a tombstone; empty: the record is deleted
-- ARGV[8]     how long a record stays, in ms
-- ARGV[9]     bucket of value_list.lua
--
-- Returns {1, 0, clock} if the key had our token; otherwise found() of value_functions.lua, as it was before.

--include parts/value_functions

if refuses(ARGV[6]) then return found() end
local reply = holder == ARGV[1] and {1, 0, clock} or found()
local function release()

--include release
end
release()
if ARGV[7] == '' then
  redis.call('DEL', name, 'redlock:holder:' .. ARGV[1])
else
  redis.call('DEL', 'redlock:holder:' .. ARGV[1])
  redis.call('SET', name, string.sub(ARGV[6], 1, 30) .. '0000000000000' .. ARGV[6] .. ARGV[7], 'PX', ARGV[8])
end
local bucket, entry, wait, stay, indexed, left = ARGV[9], '', 0, ARGV[8], '', 0

--include parts/value_list

return reply
