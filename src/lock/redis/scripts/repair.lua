-- Marks a node as ready, and makes it settle if it may have forgotten locks. See docs/internals/protocol.md, "Guard".
--
-- KEYS[1]  redlock:guard
-- KEYS[2]  redlock:settling
-- ARGV[1]  the new mark
-- ARGV[2]  what to do, see below
-- ARGV[3]  number of nodes
-- ARGV[4]  max_ttl in ms
-- ARGV[5]  deployment
-- ARGV[6]  grace in ms
-- ARGV[7]  for remark, init and repair: the mark that is expected; "": none
-- ARGV[8]  for repair: the list of nodes that is expected; "": none
-- ARGV[9]  for a node that may evict keys: the error code of its receipt, and its count of evicted keys; "": none
--
-- settle       makes the node settle, unless it has the new mark: then another client has done this already
-- again        makes the node settle in any case
-- endless      lets a node that settles for longer than that settle anew
-- remark       replaces the mark if it is the expected one; the node does not settle
-- init         does what remark does, and ends settling: the operator says that the node is new
-- reconfigure  makes the node settle, even if its mark has other deployment settings
-- repair       does the same, but only while the node settles and has the expected mark and list
--
-- Returns 1: done. 0: not needed. -1: the node's mark has other deployment settings.
--
-- With ARGV[9], "done" is an error with that code. INFO errorstats then lists it until the statistics are reset. The
-- count is confirmed first: after a reset, an older count could come to fit by the eviction of the settling key.
--
-- How long the node settles depends on max_ttl: the given one or that of the old mark, whichever is larger. If the
-- node is settling already, the time is never shortened. The settling key is written before the mark. So if the
-- second write fails, the node still settles.
local mark, what = ARGV[1], ARGV[2]
-- As in the guard's check, a key of another type is no mark.
local old = redis.call('MGET', KEYS[1])[1]
local done, receipt, evicted = 1, string.match(ARGV[9] or '', '^(%S+) (%d+)$')
if receipt then
  if string.match(redis.call('INFO', 'stats'), 'evicted_keys:(%d+)') ~= evicted then
    return redis.error_reply('OOM the server is evicting keys')
  end
  done = redis.error_reply(receipt .. ' is not a failure: it lets redlock detect CONFIG RESETSTAT')
end
if what == 'remark' then
  if old ~= ARGV[7] then return 0 end
  redis.call('SET', KEYS[1], mark)
  return 1
end
if what == 'init' then
  if (old or '') ~= ARGV[7] then return 0 end
  redis.call('DEL', KEYS[2])
  redis.call('SET', KEYS[1], mark)
  return done
end
if what == 'repair' then
  local list = redis.call('GET', 'redlock:voters') or ''
  if old ~= ARGV[7] or list ~= ARGV[8] or redis.call('PTTL', KEYS[2]) < 0 then return 0 end
  what = 'reconfigure'
end
local max_ttl = tonumber(ARGV[4])
if old then
  local nodes, ttl, name = string.match(old, '^redlock1 %x+ %x+ (%d+) (%d+) (%S+) %d+$')
  if what ~= 'reconfigure' and (nodes ~= ARGV[3] or ttl ~= ARGV[4] or name ~= ARGV[5]) then return -1 end
  if ttl and tonumber(ttl) > max_ttl then max_ttl = tonumber(ttl) end
  if what == 'settle' and old == mark then return 0 end
end
local life = math.ceil(max_ttl * 1.01) + 2 + tonumber(ARGV[6])
local time = redis.call('TIME')
local left = redis.call('PTTL', KEYS[2])
if what == 'endless' and left <= life then return 0 end
if what == 'endless' or left < life then
  local ends = tonumber(time[1]) * 1000 + math.floor(tonumber(time[2]) / 1000) + life
  -- A node that restarts with full memory must settle too, or its locks could never be extended or released. Redis
  -- lets a script exceed maxmemory once it has run any write command, even on a missing key.
  if old and not receipt then redis.pcall('PEXPIRE', KEYS[2], string.format('%.0f', life)) end
  redis.call('SET', KEYS[2], string.format('%.0f', ends), 'PX', string.format('%.0f', life))
end
redis.call('SET', KEYS[1], mark)
return done
