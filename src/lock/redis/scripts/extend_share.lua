-- Extends a share of a lock, or sets it again if the node has lost it. Also serves clients that know only the token,
-- and not whether the lock is shared.
--
-- KEYS[1]  the lock
-- ARGV[1]  token
-- ARGV[2]  ttl in ms
-- ARGV[3]  "1": set the share again if it is missing
-- ARGV[4]  the longest life in ms that any share may have; 0: no limit
-- ARGV[5]  65535: a reader's share; 65534: whichever share the token has; otherwise the number of a permit
-- ARGV[6]  the fencing token; 0: none
-- ARGV[7]  max_ttl in ms
--
-- Returns
--   {1, share}  the token has this share, for at least ttl; 0: it has the whole lock
--   {0}         the token has no share, and ARGV[3] is not "1"
--   {-1, t}     other clients have the lock, or this permit. The key expires in t ms
--
-- As in extend.lua, the life of a share is never shortened, except to ARGV[4].
--
-- A client may have got one permit on most nodes, and another one here. Only the votes for the first permit counted. So
-- the script removes the other one. If a client of an older version handed us the whole lock, we keep only our share.
local owner = redis.call('GET', KEYS[1])
local ms = 0
if owner ~= ARGV[1] or ARGV[5] ~= '65534' or ARGV[6] ~= '0' then
  local time = redis.call('TIME')
  ms = time[1] * 1000 + math.floor(time[2] / 1000)
end
local ttl, longest, wanted = tonumber(ARGV[2]), tonumber(ARGV[4]), tonumber(ARGV[5])

--include parts/shared_lock

local function extended(ends)
  if ends < ms + ttl then return ms + ttl end
  return longest > 0 and math.min(ends, ms + longest) or ends
end
local function raise_counter()
  if ARGV[6] == '0' then return end
  local fence = 'redlock:fence:' .. KEYS[1]
  local stored = redis.pcall('GET', fence) or '0'
  if type(stored) ~= 'string' or #stored > 16 or not string.find(stored, '^%d+$') then return end

--include parts/counter_ttl

  if tonumber(stored) >= tonumber(ARGV[6]) then
    redis.pcall('PEXPIRE', fence, counter_ttl(stored, ms * 1000, ARGV[7]))
  elseif tonumber(ARGV[6]) <= (ms + tonumber(ARGV[7]) / 2) * 1000 then
    redis.pcall('SET', fence, ARGV[6], 'PX', counter_ttl(ARGV[6], ms * 1000, ARGV[7]))
  end
end

local all = read_shares(owner, ms) or ''
if owner == ARGV[1] then
  local left = redis.call('PTTL', KEYS[1])
  if wanted == 65534 then
    if left >= 0 and extended(ms + left) ~= ms + left then
      redis.call('PEXPIRE', KEYS[1], string.format('%.0f', extended(ms + left) - ms))
    end
    raise_counter()
    return {1, 0}
  end
  all = add_share('', ARGV[1], ms + left, wanted)
elseif owner and string.sub(owner, 1, 8) ~= 'shared1\n' then
  return {-1, redis.call('PTTL', KEYS[1])}
end
local at = string.find(all, ARGV[1], 1, true)
local wrong = at and wanted ~= 65534 and share_at(all, at) ~= wanted
if wrong then
  all = cut_share(all, at)
  at = nil
end
if at then
  all = set_end(all, at, extended(ends_at(all, at)))
elseif ARGV[3] == '1' then
  local free = all == '' or (share_at(all, 1) == 65535) == (wanted == 65535)
  for other = 1, wanted ~= 65535 and #all or 0, 53 do free = free and share_at(all, other) ~= wanted end
  if free then
    at = #all + 1
    all = add_share(all, ARGV[1], ms + ttl, wanted)
  end
end
if (at or wrong) and all ~= '' then
  if owner then
    store_shares(all, ms)
  else
    local text, life = key_of(all, ms)
    redis.call('SET', KEYS[1], text, 'PX', life)
  end
elseif wrong then
  redis.call('DEL', KEYS[1])
end
if at then
  raise_counter()
  return {1, share_at(all, at)}
end
if all == '' or ARGV[3] ~= '1' then return {0} end
return {-1, redis.call('PTTL', KEYS[1])}
