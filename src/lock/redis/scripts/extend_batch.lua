-- A batch of extend.lua, with its arguments; the usual result is DONE. If MAX_TTL and each lock's fencing token follow, it is
-- a batch of extend_fenced.lua.
local MAX_TTL = ARGV[5]
--include lock/redis/scripts/parts/batch.lua
--include lock/redis/scripts/parts/fencing.lua

local function extend(KEYS, ARGV)
  --include lock/redis/scripts/extend.lua
end

local time = MAX_TTL and redis.call('TIME')
local node = time and read_floor(time[1] * 1000000 + time[2], MAX_TTL)
local key, arguments = {}, {unpack(ARGV, 1, 4)}
for i = 1, #KEYS do
  key[1], arguments[1] = KEYS[i], token_at(i)
  local ok, result = pcall(extend, key, arguments)
  if result ~= DONE then report(i, ok and result) end
  if node and ok and result > MISSING then
    renew_counter(node, FENCE_PREFIX .. name_at(i), ARGV[5 + i])
  end
end
return results
