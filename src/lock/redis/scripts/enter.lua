-- Enters the wait queue, or renews an entry. Takes the lock if it is free and we are first in the queue. "We" are
-- the client that sends this script.
--
-- KEYS[1]   the lock
-- ARGV[1]   token
-- ARGV[2]   how long the key lives if we get the lock, in ms
-- ARGV[3]   our id in the wait queues, 16 hexadecimal digits
-- ARGV[4]   number of this heartbeat (each run of this script is one), and what we want; see shared_lock.lua
-- ARGV[5]   how long the entry stays, in ms; no less than ARGV[2]
-- ARGV[6]   when we arrived, in microseconds; 0: keep the time of our entry, or take the node's time for a new one
-- ARGV[7]   "1": we want a fencing token
-- ARGV[8]   proposal for the fencing token
-- ARGV[9]   max_ttl in ms
-- ARGV[10]  the hand-over message for us: "0": plain; "1": with the guard's check; "2": none, since we poll
-- ARGV[11]  "1": hand a free key, or a free permit, to the first in the queue
--
-- Returns {1, counter, share} if the key has our token, or we have a share of the lock. It then lasts for at least
-- ARGV[2], and our entry is removed. The counter is 0 without fencing, and the share is 0 for the whole lock.
--
-- Otherwise our entry is stored, and the script returns {state, PTTL, arrival, rank, after, TIME, holder}:
--   state    0: there is no key, or a permit is free; -1: others have the lock
--   PTTL     when the key expires, or the first of the permits that we wait for
--   arrival  the arrival time in our entry
--   rank     how many entries are before ours
--   after    1 if the key was handed to a client that arrived before us, otherwise 0
--   TIME     the node's clock in microseconds
--   holder   the last 13 digits of the holder's token, as a number; 1: the lock is shared; 0: there is no key
--
-- If this node has handed us the key already, it has also created a fencing token for us. This script then creates no
-- second one. It only raises the token to our proposal, if that is larger. This matters if the node was settling at the
-- hand-over, so that its vote did not count. If its vote counts now, the token must be from now, too (rule S5 in
-- docs/internals/protocol.md).
--
-- The first record of the queue names the client that got the key last, and when it arrived. If we are that client and
-- ARGV[6] is not 0, the script stores ARGV[6] there. So all nodes have the same arrival time for us. If each node used
-- its own clock, two clients that share the votes could each seem to have arrived first.
local owner = redis.call('GET', KEYS[1])
local place = 'redlock:line:' .. KEYS[1]
local line = redis.pcall('GET', place) or string.rep('-', 107)
if type(line) ~= 'string' or #line == 0 or #line % 107 ~= 0 then
  if owner ~= ARGV[1] then
    return line.err and line or redis.error_reply('WRONGTYPE the key of the line holds something else')
  end
  line = string.rep('-', 107)
end
local time = redis.call('TIME')
local now = time[1] * 1000000 + time[2]
local own, proposal, max_ttl = ARGV[3], ARGV[8], ARGV[9]
local read, given, entering, own_counter, own_share = line, false, true, nil, 0
local at, old = string.find(line, ' ' .. own .. ' ', 108, true), nil
if at then
  at = at - at % 107
  old = string.sub(line, at + 1, at + 16)
end

--include parts/queue_functions

--include parts/later_waiters

--include parts/shared_lock

local ms = math.floor(now / 1000)
local all = read_shares(owner, ms)
local mine = all and string.find(all, ARGV[1], 1, true)
if owner == ARGV[1] or mine then
  if mine then
    all = set_end(all, mine, math.max(ends_at(all, mine), ms + ARGV[2]))
    store_shares(all, ms)
  else
    local left = redis.call('PTTL', KEYS[1])
    if left >= 0 and left < tonumber(ARGV[2]) then
      redis.call('PEXPIRE', KEYS[1], ARGV[2])
    end
  end
  local noted = string.sub(line, 35, 66) == ARGV[1]
  local value = ARGV[7] == '1' and count(now, proposal, max_ttl, noted and 0 or 1) or 0
  if at then cut(at) elseif #line >= 3531 then leave_later(ARGV[1]) end
  if noted and ARGV[6] ~= '0' then
    line = string.format('%016.0f %s', ARGV[6], own) .. string.sub(line, 34)
  end

--include parts/store_queue

  return {1, value, mine and share_at(all, mine) or 0}
end
local was_later = not at and redis.pcall('GET', 'redlock:waiter2:' .. ARGV[1])
if type(was_later) == 'string' then old = string.sub(was_later, 1, 16) else was_later = false end
local arrival = tonumber(ARGV[6])
if arrival == 0 then arrival = tonumber(old or now) end
local entry = string.format('%016.0f %s %s %010.0f %010.0f %013.0f %s %s\n', arrival, own, ARGV[1], ARGV[4],
  ARGV[2], math.floor(now / 1000) + ARGV[5], ARGV[7], ARGV[10])
local came = string.sub(entry, 1, 33)
if at and old == string.sub(entry, 1, 16) then
  line = string.sub(line, 1, at) .. entry .. string.sub(line, at + 108)
elseif was_later and old == string.sub(entry, 1, 16) then
  redis.call('PSETEX', 'redlock:waiter2:' .. ARGV[1], ARGV[5], entry)
else
  if at then cut(at) end
  if was_later then leave_later(ARGV[1]) end
  at = #line
  while at > 107 and string.sub(line, at - 106, at - 74) > came do at = at - 107 end
  if at == #line and #line >= 3531 then read_later() end
  if at == #line and (#line == 6955 or later and later ~= '' and came > string.sub(later, 1, 33)) then
    add_later(entry, math.floor(now / 1000))
  else
    line = at == #line and line .. entry or string.sub(line, 1, at) .. entry .. string.sub(line, at + 1)
    if #line > 6955 then
      add_later(string.sub(line, 6956), math.floor(now / 1000))
      line = string.sub(line, 1, 6955)
    end
  end
end
local sharing = sharing_of(ARGV[4])
local joins = all and (sharing == 65535 or sharing > 0 and ARGV[11] == '1')
if joins or not owner and ARGV[11] == '1' then

--include parts/hand_over
end
if #line < 3531 and (was_later or #read >= 3531) then move_up() end
local rank = string.find(line, ' ' .. own .. ' ', 108, true)
if rank then
  rank = math.floor(rank / 107) - 1
else
  read_later()
  drop_ended(now)
  rank = math.floor((string.find(later, ' ' .. own .. ' ', 1, true) or #later) / 67) + #line / 107 - 1
  redis.pcall('PEXPIRE', behind, '10000')
end
store_later()
if line ~= read or redis.call('PEXPIRE', place, '10000') == 0 then redis.call('PSETEX', place, '10000', line) end
if own_counter then return {1, own_counter, own_share} end
local after, holder = 0, 0
if owner then
  local last = string.sub(line, 35, 66)
  local has_it = last == owner or all and string.find(owner, last, 9, true)
  if has_it and string.sub(line, 1, 33) < came then after = 1 end
  holder = #owner == 32 and string.find(owner, '^%x+$') and tonumber(string.sub(owner, 20), 16) or 1
end
local left = all and sharing > 0 and sharing < 65535 and first_free(all, ms, max_ttl) or redis.call('PTTL', KEYS[1])
local permit = all and sharing > 0 and sharing < 65535 and free_share(all, sharing, ARGV[1])
return {owner and not permit and -1 or 0, left, arrival, rank, after, now, holder}
