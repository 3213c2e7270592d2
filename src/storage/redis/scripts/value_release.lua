-- Releases a lock for a client of the agent, unless its record has a larger epoch or version.
--
-- Returns {DONE, 0, now} if the key had our token; otherwise found() of parts/record.lua, as it was before.
local TOKEN = ARGV[1]  -- the first five arguments are those of release.lua
local VERSION = ARGV[6]
local TOMBSTONE = ARGV[7]  -- the body of a record that stays; empty: the record is deleted
local STAY = ARGV[8]  -- how long a record stays
local NO_KEY_END = '0000000000000'
--include storage/redis/scripts/parts/record.lua

local owner, record_key, record, now = read_lock(TOKEN)
if refuses(record, VERSION) then return found(TOKEN, owner, record, now) end
local reply = owner == TOKEN and {DONE, 0, now} or found(TOKEN, owner, record, now)

local function release()
  --include lock/redis/scripts/release.lua
end
local released = release()
if type(released) == 'table' then released[2], reply = reply, released end  -- own_reply of parts/message.lua

if TOMBSTONE == '' then
  redis.call('DEL', record_key, NOTE_PREFIX .. TOKEN)
else
  redis.call('DEL', NOTE_PREFIX .. TOKEN)
  redis.call('SET', record_key, promised(record, VERSION) .. NO_KEY_END .. VERSION .. TOMBSTONE, 'PX', STAY)
end
return reply
