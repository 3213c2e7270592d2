-- Removes the key of a failed attempt, without a hand-over.
--
-- KEYS[1]  the lock
-- ARGV[1]  token
--
-- Returns 1: the key had our token, or the token had a share, and it is removed. 0: there is no key. -1: other clients
-- have the lock.
local owner = redis.call('GET', KEYS[1])
if owner == ARGV[1] then
  return redis.call('DEL', KEYS[1])
end
if not owner then
  return 0
end
if string.sub(owner, 1, 8) == 'shared1\n' then
  local time = redis.call('TIME')
  local ms = time[1] * 1000 + math.floor(time[2] / 1000)

--include parts/shared_lock

  local all = read_shares(owner, ms)
  local at = string.find(all, ARGV[1], 1, true)
  if at then
    all = cut_share(all, at)
    if all == '' then return redis.call('DEL', KEYS[1]) end
    store_shares(all, ms)
    return 1
  end
end
return -1
