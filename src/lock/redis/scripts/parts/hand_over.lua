-- Hands a lock to the first clients in the wait queue whose entries have not expired: the whole lock to one client, or
-- shares to as many as fit. Nobody overtakes the first client that must wait.
--
-- All commands are called by pcall: the script may have written already, so an error must not stop it.
--include lock/redis/scripts/parts/fencing.lua
--include lock/redis/scripts/parts/later_waiters.lua
--include lock/redis/scripts/parts/message.lua
--include lock/redis/scripts/parts/shared_lock.lua
local SUBSCRIBE_TIME_US = 2000000
-- The sender's clock may lag the counter. The waiter's cohort then still gets this many fencing tokens.
local COHORT_STEP = 64

-- Tells a waiter of its grant, as its entry's `message` asks. Returns the same as publish(). The guard's check is made only
-- once, and kept in `guard`.
local function deliver(sender, waiter, token, heartbeat, message, counter, share, skipped, guard, time)
  if waiter == sender then return 1, {DONE, counter, share, skipped} end
  if message == NO_MESSAGE then return 1 end
  local check = ''
  if message == MESSAGE_WITH_CHECK then
    check = guard.check or guard_check(guard, time)
    guard.check = check
  end
  return publish(sender, waiter, token, heartbeat, counter, share, skipped, check)
end

--   owner              the key's value, or false
--   shares             those of other clients; nil or empty if there are none
--   sender             our id
--   sender_waits       whether we may get the lock, too. We get no message
--   time, now_us       the reply to TIME, and the same as a number
--   proposal, max_ttl  for the fencing token, as in count.lua
--
-- Returns the new `owner` and `shares`, and whether anybody got something. If we did, also returns the script's reply: that
-- of enter.lua, or `own_reply` (message.lua). The caller must still store the queue.
local function hand_over(queue, owner, shares, sender, sender_waits, time, now_us, proposal, max_ttl)
  local at, now = RECORD_SIZE, math.floor(now_us / 1000)
  local guard, is_given, own_reply
  while at < #queue.records or move_up(queue) do
    local entry = string.sub(queue.records, at + 1, at + RECORD_SIZE)
    local waiter, token, heartbeat, ttl, expiry, fenced, message = string.match(entry, RECORD_PATTERN)
    -- The key lasts until the entry would have expired, but no longer than its client asked for.
    ttl = waiter and math.min(tonumber(ttl), expiry - now) or 0
    -- If the token has a share already, its client won the lock on other nodes, and its extension has set the share here.
    if ttl < 1 or shares and find_share(shares, token) then
      cut_entry(queue, at)
    else
      local sharing, has_others = sharing_of(heartbeat), shares and shares ~= ''
      local share = sharing == WHOLE_LOCK and WHOLE_LOCK or free_share(shares or '', sharing, token)
      if not share or share == WHOLE_LOCK and has_others then break end
      if sender_waits or waiter ~= sender then
        -- A node that settles, or has no mark yet, gives nothing to a client with the guard. The vote would not count, and
        -- the key may be missing only because the node has lost it: its holder must be able to set it again. The entry of
        -- a client that polls does not show whether it has the guard, so only settling bars it.
        if message ~= PLAIN_MESSAGE then
          guard = guard or redis.pcall('MGET', GUARD_KEY, SETTLING_KEY)
          local mark, settling = guard[1], guard[2]
          if not guard.err and (settling or message == MESSAGE_WITH_CHECK and not mark) then break end
        end

        -- The key is set before the message is sent, since a message cannot be taken back.
        local old_owner, value, new_shares = owner, token, shares
        ttl = string.format('%d', ttl)
        if share ~= WHOLE_LOCK then
          new_shares = add_share(shares or '', token, now + ttl, share)
          value, ttl = shared_key(new_shares, now)
        end
        local set = redis.pcall('SET', LOCK_KEY, value, 'PX', ttl)
        -- If memory is full, Redis lets a script write after a deletion.
        if set.err and owner and not has_others and redis.pcall('DEL', LOCK_KEY) == 1 then
          owner = false
          set = redis.pcall('SET', LOCK_KEY, value, 'PX', ttl)
        end
        if set.err then break end
        local counter, skipped = 0, nil
        if fenced == '1' then
          local takes_range = share == WHOLE_LOCK
          counter, skipped = advance_counter(read_floor(now_us, max_ttl), FENCE_KEY, proposal, takes_range and COHORT_STEP or 1)
          if not takes_range then skipped = nil end
        end
        local listeners, reply = deliver(sender, waiter, token, heartbeat, message, counter, share, skipped, guard, time)

        if type(listeners) == 'number' and listeners > 0 then
          -- The entry becomes the queue's first record, unless it would claim a fencing token that was not created.
          owner, shares, is_given = value, new_shares, true
          own_reply = own_reply or reply
          local records, first = queue.records, fenced == '1' and counter == 0 and EMPTY_QUEUE or entry
          queue.records = at == RECORD_SIZE and first == entry and string.sub(records, ENTRIES_FROM) or
            first .. string.sub(records, ENTRIES_FROM, at) .. string.sub(records, at + RECORD_SIZE + 1)
          if share == WHOLE_LOCK then break end
          at = at - RECORD_SIZE
        else
          -- Nobody listens, so the next entry gets the key. This one stays for a while after its arrival, since its client
          -- may still be subscribing. Then it is removed: many processes may have exited at once. A client that is still
          -- running enters again, with the same arrival.
          if has_others then
            value, ttl = shared_key(shares, now)
            redis.pcall('SET', LOCK_KEY, value, 'PX', ttl)
          else
            redis.pcall('DEL', LOCK_KEY)
          end
          owner = has_others and old_owner
          if type(listeners) ~= 'number' then break end
          if now_us - string.sub(entry, 1, ARRIVAL_TO) > SUBSCRIBE_TIME_US then
            cut_entry(queue, at)
            at = at - RECORD_SIZE
          end
        end
      end
      at = at + RECORD_SIZE
    end
  end
  return owner, shares, is_given, own_reply
end
