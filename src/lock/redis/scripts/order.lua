-- Marks a node as ready, and makes it settle if it may have forgotten locks. See docs/internals/protocol.md, "Guard".
--
-- The actions are:
-- settle       makes the node settle, unless it has the new mark: then another client has done this already
-- again        makes the node settle in any case
-- endless      lets a node that settles for longer than that settle anew
-- remark       replaces the mark if it is the expected one; the node does not settle
-- init         does what remark does, and ends settling: the operator says that the node is new
-- reconfigure  makes the node settle, even if its mark has other deployment settings
-- reclaim      does the same, but only while the node settles and has the expected mark and list
--
-- Returns DONE, UNNEEDED, or MISMATCHED if the node's mark has other deployment settings.
--
-- With a RECEIPT, DONE is an error with that code. INFO errorstats then lists it until the statistics are reset. The
-- count is confirmed first: after a reset, an older count could come to fit by the eviction of the settling key.
--
-- How long the node settles depends on max_ttl: the given one or that of the old mark, whichever is larger. If the
-- node is settling already, the time is never shortened. The settling key is written before the replica record and
-- the mark. So if a later write fails, the node still settles.
local MARK_KEY = KEYS[1]  -- GUARD_KEY
local QUARANTINE_KEY = KEYS[2]  -- SETTLING_KEY
local RECORD_KEY = KEYS[3]  -- the replica record; only if it changes
local NEW_MARK = ARGV[1]
local ACTION = ARGV[2]
local NODES = ARGV[3]  -- this and the next two are the deployment settings
local MAX_TTL = ARGV[4]
local DEPLOYMENT = ARGV[5]
local GRACE = ARGV[6]
local EXPECTED_MARK = ARGV[7]  -- for remark, init and reclaim; empty: none
local EXPECTED_LIST = ARGV[8]  -- of the voting nodes, for reclaim; empty: none
local RECEIPT = ARGV[9]  -- for a node that may evict keys: an error code, and its count of evicted keys; empty: none
local EXPECTED_RECORD = ARGV[10]  -- every action is unneeded if the record differs; empty: none; '*': any
local NEW_RECORD = ARGV[11]  -- empty: none
local UNNEEDED = 0
local MISMATCHED = -1
--include lock/redis/scripts/parts/keys.lua

local action = ACTION
-- As in the guard's check, a key of another type is no mark.
local old = redis.call('MGET', MARK_KEY)[1]
local done, receipt, evicted = DONE, string.match(RECEIPT or '', '^(%S+) (%d+)$')
if receipt then
  if string.match(redis.call('INFO', 'stats'), 'evicted_keys:(%d+)') ~= evicted then
    return redis.error_reply('OOM the server is evicting keys')
  end
  done = redis.error_reply(receipt .. ' is not a failure: it lets redlock detect CONFIG RESETSTAT')
end

if RECORD_KEY and EXPECTED_RECORD ~= '*' and (redis.call('MGET', RECORD_KEY)[1] or '') ~= EXPECTED_RECORD then return UNNEEDED end

-- After the deletion, Redis lets the script exceed maxmemory.
local function store()
  if RECORD_KEY then
    redis.call('DEL', RECORD_KEY)
    if NEW_RECORD ~= '' then redis.call('SET', RECORD_KEY, NEW_RECORD) end
  end
  redis.call('SET', MARK_KEY, NEW_MARK)
end

if action == 'remark' then
  if old ~= EXPECTED_MARK then return UNNEEDED end
  store()
  return DONE
end
if action == 'init' then
  if (old or '') ~= EXPECTED_MARK then return UNNEEDED end
  redis.call('DEL', QUARANTINE_KEY)
  store()
  return done
end
if action == 'reclaim' then
  local list = redis.call('GET', VOTERS_KEY) or ''
  if old ~= EXPECTED_MARK or list ~= EXPECTED_LIST or redis.call('PTTL', QUARANTINE_KEY) < 0 then return UNNEEDED end
  action = 'reconfigure'
end

local max_ttl = tonumber(MAX_TTL)
if old then
  local nodes, ttl, name = string.match(old, '^redlock1 %x+ %x+ (%d+) (%d+) (%S+) %d+$')
  if action ~= 'reconfigure' and (nodes ~= NODES or ttl ~= MAX_TTL or name ~= DEPLOYMENT) then return MISMATCHED end
  if ttl and tonumber(ttl) > max_ttl then max_ttl = tonumber(ttl) end
  if action == 'settle' and old == NEW_MARK then return UNNEEDED end
end

local duration = math.ceil(max_ttl * DRIFT_FACTOR) + DRIFT_MARGIN + tonumber(GRACE)
local time = redis.call('TIME')
local left = redis.call('PTTL', QUARANTINE_KEY)
if action == 'endless' and left <= duration then return UNNEEDED end
if action == 'endless' or left < duration then
  local expiry = tonumber(time[1]) * 1000 + math.floor(tonumber(time[2]) / 1000) + duration
  -- A node that restarts with full memory must settle too, or its locks could never be extended or released. Redis
  -- lets a script exceed maxmemory once it has run any write command, even on a missing key.
  if old and not receipt then redis.pcall('PEXPIRE', QUARANTINE_KEY, string.format('%.0f', duration)) end
  redis.call('SET', QUARANTINE_KEY, string.format('%.0f', expiry), 'PX', string.format('%.0f', duration))
end
store()
return done
