-- The agent's record for a token. storage/core/value.h explains its fields, which have no separators:
--
--   promised key_end version body
--
-- A version begins with its epoch. All numbers have fixed widths, so that they can be compared as text.
--include lock/redis/scripts/parts/queue.lua
local EPOCH_SIZE = 30
local KEY_END_FROM = EPOCH_SIZE + 1
local KEY_END_TO = EPOCH_SIZE + 13
local VERSION_FROM = KEY_END_TO + 1
local VERSION_TO = AGENT_BODY_FROM - 1

local INCR_MARKER_KEY = AGENT_RECORD_PREFIX .. 'counter:' .. LOCK_NAME  -- exists while the name is used with INCR
local POLLER_MARK = 'a6e17000'  -- begins the token of an agent that waits for a polling client
local POLLER_MARK_SIZE = 8
local MAX_NOTE_SIZE = 4096
local CONTESTED_FLAG = 1
local COUNTER_FLAG = 2

-- Returns the value of the lock's key, the key of the token's record, that record, and the node's clock. What is missing is
-- false. An empty token stands for the one that has the lock.
local function read_lock(token)
  local owner = redis.call('GET', LOCK_KEY)
  local record_key = token ~= '' and token or owner and #owner == TOKEN_SIZE and owner
  record_key = record_key and AGENT_RECORD_PREFIX .. record_key
  local record = record_key and redis.call('GET', record_key)
  local time = redis.call('TIME')
  return owner, record_key, record, time[1] * 1000 + math.floor(time[2] / 1000)
end

-- The epoch that the record promises once it has this version.
local function promised(record, version)
  local epoch, before = string.sub(version, 1, EPOCH_SIZE), record and string.sub(record, 1, EPOCH_SIZE)
  return before and before > epoch and before or epoch
end

local function refuses(record, version)
  if record and string.sub(record, VERSION_FROM, VERSION_TO) > version then return true end
  return record and string.sub(record, 1, EPOCH_SIZE) > string.sub(version, 1, EPOCH_SIZE)
end

-- How long to keep the record of a key with this TTL: for `stay`, or that much beyond a long key.
local function record_ttl(left, stay)
  return left > tonumber(stay) and string.format('%.0f', left + stay) or stay
end

-- Returns the reply {HELD or MISSING, PTTL, now, text of core::Found}. Unless `is_whole`, the text has neither the record's
-- body nor the holder's note.
local function found(token, owner, record, now, is_whole)
  local shown_owner, left, note, contested, waiting = string.rep('0', TOKEN_SIZE), -1, '', false, 0
  if owner then
    shown_owner = #owner == TOKEN_SIZE and owner or string.rep('f', TOKEN_SIZE)
    left = redis.call('PTTL', LOCK_KEY)
    local has_record = (token == '' or token == owner) and record or
      redis.call('PTTL', AGENT_RECORD_PREFIX .. shown_owner) > NO_SUCH_KEY
    contested = not has_record and string.sub(shown_owner, 1, POLLER_MARK_SIZE) ~= POLLER_MARK
    note = is_whole and redis.pcall('GET', NOTE_PREFIX .. shown_owner)
    if type(note) ~= 'string' or #note > MAX_NOTE_SIZE then note = '' end
  end
  local queue = redis.pcall('GET', QUEUE_KEY)
  if type(queue) == 'string' and #queue % RECORD_SIZE == 0 then
    for at = RECORD_SIZE, #queue - RECORD_SIZE, RECORD_SIZE do
      if (tonumber(string.sub(queue, at + EXPIRY_FROM, at + EXPIRY_TO)) or 0) > now then
        waiting = waiting + 1
        contested = contested or string.sub(queue, at + TOKEN_FROM, at + TOKEN_FROM + POLLER_MARK_SIZE - 1) ~= POLLER_MARK
      end
    end
    local later = #queue >= HALF_FULL_SIZE and redis.pcall('GET', LATER_KEY)
    if type(later) == 'string' then waiting = waiting + math.floor(#later / LINE_SIZE) end
  end
  local shown = record and (is_whole and record or string.sub(record, 1, VERSION_TO)) or ''
  local flags = (contested and CONTESTED_FLAG or 0) + (redis.call('PTTL', INCR_MARKER_KEY) > NO_SUCH_KEY and COUNTER_FLAG or 0)
  local counts = string.format('%d%07d%07d', flags, waiting, #shown)
  return {owner and HELD or MISSING, left, now, shown_owner .. counts .. shown .. note}
end
