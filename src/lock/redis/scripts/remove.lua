-- Removes the key of a failed attempt, without a hand-over.
--
-- Returns DONE if the key had our token, or the token had a share or a reservation. Otherwise returns MISSING or HELD.
local TOKEN = ARGV[1]

local owner = redis.call('GET', LOCK_KEY)
if owner == TOKEN then return redis.call('DEL', LOCK_KEY) end
if not owner then return MISSING end
if string.sub(owner, 1, SHARED_HEADER_SIZE) == SHARED_HEADER then
  --include lock/redis/scripts/parts/reservation.lua
  local time = redis.call('TIME')
  local now = time[1] * 1000 + math.floor(time[2] / 1000)
  local shares = read_shares(owner, now)
  local others = without_client(shares, TOKEN)
  if others ~= shares then
    if others == '' then return redis.call('DEL', LOCK_KEY) end
    store_shares(others, now)
    return DONE
  end
end
return HELD
