-- The two directories of long locks. Both are spread over several strings, by the token, with a line per lock.
--
-- The index has lines "END TOKEN VERSION KEY" that last as long as the keys, with KEY escaped.
-- The list of refreshed locks has lines "OVERDUE TOKEN KEY" in the order of their times, with KEY in hexadecimal digits.
--
-- Below, `bucket` is the token's bucket in the index, and `stay` is how long a record stays.
--include lock/redis/scripts/parts/keys.lua
local INDEX_PREFIX = TAG .. 'redlock:index1:'
local REFRESHES_PREFIX = TAG .. 'redlock:long1:'
local REFRESH_LISTS = 64
local AGENT_KEY = TAG .. 'redlock:agent'
local AGENT_TIMEOUT_IN_STAYS = 4
-- These are added to the position of a line's first byte.
local LISTED_TIME_TO = 12
local LISTED_TOKEN_FROM = 14
local LISTED_TOKEN_TO = 45
local REFRESHED_KEY_FROM = 47
local INDEXED_KEY_FROM = 88

local function without_token(lines, token)
  local at = string.find(lines, ' ' .. token .. ' ', 1, true)
  if not at then return lines end
  return string.sub(lines, 1, at - LISTED_TOKEN_FROM) .. string.sub(lines, string.find(lines, '\n', at, true) + 1)
end

-- `indexed` is "VERSION KEY", or empty if the lock leaves the index. `left` is the TTL of its key.
local function update_index(token, bucket, now, stay, indexed, left)
  local key = INDEX_PREFIX .. bucket
  local before = redis.call('GET', key) or ''
  local lines = without_token(before, token)
  if indexed ~= '' then
    -- A new long lock shows that an agent is running, before its audit says so (value_index.lua).
    if lines == before then redis.call('SET', AGENT_KEY, '1', 'PX', string.format('%.0f', AGENT_TIMEOUT_IN_STAYS * stay)) end
    lines = lines .. string.format('%013.0f %s ', now + left, token) .. indexed .. '\n'
  end
  if lines == '' then
    redis.call('DEL', key)
  elseif lines ~= before then
    redis.call('SET', key, lines, 'PX', string.format('%.0f', math.max(redis.call('PTTL', key), left, 1)))
  end
end

-- `refreshed` is the lock's KEY, or empty if the lock leaves the list. It is overdue after `wait`. Lines that are overdue for
-- longer than `stay` are dropped.
local function update_refreshes(token, bucket, now, stay, refreshed, wait)
  local key = REFRESHES_PREFIX .. bucket % REFRESH_LISTS
  local lines = without_token(redis.call('GET', key) or '', token)
  local first = 1
  while first < #lines and tonumber(string.sub(lines, first, first + LISTED_TIME_TO)) < now - stay do
    first = string.find(lines, '\n', first, true) + 1
  end
  lines = string.sub(lines, first)
  if refreshed ~= '' then lines = lines .. string.format('%013.0f %s ', now + wait, token) .. refreshed .. '\n' end
  if lines == '' then redis.call('DEL', key) else redis.call('SET', key, lines, 'PX', stay) end
end
