-- Takes a lock for a client of the agent, or changes its value or TTL. Leaves nothing to clean up.
--
-- Returns {DONE, PTTL, now} if the key has our token and the record this version; otherwise found() of parts/record.lua,
-- and nothing has changed.
local TOKEN = ARGV[1]
local VERSION = ARGV[2]
local TTL = ARGV[3]
local SHORTENS = ARGV[4]  -- "1": the key's TTL may become shorter. Otherwise it keeps what it has, up to STAY
local SETS_UNTIL = ARGV[5]  -- until when, by the node's clock, a missing key is set; 0: no limit; empty: it is not set
local STAY = ARGV[6]  -- how long a record stays
local BODY = ARGV[7]
local NOTE = ARGV[8]  -- the holder's note; empty: the stored one stays
local UNCONFIRMED = ARGV[9]  -- "1": no majority has confirmed this write, so a settling node refuses a longer TTL or a REST
local REST = ARGV[10]  -- the part of TTL after the record's key_end. Unless it is 0, a repeated write lengthens the key
local CLOCK_TOLERANCE = 2
--include storage/redis/scripts/parts/record.lua

local token = TOKEN
local owner, record_key, record, now = read_lock(token)
if refuses(record, VERSION) or owner and owner ~= token then return found(token, owner, record, now) end
local is_first_version = tonumber(VERSION) == 1
if is_first_version and redis.call('PTTL', INCR_MARKER_KEY) > NO_SUCH_KEY then return found(token, owner, record, now) end

local left = tonumber(TTL)
if not owner then
  local is_late = SETS_UNTIL == '' or SETS_UNTIL ~= '0' and now > tonumber(SETS_UNTIL)
  -- A key that somebody has deleted before its time is not set again. Clients that know no records release a lock so.
  if is_late or record and now + CLOCK_TOLERANCE < tonumber(string.sub(record, KEY_END_FROM, KEY_END_TO)) then
    return found(token, owner, record, now)
  end
  redis.call('SET', LOCK_KEY, token, 'PX', TTL)
else
  local had = redis.call('PTTL', LOCK_KEY)
  if record and string.sub(record, VERSION_FROM, VERSION_TO) == VERSION and (REST == '0' or had >= left) then
    return {DONE, had, now}
  end
  if UNCONFIRMED == '1' and (left > had or REST ~= '0') and redis.call('PTTL', SETTLING_KEY) > NO_SUCH_KEY then
    return found(token, owner, record, now)
  end
  if SHORTENS == '0' then left = math.max(left, math.min(had, tonumber(STAY))) end
  redis.call('PEXPIRE', LOCK_KEY, string.format('%.0f', left))
end

local key_end, kept = string.format('%013.0f', math.max(now + left - REST, 0)), record_ttl(left, STAY)
redis.call('SET', record_key, promised(record, VERSION) .. key_end .. VERSION .. BODY, 'PX', kept)
if NOTE == '' then
  redis.call('PEXPIRE', NOTE_PREFIX .. token, kept)
else
  redis.call('SET', NOTE_PREFIX .. token, NOTE, 'PX', kept)
end

-- A token that waited for a polling client leaves the queue. A hand-over to it would bring the lock back after it expires.
if string.sub(token, 1, POLLER_MARK_SIZE) == POLLER_MARK then
  local stored = redis.pcall('GET', QUEUE_KEY)
  if type(stored) == 'string' and #stored >= ONE_ENTRY_SIZE and #stored % RECORD_SIZE == 0 then
    --include lock/redis/scripts/parts/leave_queue.lua
    local queue = {key = QUEUE_KEY, stored = stored, records = stored}
    leave_queue(queue, token)
    store_queue(queue)
  end
end
return {DONE, left, now}
