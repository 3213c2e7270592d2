-- Releases several locks, with the same effect as one call of release.lua for each. Locks that have our token and no
-- wait queue share one MGET and one DEL, which makes them several times cheaper.
--
-- KEYS        the locks
-- ARGV[1]     their tokens, concatenated
-- ARGV[2..5]  as for release.lua
--
-- Returns a position in KEYS and a result for each lock that needed release.lua; the result is -2 if that script failed.
-- All other locks were released.
local function release(KEYS, ARGV)

--include release
end
local size, names, tokens, sub = #KEYS, {unpack(KEYS)}, ARGV[1], string.sub
for i = 1, size do names[size + i] = 'redlock:line:' .. KEYS[i] end
-- If the ACL forbids this, no token matches below.
local values = redis.pcall('MGET', unpack(names))
local uncontended, results = 0, {}
for i = 1, size do
  local token = sub(tokens, 32 * i - 31, 32 * i)
  if values[i] == token and not values[size + i] then
    uncontended = uncontended + 1
    names[uncontended] = names[i]
  else
    local ok, result = pcall(release, {names[i]}, {token, unpack(ARGV, 2)})
    results[#results + 1] = i
    results[#results + 1] = ok and result or -2
  end
end
if uncontended > 0 then redis.call('DEL', unpack(names, 1, uncontended)) end
return results
