-- Releases a lock before its minimum hold (the option min_hold) is over. The key stays for the rest of that time, so
-- that nobody gets the lock. If the token has an entry in the queue, the entry is removed in any case.
--
-- Returns DONE if the key has our token, or the token has a share of the lock. It now lasts for exactly REST, which may be
-- more or less than before. Otherwise returns MISSING or HELD. A reservation lasts for REST, too, but does not count.
local TOKEN = ARGV[1]
local REST = ARGV[2]  -- of the minimum hold

local owner = redis.call('GET', LOCK_KEY)
local is_ours, result = owner == TOKEN, owner and HELD or MISSING
if owner and not is_ours and string.sub(owner, 1, SHARED_HEADER_SIZE) == SHARED_HEADER then
  --include lock/redis/scripts/parts/reservation.lua
  local time = redis.call('TIME')
  local now = time[1] * 1000 + math.floor(time[2] / 1000)
  local shares = read_shares(owner, now)
  local reserved = find_share(shares, reservation_of(TOKEN))
  if reserved then
    shares = set_expiry(shares, reserved, now + REST)
    store_shares(shares, now)
  end
  local mine = find_share(shares, TOKEN)
  if mine then
    store_shares(set_expiry(shares, mine, now + REST), now)
    result = DONE
  end
end
local queue_key = QUEUE_KEY
local stored = redis.pcall('GET', queue_key)
if type(stored) == 'string' and #stored >= ONE_ENTRY_SIZE and #stored % RECORD_SIZE == 0 then
  --include lock/redis/scripts/parts/leave_queue.lua
  local queue = {key = queue_key, stored = stored, records = stored}
  leave_queue(queue, TOKEN)
  store_queue(queue)
end
return is_ours and redis.call('PEXPIRE', LOCK_KEY, REST) or result
