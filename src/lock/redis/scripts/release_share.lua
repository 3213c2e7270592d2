-- Does what release.lua does, with shortcuts for a share of a lock that has many holders.
--include lock/redis/scripts/parts/reservation.lua
--include lock/redis/scripts/parts/share_ranges.lua

local earlier_value = earlier_read  -- has all present records, and those that have been removed since
earlier_read = nil

-- These return true if they have removed the share. Their first write also works if memory is full.
local function leave_long_list(used, size, now_us)
  local offset, record, value = find_record(TOKEN)
  if type(redis.pcall('DEL', OFFSET_PREFIX .. TOKEN)) ~= 'number' then return false end  -- as in a migrating slot
  if not offset or expiry_at(record, 1) * 1000 <= now_us then return false end
  if not read_sample(used, now_us, offset) or not leaves_queue_alone(TOKEN, now_us) then return false end
  used = used - SHARE_SIZE
  local last, now = read_range(used, SHARE_SIZE), math.floor(now_us / 1000)
  if share_at(record, 1) ~= READER then
    -- A reservation that overtook the holder of its permit would become a second share.
    value = value or earlier_value or redis.call('GET', LOCK_KEY)
    local permit = string.sub(last, SHARE_NUMBER_FROM)
    local is_reservation = string.find(value, permit, string.find(value, permit, 1, true) + 1, true)
    if is_reservation or find_share(value, reservation_of(TOKEN)) then return false end
  end

  if offset < used then write_record(offset, last, now) end
  if size - used > MAX_VACANT_SIZE then
    redis.call('SET', LOCK_KEY, read_range(0, used), 'KEEPTTL')
  else
    write_record(used, VACANT_SHARE, now)
  end
  earlier_read = value
  return true
end

local function leave_many_shares(now_us)
  local value = redis.call('GET', LOCK_KEY)
  local at = value and find_share(value, TOKEN)
  if not at or not has_many_shares(value, now_us, at - 1) or expiry_at(value, at) * 1000 <= now_us then return false end
  if find_share(value, reservation_of(TOKEN)) or not leaves_queue_alone(TOKEN, now_us) then return false end
  local ttl = ttl_at_least(1)
  redis.call('PEXPIRE', LOCK_KEY, ttl)
  redis.call('SET', LOCK_KEY, cut_share(value, at), 'PX', ttl)
  return true
end

do
  local time = redis.call('TIME')
  local now_us = time[1] * 1000000 + time[2]
  local used, size = long_list(TOKEN)
  if used and leave_long_list(used, size, now_us) or not used and leave_many_shares(now_us) then return DONE end
end
--include lock/redis/scripts/release.lua
