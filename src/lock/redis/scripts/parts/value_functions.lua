-- The beginning of the scripts for the agent's records (lock/core/messages/value.h has their format).
--
-- KEYS[1]  the lock
-- ARGV[1]  token; empty: the one that has the lock
--
-- Defines
--   holder          the value of the lock's key, or false
--   name, record    the key of the token's record, and its text or false
--   counter         the key that exists while the name is used with INCR
--   clock           the node's time in ms
--   refuses(v)      whether the record refuses a write of version v
--   record_ttl(left, stay)  how long to keep the record of a key with this TTL: `stay`, or beyond a long key
--   found(whole)    the reply {-1 or 0, PTTL, clock, text of core::Found}; -1: the key exists. Without `whole`, the
--                   text has neither the record's body nor the holder's note
local holder = redis.call('GET', KEYS[1])
local name = ARGV[1] ~= '' and ARGV[1] or holder and #holder == 32 and holder
name = name and 'redlock:value1:' .. name
local record = name and redis.call('GET', name)
local counter = 'redlock:value1:counter:' .. KEYS[1]
local clock = redis.call('TIME')
clock = clock[1] * 1000 + math.floor(clock[2] / 1000)
local function refuses(version)
  return record and (string.sub(record, 1, 30) > string.sub(version, 1, 30) or string.sub(record, 44, 83) > version)
end
local function record_ttl(left, stay)
  return left > tonumber(stay) and string.format('%.0f', left + stay) or stay
end
local function found(whole)
  local owner, left, note, contested, waiting = string.rep('0', 32), -1, '', false, 0
  if holder then
    owner = #holder == 32 and holder or string.rep('f', 32)
    left = redis.call('PTTL', KEYS[1])
    local has_record = (ARGV[1] == '' or ARGV[1] == holder) and record or redis.call('PTTL', 'redlock:value1:' .. owner) > -2
    contested = not has_record and string.sub(owner, 1, 8) ~= 'a6e17000'
    note = whole and redis.pcall('GET', 'redlock:holder:' .. owner)
    if type(note) ~= 'string' or #note > 4096 then note = '' end
  end
  local line = redis.pcall('GET', 'redlock:line:' .. KEYS[1])
  if type(line) == 'string' and #line % 107 == 0 then
    for at = 107, #line - 107, 107 do
      if (tonumber(string.sub(line, at + 90, at + 102)) or 0) > clock then
        waiting = waiting + 1
        contested = contested or string.sub(line, at + 35, at + 42) ~= 'a6e17000'
      end
    end
    local later = #line >= 3531 and redis.pcall('GET', 'redlock:queue2:' .. KEYS[1])
    if type(later) == 'string' then waiting = waiting + math.floor(#later / 67) end
  end
  local shown = record and (whole and record or string.sub(record, 1, 83)) or ''
  local flags = (contested and 1 or 0) + (redis.call('PTTL', counter) > -2 and 2 or 0)
  local counts = string.format('%d%07d%07d', flags, waiting, #shown)
  return {holder and -1 or 0, left, clock, owner .. counts .. shown .. note}
end
