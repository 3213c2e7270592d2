-- Enters the wait queue, or renews our entry. Takes the lock if it is free and we are first in the queue.
--
-- Returns {DONE, counter, share, skipped} if the key has our token, or we have a share of the lock. It then lasts for at
-- least TTL, and our entry is removed. The counter is 0 without fencing. `skipped` is as in count.lua; it is omitted if it
-- is 0, and for a share.
--
-- If we were given another permit than PERMIT, that one is exchanged for PERMIT or for its reservation. A reservation is
-- answered like an entry at the front of the queue.
--
-- Otherwise our entry is stored, and the script returns {state, left, arrival, rank, after, now_us, holder}:
--   state    MISSING: there is no key, or a permit is free; HELD: others have the lock
--   left     when the key expires, or the first of the permits that we wait for
--   arrival  the arrival time in our entry
--   rank     how many entries are before ours
--   after    1 if the key was handed to a client that arrived before us, otherwise 0
--   now_us   the node's clock
--   holder   the last 13 digits of the holder's token, as a number; 1: the lock is shared; 0: there is no key
local TOKEN = ARGV[1]
local TTL = ARGV[2]  -- of the key, if we get the lock
local WAITER = ARGV[3]  -- our id
local HEARTBEAT = ARGV[4]  -- each run of this script is one
local ENTRY_TTL = ARGV[5]  -- no less than TTL
local ARRIVAL = ARGV[6]  -- 0: keep the time of our entry, or take the node's time for a new one
local FENCED = ARGV[7]  -- "1": we want a fencing token
local PROPOSAL = ARGV[8]  -- for the fencing token
local MAX_TTL = ARGV[9]
local MESSAGE = ARGV[10]  -- the hand-over message that we want
local TAKE_FREE = ARGV[11]  -- "1": hand a free key, or a free permit, to the first in the queue
local PERMIT = ARGV[12]  -- the only permit that we still count votes for; omitted if any will do
--include lock/redis/scripts/parts/queue.lua
local HOLDER_DIGITS_FROM = TOKEN_SIZE - 12

local owner = redis.call('GET', LOCK_KEY)
local queue_key = QUEUE_KEY
local stored = redis.pcall('GET', queue_key) or EMPTY_QUEUE
if type(stored) ~= 'string' or #stored == 0 or #stored % RECORD_SIZE ~= 0 then
  if owner ~= TOKEN then
    return stored.err and stored or redis.error_reply('WRONGTYPE the key of the line holds something else')
  end
  stored = EMPTY_QUEUE
end
local time = redis.call('TIME')
local now_us = time[1] * 1000000 + time[2]
local now = math.floor(now_us / 1000)
local our_field = ' ' .. WAITER .. ' '
local at, old_arrival = string.find(stored, our_field, ENTRIES_FROM, true), nil
if at then
  at = at - at % RECORD_SIZE
  old_arrival = string.sub(stored, at + 1, at + ARRIVAL_TO)
end

-- Make our entry.
local was_later = not at and owner ~= TOKEN and redis.pcall('GET', LATER_ENTRY_PREFIX .. TOKEN)
if type(was_later) == 'string' then old_arrival = string.sub(was_later, 1, ARRIVAL_TO) else was_later = false end
-- The arguments are padded as text, since converting them to numbers and back costs more than a command.
local arrival = ARRIVAL ~= '0' and string.sub(SIXTEEN_ZEROS, #ARRIVAL + 1) .. ARRIVAL or old_arrival or
  string.format('%016.0f', now_us)
local order = arrival .. ' ' .. WAITER
local entry = order .. ' ' .. TOKEN .. ' ' .. string.sub(TEN_ZEROS, #HEARTBEAT + 1) .. HEARTBEAT .. ' ' ..
  string.sub(TEN_ZEROS, #TTL + 1) .. TTL .. string.format(' %013.0f ', now + ENTRY_TTL) .. FENCED .. ' ' .. MESSAGE .. '\n'

local function holder_of(value)
  return #value == TOKEN_SIZE and string.find(value, '^%x+$') and tonumber(string.sub(value, HOLDER_DIGITS_FROM), 16)
end

-- A shortcut for the usual case: another client has the whole lock, and we join the end of a short queue. It avoids defining
-- the functions below, which a node does anew for each call.
local size = #stored
local holder = owner and owner ~= TOKEN and not at and not was_later and size < HALF_FULL_SIZE and holder_of(owner)
if holder and string.sub(stored, size - RECORD_SIZE + 1, size - RECORD_SIZE + ORDER_TO) < order then
  redis.call('PSETEX', queue_key, QUEUE_TTL, stored .. entry)
  local after = string.sub(stored, TOKEN_FROM, TOKEN_TO) == owner and string.sub(stored, 1, ORDER_TO) < order and 1 or 0
  return {HELD, redis.call('PTTL', LOCK_KEY), tonumber(arrival), size / RECORD_SIZE - 1, after, now_us, holder}
end

--include lock/redis/scripts/parts/fencing.lua
--include lock/redis/scripts/parts/later_waiters.lua
--include lock/redis/scripts/parts/shared_lock.lua
local queue = {key = queue_key, stored = stored, records = stored}
local shares = read_shares(owner, now)

local mine = shares and find_share(shares, TOKEN)
local exchanges = PERMIT and shares and not (mine and share_at(shares, mine) == tonumber(PERMIT))
if exchanges then
  --include lock/redis/scripts/parts/reservation.lua
  if mine or find_share(shares, reservation_of(TOKEN)) then
    shares, mine = take_permit(shares, TOKEN, tonumber(PERMIT), now + TTL)
    if not mine then
      store_shares(shares, now)
      return {HELD, redis.call('PTTL', LOCK_KEY), tonumber(ARRIVAL), 0, 0, now_us, 1}
    end
  end
end

-- We have the lock already.
if owner == TOKEN or mine then
  if mine then
    shares = set_expiry(shares, mine, math.max(expiry_at(shares, mine), now + TTL))
    store_shares(shares, now)
  else
    local left = redis.call('PTTL', LOCK_KEY)
    if left >= 0 and left < tonumber(TTL) then redis.call('PEXPIRE', LOCK_KEY, TTL) end
  end
  -- If this node has handed us the key, it has also created a fencing token for us. We then create no second one, but only
  -- raise it to our proposal. This matters if the node was settling at the hand-over, so that its vote did not count. If
  -- its vote counts now, the token must be from now, too (rule S5 in docs/internals/protocol.md).
  local was_handed = string.sub(stored, TOKEN_FROM, TOKEN_TO) == TOKEN
  -- An exchanged permit needs a new token, since its previous holder may have stored the present one.
  local step = was_handed and not exchanges and 0 or 1
  local counter, skipped = 0, nil
  if FENCED == '1' then counter, skipped = advance_counter(read_floor(now_us, MAX_TTL), FENCE_KEY, PROPOSAL, step) end
  if at then cut_entry(queue, at) elseif #stored >= HALF_FULL_SIZE then leave_later(queue, TOKEN) end
  -- All nodes must have the same arrival in the first record. If each used its own clock, two clients that share the votes
  -- could each seem to have arrived first.
  if was_handed and ARRIVAL ~= '0' then
    queue.records = string.format('%016.0f %s', ARRIVAL, WAITER) .. string.sub(queue.records, ORDER_TO + 1)
  end
  --include lock/redis/scripts/parts/leave_queue.lua
  store_queue(queue)
  return mine and {DONE, counter, share_at(shares, mine)} or {DONE, counter, WHOLE_LOCK, skipped}
end

-- Store our entry. It keeps its place unless its arrival changes.
if at and old_arrival == arrival then
  queue.records = string.sub(stored, 1, at) .. entry .. string.sub(stored, at + RECORD_SIZE + 1)
elseif was_later and old_arrival == arrival then
  redis.call('PSETEX', LATER_ENTRY_PREFIX .. TOKEN, ENTRY_TTL, entry)
else
  if at then cut_entry(queue, at) end
  if was_later then leave_later(queue, TOKEN) end
  local records = queue.records
  at = #records
  while at > RECORD_SIZE and string.sub(records, at - RECORD_SIZE + 1, at - RECORD_SIZE + ORDER_TO) > order do
    at = at - RECORD_SIZE
  end
  local is_last = at == #records
  if is_last and at >= HALF_FULL_SIZE then read_later(queue) end
  local later = queue.later
  if is_last and (at == FULL_SIZE or later and later.lines ~= '' and order > string.sub(later.lines, 1, ORDER_TO)) then
    add_later(queue, entry, now)
  else
    records = is_last and records .. entry or string.sub(records, 1, at) .. entry .. string.sub(records, at + 1)
    if #records > FULL_SIZE then
      add_later(queue, string.sub(records, FULL_SIZE + 1), now)
      records = string.sub(records, 1, FULL_SIZE)
    end
    queue.records = records
  end
end

-- Hand out what is free.
local sharing = sharing_of(HEARTBEAT)
local own_grant
local may_join = shares and (sharing == READER or sharing > 0 and TAKE_FREE == '1')
if may_join or not owner and TAKE_FREE == '1' then
  --include lock/redis/scripts/parts/hand_over.lua
  local _
  owner, shares, _, own_grant = hand_over(queue, owner, shares, WAITER, true, time, now_us, PROPOSAL, MAX_TTL)
end

-- Find our rank, and store the queue with a new TTL.
if #queue.records < HALF_FULL_SIZE and (was_later or #stored >= HALF_FULL_SIZE) then move_up(queue) end
local records = queue.records
local rank = string.find(records, our_field, ENTRIES_FROM, true)
if rank then
  rank = math.floor(rank / RECORD_SIZE) - 1
else
  local later = read_later(queue)
  drop_expired(later, now_us)
  rank = math.floor((string.find(later.lines, our_field, 1, true) or #later.lines) / LINE_SIZE) + #records / RECORD_SIZE - 1
  redis.pcall('PEXPIRE', later.key, QUEUE_TTL)
end
store_later(queue.later)
if records ~= stored or redis.call('PEXPIRE', queue_key, QUEUE_TTL) == 0 then
  redis.call('PSETEX', queue_key, QUEUE_TTL, records)
end
if own_grant then return own_grant end

-- Describe what we wait for.
local after = 0
if owner then
  local last_handed = string.sub(records, TOKEN_FROM, TOKEN_TO)
  local still_holds = last_handed == owner or shares and find_share(owner, last_handed)
  if still_holds and string.sub(records, 1, ORDER_TO) < order then after = 1 end
end
holder = owner and (holder_of(owner) or 1) or 0
local wants_permit = shares and sharing > 0 and sharing < READER
local left = wants_permit and time_to_first_expiry(shares, now, MAX_TTL) or redis.call('PTTL', LOCK_KEY)
local permit = wants_permit and free_share(shares, sharing, TOKEN)
return {owner and not permit and HELD or MISSING, left, tonumber(arrival), rank, after, now_us, holder}
