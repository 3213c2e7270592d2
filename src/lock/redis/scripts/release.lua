-- Releases a lock and hands it to the first client in the wait queue.
--
-- KEYS[1]  the lock
-- ARGV[1]  token
-- ARGV[2]  the id of the client that must not get the lock, normally the one that releases it
-- ARGV[3]  proposed fencing token for the client that gets the lock
-- ARGV[4]  max_ttl in ms
-- ARGV[5]  when to hand over the lock: "1": if the key was ours or is free; "2": if it was ours; "0": never
--
-- Returns
--   1   the key had our token, or the token had a share of the lock
--   0   there is no key
--   -1  the key has another token
--
-- If the token has an entry in the queue, the entry is removed in any case.
--
-- If there is no key, the node may have restarted and lost the key of another holder, which will set it again. Handing
-- over the lock would then be wrong. Only a client that had a majority knows that there is no other holder. So only
-- such a client sets ARGV[5] to "1".
--
-- While others hold shares of the lock, the removed entry may have blocked clients behind it. The script then gives
-- these clients the shares that are free.
local owner = redis.call('GET', KEYS[1])
local ours, answer = owner == ARGV[1], owner and -1 or 0
local place = 'redlock:line:' .. KEYS[1]
local line = redis.pcall('GET', place)
local shared = owner and not ours and string.sub(owner, 1, 8) == 'shared1\n'
if type(line) ~= 'string' or #line < 214 or #line % 107 ~= 0 then
  if not shared then return ours and redis.call('DEL', KEYS[1]) or answer end
  line = string.rep('-', 107)
end
local own, proposal, max_ttl = ARGV[2], ARGV[3], ARGV[4]
local read, given, entering, all, own_counter, own_share = line, false, false, nil, nil, 0

--include parts/queue_functions

--include parts/later_waiters

--include parts/shared_lock

if shared then
  local time = redis.call('TIME')
  local ms = time[1] * 1000 + math.floor(time[2] / 1000)
  all = read_shares(owner, ms)
  local mine = string.find(all, ARGV[1], 1, true)
  if mine then
    ours = true
    all = cut_share(all, mine)
    if all ~= '' then
      store_shares(all, ms)
    end
  end
end

--include parts/leave_queue
local others = all and all ~= ''
if ours and ARGV[5] ~= '0' or not owner and ARGV[5] == '1' or not ours and others then
  local time = redis.pcall('TIME')
  local now = not time.err and time[1] * 1000000 + time[2]

--include parts/hand_over
end
--include parts/store_queue

if not ours then return answer end
return owner and not given and not others and redis.call('DEL', KEYS[1]) or 1
