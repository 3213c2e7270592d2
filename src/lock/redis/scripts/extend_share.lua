-- Extends a share of a lock, or sets it again if the node has lost it. Also serves clients that know only the token,
-- and not whether the lock is shared.
--
-- Returns
--   {DONE, share}  the token has this share, or the whole lock, for at least TTL
--   {MISSING}      the token has no share, and RESTORE is not "1"
--   {HELD, t}      other clients have the lock, or this permit. The key expires in t ms. With RESTORE, a permit is
--                  then reserved for us
--
-- As in extend.lua, the TTL of a share is never shortened, except to TTL_LIMIT.
local TOKEN = ARGV[1]
local TTL = ARGV[2]
local RESTORE = ARGV[3]  -- "1": set the share again if it is missing
local TTL_LIMIT = ARGV[4]  -- 0: none
local SHARE = ARGV[5]  -- READER, ANY_SHARE or the number of a permit
local FENCING_TOKEN = ARGV[6]  -- 0: none
local MAX_TTL = ARGV[7]
--include lock/redis/scripts/parts/shared_lock.lua

local owner = redis.call('GET', LOCK_KEY)
local ttl, limit, wanted, now = tonumber(TTL), tonumber(TTL_LIMIT), tonumber(SHARE), 0
if owner ~= TOKEN or wanted ~= ANY_SHARE or FENCING_TOKEN ~= '0' then
  local time = redis.call('TIME')
  now = time[1] * 1000 + math.floor(time[2] / 1000)
end

local function extended(expiry)
  if expiry < now + ttl then return now + ttl end
  return limit > 0 and math.min(expiry, now + limit) or expiry
end

local function raise_counter()
  if FENCING_TOKEN == '0' then return end
  local key, now_us = FENCE_KEY, now * 1000
  local stored = redis.pcall('GET', key) or '0'
  if type(stored) ~= 'string' or #stored > MAX_COUNTER_DIGITS or not string.find(stored, DIGITS) then return end
  --include lock/redis/scripts/parts/fencing.lua
  if tonumber(stored) >= tonumber(FENCING_TOKEN) then
    redis.pcall('PEXPIRE', key, counter_ttl(stored, now_us, MAX_TTL))
  elseif tonumber(FENCING_TOKEN) <= now_us + MAX_TTL * TOKEN_SLACK then
    redis.pcall('SET', key, FENCING_TOKEN, 'PX', counter_ttl(FENCING_TOKEN, now_us, MAX_TTL))
  end
end

local shares = read_shares(owner, now) or ''
if owner == TOKEN then
  local left = redis.call('PTTL', LOCK_KEY)
  if wanted == ANY_SHARE then
    if left >= 0 and extended(now + left) ~= now + left then
      redis.call('PEXPIRE', LOCK_KEY, string.format('%.0f', extended(now + left) - now))
    end
    raise_counter()
    return {DONE, WHOLE_LOCK}
  end
  -- A client of an older version has handed us the whole lock. We keep only our share.
  shares = add_share('', TOKEN, now + left, wanted)
elseif owner and string.sub(owner, 1, SHARED_HEADER_SIZE) ~= SHARED_HEADER then
  return {HELD, redis.call('PTTL', LOCK_KEY)}
end

-- We may have got one permit on most nodes, and another one here. Only the votes for the first counted, so this one goes.
local at = string.find(shares, TOKEN, 1, true)
local is_wrong = at and wanted ~= ANY_SHARE and share_at(shares, at) ~= wanted
if is_wrong then
  shares = cut_share(shares, at)
  at = nil
end
if at then
  shares = set_expiry(shares, at, extended(expiry_at(shares, at)))
elseif RESTORE == '1' and wanted ~= READER then
  --include lock/redis/scripts/parts/reservation.lua
  shares, at = take_permit(shares, TOKEN, wanted, now + ttl)
elseif RESTORE == '1' and (shares == '' or share_at(shares, 1) == READER) then
  at = #shares + 1
  shares = add_share(shares, TOKEN, now + ttl, READER)
end

if (at or is_wrong or RESTORE == '1' and wanted ~= READER) and shares ~= '' then
  if owner then
    store_shares(shares, now)
  else
    local value, key_ttl = shared_key(shares, now)
    redis.call('SET', LOCK_KEY, value, 'PX', key_ttl)
  end
elseif is_wrong then
  redis.call('DEL', LOCK_KEY)
end
if at then
  raise_counter()
  return {DONE, share_at(shares, at)}
end
if shares == '' or RESTORE ~= '1' then return {MISSING} end
return {HELD, redis.call('PTTL', LOCK_KEY)}
