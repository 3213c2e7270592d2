-- Releases the locks in KEYS, with the same effect as one call of release.lua for each. Locks that have our token and no
-- wait queue share one MGET and one DEL, which makes them several times cheaper.
--
-- Returns a position in KEYS and a result for each lock that needed release.lua; the result is FAILED if that script failed.
-- All other locks were released.
local TOKENS = ARGV[1]  -- concatenated; the other arguments are those of release.lua
local FAILED = -2

local function release(KEYS, ARGV)
  --include lock/redis/scripts/release.lua
end

local size, keys, tokens, sub = #KEYS, {unpack(KEYS)}, TOKENS, string.sub
for i = 1, size do keys[size + i] = QUEUE_PREFIX .. (IN_SLOT and sub(keys[i], #TAG + 1) or keys[i]) end
-- If the ACL forbids this, no token matches below.
local values = redis.pcall('MGET', unpack(keys))
local uncontended, results = 0, {}
for i = 1, size do
  local token = sub(tokens, TOKEN_SIZE * i - (TOKEN_SIZE - 1), TOKEN_SIZE * i)
  if values[i] == token and not values[size + i] then
    uncontended = uncontended + 1
    keys[uncontended] = keys[i]
  else
    local ok, result = pcall(release, {keys[i]}, {token, unpack(ARGV, 2)})
    results[#results + 1] = i
    results[#results + 1] = ok and result or FAILED
  end
end
if uncontended > 0 then redis.call('DEL', unpack(keys, 1, uncontended)) end
return results
