-- Extends a share of a lock, or sets it again if the node has lost it. Also serves clients that know only the token,
-- and not whether the lock is shared.
--
-- Returns
--   {DONE, share}  the token has this share, or the whole lock, for at least TTL. RESTORED replaces DONE if it was missing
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
--include lock/redis/scripts/parts/share_ranges.lua

local ttl, limit, wanted, now_us = tonumber(TTL), tonumber(TTL_LIMIT), tonumber(SHARE), 0
local used = long_list(TOKEN)
local owner = not used and redis.call('GET', LOCK_KEY)
if owner ~= TOKEN or wanted ~= ANY_SHARE or FENCING_TOKEN ~= '0' then
  local time = redis.call('TIME')
  now_us = time[1] * 1000000 + time[2]
end
local now = math.floor(now_us / 1000)

local function extended(expiry)
  if expiry < now + ttl then return now + ttl end
  return limit > 0 and math.min(expiry, now + limit) or expiry
end

local function raise_counter()
  if FENCING_TOKEN == '0' then return end
  --include lock/redis/scripts/parts/fencing.lua
  renew_counter(read_floor(now_us, MAX_TTL), FENCE_KEY, FENCING_TOKEN)
end

-- The shortcut for many holders. It also restores a reader, since all of them need that after a node has restarted.
if used or has_many_shares(owner, now_us) then
  local offset, record
  if used then
    offset, record = find_record(TOKEN)
  else
    local at = find_share(owner, TOKEN)
    if at then offset, record = at - 1, string.sub(owner, at, at + SHARE_SIZE - 1) end
  end
  local result = record and DONE or RESTORED
  if not record and RESTORE == '1' and wanted == READER then
    local first = used and read_range(SHARED_HEADER_SIZE, SHARE_SIZE) or string.sub(owner, SHARES_FROM, MANY_SHARES_SIZE)
    if share_at(first, 1) == READER then offset, record = used or #owner, add_share('', TOKEN, now, READER) end
  end
  local share, expiry = record and share_at(record, 1), record and expiry_at(record, 1)
  if record and (wanted == share or wanted == ANY_SHARE) and expiry >= now and expiry <= now + ttl then
    local key_ttl = ttl_at_least(ttl)
    redis.call('PEXPIRE', LOCK_KEY, key_ttl)  -- first, as in store_shares()
    record = add_share('', TOKEN, now + ttl, share)
    if used then
      write_record(offset, record, now)
    else
      redis.call('SET', LOCK_KEY, string.sub(owner, 1, offset) .. record .. string.sub(owner, offset + SHARE_SIZE + 1), 'PX', key_ttl)
    end
    raise_counter()
    return {result, share}
  end
  owner = redis.call('GET', LOCK_KEY)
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
  -- Our vote for the whole lock has counted for a share (kept_share() in share.h). We keep only that.
  shares = add_share('', TOKEN, now + left, wanted)
elseif owner and string.sub(owner, 1, SHARED_HEADER_SIZE) ~= SHARED_HEADER then
  return {HELD, redis.call('PTTL', LOCK_KEY)}
end

-- We may have got one permit on most nodes, and another one here. Only the votes for the first counted, so this one goes.
local at = find_share(shares, TOKEN)
local is_wrong = at and wanted ~= ANY_SHARE and share_at(shares, at) ~= wanted
if is_wrong then
  shares = cut_share(shares, at)
  at = nil
end
local result = at and DONE or RESTORED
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
  return {result, share_at(shares, at)}
end
if shares == '' or RESTORE ~= '1' then return {MISSING} end
return {HELD, redis.call('PTTL', LOCK_KEY)}
