-- The fencing counter of a lock (docs/internals/protocol.md, "Fencing tokens"). Its value is a decimal number, usually the
-- time of the last grant in microseconds. Its key does not begin with the locks' prefix. Otherwise it could be the key of a
-- lock, since a lock's name may contain any bytes. If it holds anything but a counter, scripts do not change it: it may be
-- a lock of clients with another prefix.
--
-- Numbers in Lua are doubles, and tostring rounds them to 14 digits. So scripts write numbers with %.0f, which is exact
-- below 2^53. They accept a stored counter only if it consists of digits: tonumber would also accept " 0x1f", "1e9" and "inf".
--include lock/redis/scripts/parts/fencing_floor.lua
local MAX_COUNTER = 9007199254740991
local MAX_COUNTER_DIGITS = 16
-- In microseconds for each ms of max_ttl. A proposal is limited to the node's clock plus or minus a quarter of max_ttl, so a
-- client whose clock is wrong cannot push the counter far ahead.
local PROPOSAL_SLACK = 250
local MAX_SKIPPED = 999  -- kMaxSkipped in lock/core/vote/fencing.h

-- Returns the counter's value, or nil and an error reply.
local function read_counter(key)
  local stored = redis.pcall('GET', key)
  if not stored then return 0 end
  if type(stored) ~= 'string' then return nil, stored end
  if #stored <= MAX_COUNTER_DIGITS and string.find(stored, '^%d+$') then return tonumber(stored) end
  return nil, redis.error_reply('ERR the fencing counter holds something else')
end

-- Returns the value that follows `stored`, and the number of skipped values if there are any. A step above 1 is taken only if
-- the result would be an acceptable proposal.
local function next_value(node, stored, proposal, step)
  local now_us, slack = node.now_us, node.max_ttl * PROPOSAL_SLACK
  if stored < node.floor then stored, step = node.floor, math.max(step, 1) end
  if step > 1 and stored + step > now_us + slack then step = 1 end
  local value = math.max(stored + step, now_us - slack, math.min(now_us + slack, tonumber(proposal)))
  return value, value > stored + 1 and math.min(value - stored - 1, MAX_SKIPPED) or nil
end

-- Stores next_value() and returns it. If the counter cannot be used, returns 0, nil and an error reply.
local function advance_counter(node, key, proposal, step)
  local stored, failure = read_counter(key)
  if not stored then return 0, nil, failure end
  local value, skipped = next_value(node, stored, proposal, step)
  if value > MAX_COUNTER then return 0, nil, redis.error_reply('ERR the fencing counter is at its end') end
  local set = redis.pcall('SET', key, string.format('%.0f', value), 'PX', counter_ttl(node, value, proposal))
  if set.err then return 0, nil, set end
  return value, skipped
end

-- For an extension: raises the counter to the holder's token, or renews its TTL. Ignores errors.
local function renew_counter(node, key, token)
  local stored, wanted = read_counter(key), tonumber(token)
  if not stored then return end
  if stored >= wanted then
    redis.pcall('PEXPIRE', key, counter_ttl(node, stored, wanted))
  elseif wanted <= node.limit then
    redis.pcall('SET', key, token, 'PX', counter_ttl(node, wanted, wanted))
  end
end
