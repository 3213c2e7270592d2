-- Releases a lock before its minimum hold (the option min_hold) is over. The key stays for the rest of that time, so
-- that nobody gets the lock.
--
-- KEYS[1]  the lock
-- ARGV[1]  token
-- ARGV[2]  the rest of the minimum hold, in ms
--
-- Returns
--   1   the key has our token, or the token has a share of the lock. It now lasts for exactly ARGV[2], which may be
--       more or less than before
--   0   there is no key
--   -1  the key has another token
--
-- If the token has an entry in the queue, the entry is removed in any case.
local owner = redis.call('GET', KEYS[1])
local ours, answer = owner == ARGV[1], owner and -1 or 0
if owner and not ours and string.sub(owner, 1, 8) == 'shared1\n' then
  local time = redis.call('TIME')
  local ms = time[1] * 1000 + math.floor(time[2] / 1000)

--include parts/shared_lock

  local all = read_shares(owner, ms)
  local at = string.find(all, ARGV[1], 1, true)
  if at then
    store_shares(set_end(all, at, ms + ARGV[2]), ms)
    answer = 1
  end
end
local place = 'redlock:line:' .. KEYS[1]
local line = redis.pcall('GET', place)
if type(line) ~= 'string' or #line < 214 or #line % 107 ~= 0 then
  return ours and redis.call('PEXPIRE', KEYS[1], ARGV[2]) or answer
end
local read = line

--include parts/queue_functions

--include parts/later_waiters

--include parts/leave_queue

--include parts/store_queue

return ours and redis.call('PEXPIRE', KEYS[1], ARGV[2]) or answer
