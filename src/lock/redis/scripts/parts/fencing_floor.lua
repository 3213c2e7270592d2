-- How long fencing counters last (docs/internals/protocol.md, "Expired counters").
--
-- A node without a counter starts from its clock, less at most max_ttl/4. So a counter is redundant once the clock has
-- passed it by max_ttl, unless the clock is then set back. For that case, two keys stand in for all expired counters:
--
--   FLOOR_KEY       "floor ceiling": new values exceed the floor, and no short-lived counter exceeds the ceiling
--   FLOOR_TIME_KEY  the clock when that was written; it expires after max_ttl/2
--
-- If the time is missing or lies ahead, the clock may have been set back, and the floor rises to the ceiling. Doing that
-- always would let each client's proposals change the tokens of all names.
--include lock/redis/scripts/parts/keys.lua
local HOUR = 3600000
local CLIENT_LAG_US = 60000000  -- a client's clock may be this far behind
-- In microseconds for each ms of max_ttl. A holder's token may be ahead of the clock by half of max_ttl. The ceiling rises in
-- steps, so that it is rarely written, and usually equal on all nodes.
local TOKEN_SLACK = 500
local CEILING_STEP = 10

-- Returns the `node` that the functions for counters take. Its `limit` is the largest token that it accepts. It has no
-- `ceiling` if the keys cannot be used.
local function read_floor(now_us, max_ttl)
  max_ttl = tonumber(max_ttl)
  local node = {now_us = now_us, max_ttl = max_ttl, floor = 0, limit = now_us + max_ttl * TOKEN_SLACK}
  local stored = redis.pcall('MGET', FLOOR_KEY, FLOOR_TIME_KEY)
  local floor, ceiling = string.match(stored[1] or '0 0', '^(%d+) (%d+)$')
  if stored.err or not floor then return node end
  node.ceiling = tonumber(ceiling)
  -- A clock that was wrong by years must not affect all names for years.
  if node.ceiling > node.limit + HOUR * 1000 then
    node.ceiling = 0
    return node
  end
  local age = now_us - (tonumber(stored[2]) or math.huge)
  node.floor = age < 0 and node.ceiling or tonumber(floor)
  node.is_stored = age >= 0 and age < max_ttl * CEILING_STEP
  if node.floor > node.limit then node.limit = node.floor + max_ttl * TOKEN_SLACK end
  return node
end

-- Returns the TTL for a counter with this value, after raising the ceiling to it. If that is impossible, the counter itself
-- stays for another hour. So does one that is far above `client_value`, the client's proposal or token: this node's clock
-- may be ahead, and once it is corrected, that ceiling would keep the node from issuing a token for any name.
local function counter_ttl(node, value, client_value)
  local now_us, max_ttl = node.now_us, node.max_ttl
  local is_covered = node.ceiling and value <= node.limit and
    value <= math.max(tonumber(client_value), node.floor) + max_ttl * TOKEN_SLACK + CLIENT_LAG_US
  if is_covered and (value > node.ceiling or not node.is_stored) then
    local step = max_ttl * CEILING_STEP
    local ceiling = math.max(node.ceiling, value - value % step + step)
    local ttl = string.format('%.0f', math.max(ceiling - now_us, 0) / 1000 + max_ttl + HOUR)
    is_covered = redis.pcall('SET', FLOOR_KEY, string.format('%.0f %.0f', node.floor, ceiling), 'PX', ttl).ok
    if is_covered then
      redis.pcall('SET', FLOOR_TIME_KEY, string.format('%.0f', now_us), 'PX', string.format('%d', math.floor(max_ttl / 2)))
      node.ceiling, node.is_stored = ceiling, true
    end
  end
  return string.format('%.0f', math.max(value - now_us, 0) / 1000 + max_ttl + (is_covered and 0 or HOUR))
end
