-- Takes a lock for a client of the agent, or changes its value or life. Leaves nothing to clean up.
--
-- KEYS[1]  the lock
-- ARGV[1]  token
-- ARGV[2]  version
-- ARGV[3]  ttl in ms
-- ARGV[4]  "1": the key's life may become shorter. Otherwise it keeps what it has, up to ARGV[6]
-- ARGV[5]  empty: a missing key is not set. Otherwise until when it is set, in ms of the node's clock; 0: no limit
-- ARGV[6]  how long a record stays, in ms
-- ARGV[7]  the record's body
-- ARGV[8]  the holder's note; empty: the stored one stays
-- ARGV[9], ARGV[10], ARGV[11]  bucket, entry and wait of value_list.lua
-- ARGV[12] "1": no majority has confirmed this write. A node that settles then refuses to lengthen the key's life
-- ARGV[13] the part of the ttl that lies after the record's key end, in ms. Unless it is 0, a repeated write lengthens the key
-- ARGV[14] indexed of value_list.lua
--
-- Returns {1, PTTL, clock} if the key has our token and the record this version; otherwise found() of
-- value_functions.lua, and nothing has changed.
--
-- A key that somebody has deleted before its time is not set again. Clients that know no records release a lock so.
--
-- A token that waited for a polling client leaves the queue. A hand-over to it would bring the lock back after its end.

--include parts/value_functions

if refuses(ARGV[2]) or holder and holder ~= ARGV[1] then return found() end
local is_first_version = tonumber(ARGV[2]) == 1
if is_first_version and redis.call('PTTL', counter) > -2 then return found() end
local left = tonumber(ARGV[3])
if not holder then
  local late = ARGV[5] == '' or ARGV[5] ~= '0' and clock > tonumber(ARGV[5])
  if late or record and clock + 2 < tonumber(string.sub(record, 31, 43)) then return found() end
  redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[3])
else
  local had = redis.call('PTTL', KEYS[1])
  if record and string.sub(record, 44, 83) == ARGV[2] and (ARGV[13] == '0' or had >= left) then return {1, had, clock} end
  if ARGV[12] == '1' and left > had and redis.call('PTTL', 'redlock:settling') > -2 then return found() end
  if ARGV[4] == '0' then left = math.max(left, math.min(had, tonumber(ARGV[6]))) end
  redis.call('PEXPIRE', KEYS[1], string.format('%.0f', left))
end
local head = string.sub(ARGV[2], 1, 30) .. string.format('%013.0f', math.max(clock + left - ARGV[13], 0))
local kept = record_ttl(left, ARGV[6])
redis.call('SET', name, head .. ARGV[2] .. ARGV[7], 'PX', kept)
if ARGV[8] == '' then
  redis.call('PEXPIRE', 'redlock:holder:' .. ARGV[1], kept)
else
  redis.call('SET', 'redlock:holder:' .. ARGV[1], ARGV[8], 'PX', kept)
end
local place = string.sub(ARGV[1], 1, 8) == 'a6e17000' and 'redlock:line:' .. KEYS[1]
local line = place and redis.pcall('GET', place)
if type(line) == 'string' and #line >= 214 and #line % 107 == 0 then
  local read = line

--include parts/queue_functions

--include parts/later_waiters

--include parts/leave_queue

--include parts/store_queue
end
local bucket, entry, wait, stay, indexed = ARGV[9], ARGV[10], ARGV[11], ARGV[6], ARGV[14]

--include parts/value_list

return {1, left, clock}
