-- Functions for the scripts that change the wait queue. The script that includes them must define `line`, the queue
-- as a string.
--
--   cut(at)                              removes the entry that begins after byte `at`
--   count(now, proposal, max_ttl, step)  creates a fencing token as count.lua does, but adds `step` instead of 1 to
--                                        the stored counter; returns 0 if the counter cannot be used
--   check()                              the replies to the guard's check, as this node would send them to a client
--   nobody                               the first record of a queue if no client has been handed the lock
local function cut(at)
  line = string.sub(line, 1, at) .. string.sub(line, at + 108)
end
local function count(now, proposal, max_ttl, step)
  local fence = 'redlock:fence:' .. KEYS[1]
  local stored = redis.pcall('GET', fence) or '0'
  if type(stored) ~= 'string' or #stored > 16 or not string.find(stored, '^%d+$') then return 0 end
  local slack = tonumber(max_ttl) * 250
  local near = math.max(now - slack, math.min(now + slack, tonumber(proposal)))
  local value = math.max(tonumber(stored) + step, near)
  if value > 9007199254740991 then return 0 end

--include parts/counter_ttl

  if redis.pcall('SET', fence, string.format('%.0f', value), 'PX', counter_ttl(value, now, max_ttl)).err then return 0 end
  return value
end
local function check()
  local function resp(value)
    if not value then return '$-1\r\n' end
    if type(value) == 'string' then return string.format('$%d\r\n', #value) .. value .. '\r\n' end
    if value.err then return '-' .. value.err .. '\r\n' end
    local out = string.format('*%d\r\n', #value)
    for i = 1, #value do out = out .. resp(value[i]) end
    return out
  end
  local out = resp(redis.pcall('MGET', 'redlock:guard', 'redlock:settling')) .. resp(redis.pcall('TIME'))
  local both = redis.pcall('INFO', 'replication', 'stats')
  if type(both) == 'string' and string.find(both, 'evicted_keys:', 1, true) then
    -- For the receipts of repair.lua.
    local errors = redis.pcall('INFO', 'errorstats')
    for receipt in string.gmatch(type(errors) == 'string' and errors or '', 'errorstat_REDLOCK_WATCH_.-\n') do
      both = both .. receipt
    end
    return out .. resp(both)
  end
  return out .. resp(redis.pcall('INFO', 'replication')) .. resp(redis.pcall('INFO', 'stats'))
end
local nobody = string.rep('-', 107)
