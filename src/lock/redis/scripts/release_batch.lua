-- A batch of release.lua, with its arguments; the usual result is DONE. Locks that have our token and no wait queue share
-- one MGET and one DEL, which makes them several times cheaper.
--include lock/redis/scripts/parts/batch.lua

local function release(KEYS, ARGV)
  --include lock/redis/scripts/release.lua
end

local size, keys = #KEYS, {unpack(KEYS)}
for i = 1, size do keys[size + i] = QUEUE_PREFIX .. name_at(i) end
-- If the ACL forbids this, no token matches below.
local values = redis.pcall('MGET', unpack(keys))
local uncontended = 0
for i = 1, size do
  local token = token_at(i)
  if values[i] == token and not values[size + i] then
    uncontended = uncontended + 1
    keys[uncontended] = keys[i]
  else
    local ok, result = pcall(release, {keys[i]}, {token, unpack(ARGV, 2)})
    report(i, ok and result)
  end
end
if uncontended > 0 then redis.call('DEL', unpack(keys, 1, uncontended)) end
return results
