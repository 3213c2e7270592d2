-- Shortens the life of a key that lives longer than any client may ask for. This happens if the node's clock was set
-- back.
--
-- KEYS[1]  the lock
-- ARGV[1]  the longest life in ms
--
-- Returns 1 if it was cut, else 0.
if redis.call('PTTL', KEYS[1]) > tonumber(ARGV[1]) then
  local owner = redis.pcall('GET', KEYS[1])
  if type(owner) == 'string' and string.sub(owner, 1, 8) == 'shared1\n' then
    local time = redis.call('TIME')
    local ms = time[1] * 1000 + math.floor(time[2] / 1000)

--include parts/shared_lock

    local all = read_shares(owner, ms)
    for at = 1, #all, 53 do all = set_end(all, at, math.min(ends_at(all, at), ms + ARGV[1])) end
    store_shares(all, ms)
    return 1
  end
  return redis.call('PEXPIRE', KEYS[1], ARGV[1])
end
return 0
