-- Hands a lock to the first clients in the wait queue whose entries have not expired: the whole lock to one client, or
-- shares to as many as fit. Nobody overtakes the first client that must wait.
--
-- All commands are called by pcall: the script may have written already, so an error must not stop it.
--include lock/redis/scripts/parts/fencing.lua
--include lock/redis/scripts/parts/later_waiters.lua
--include lock/redis/scripts/parts/shared_lock.lua
local SUBSCRIBE_TIME_US = 2000000
-- The sender's clock may lag the counter. The waiter's cohort then still gets so many fencing tokens.
local COHORT_STEP = 64

-- Returns the replies to the guard's check, as this node would send them to a client.
local function guard_check()
  local function resp(value)
    if not value then return '$-1\r\n' end
    if type(value) == 'string' then return string.format('$%d\r\n', #value) .. value .. '\r\n' end
    if value.err then return '-' .. value.err .. '\r\n' end
    local out = string.format('*%d\r\n', #value)
    for i = 1, #value do out = out .. resp(value[i]) end
    return out
  end
  local out = resp(redis.pcall('MGET', GUARD_KEY, SETTLING_KEY)) .. resp(redis.pcall('TIME'))
  local info = redis.pcall('INFO', CHECKED_SECTIONS)
  if type(info) == 'string' and string.find(info, 'evicted_keys:', 1, true) then
    -- For the receipts of repair.lua.
    local errors = redis.pcall('INFO', 'errorstats')
    for receipt in string.gmatch(type(errors) == 'string' and errors or '', 'errorstat_REDLOCK_WATCH_.-\n') do
      info = info .. receipt
    end
    return out .. resp(info)
  end
  return out .. resp(redis.pcall('INFO', 'replication')) .. resp(redis.pcall('INFO', 'stats'))
end

-- Sends the hand-over message (hand_over_message.h), followed by `check`. Returns the number of subscribers, or an error.
--
-- The message is not replicated. Otherwise a replica would send it to its own subscribers, which the master does not count.
-- If the master has no subscriber, it deletes the key again. A client that is subscribed at the replica would then believe
-- that it got the lock.
local function publish(waiter, token, heartbeat, counter, share, skipped, check)
  local name = LOCK_NAME
  local head = string.format('*%d\r\n$8\r\nredlock1\r\n$32\r\n%s\r\n$10\r\n%s\r\n$16\r\n%016.0f\r\n$%d\r\n',
    skipped and 7 or share == WHOLE_LOCK and 5 or 6, token, heartbeat, counter, #name)
  local tail = share == WHOLE_LOCK and '' or string.format('$5\r\n%05.0f\r\n', share)
  if skipped then tail = string.format('$1\r\n0\r\n$3\r\n%03d\r\n', skipped) end
  local muted = pcall(redis.set_repl, redis.REPL_NONE)
  local listeners = redis.pcall(PUBLISH_COMMAND, QUEUE_PREFIX .. waiter, head .. name .. '\r\n' .. tail .. check)
  if muted then redis.set_repl(redis.REPL_ALL) end
  return listeners
end

--   owner              the key's value, or false
--   shares             those of other clients; nil or empty if there are none
--   sender             our id
--   sender_waits       whether we may get the lock, too. We get no message
--   proposal, max_ttl  for the fencing token, as in count.lua
--
-- Returns the new `owner` and `shares`, and whether anybody got something. If we did, also returns enter.lua's reply. The
-- caller must still store the queue.
local function hand_over(queue, owner, shares, sender, sender_waits, now_us, proposal, max_ttl)
  local at, now = RECORD_SIZE, math.floor(now_us / 1000)
  local check, is_given, own_grant
  while at < #queue.records or move_up(queue) do
    local entry = string.sub(queue.records, at + 1, at + RECORD_SIZE)
    local waiter, token, heartbeat, ttl, expiry, fenced, message = string.match(entry, RECORD_PATTERN)
    -- The key lasts until the entry would have expired, but no longer than its client asked for.
    ttl = waiter and math.min(tonumber(ttl), expiry - now) or 0
    -- If the token has a share already, its client won the lock on other nodes, and its extension has set the share here.
    if ttl < 1 or shares and string.find(shares, token, 1, true) then
      cut_entry(queue, at)
    else
      local sharing, has_others = sharing_of(heartbeat), shares and shares ~= ''
      local share = sharing == WHOLE_LOCK and WHOLE_LOCK or free_share(shares or '', sharing, token)
      if not share or share == WHOLE_LOCK and has_others then break end
      if sender_waits or waiter ~= sender then
        -- A node that settles, or has no mark yet, gives nothing to a client with the guard. The vote would not count, and
        -- the key may be missing only because the node has lost it: its holder must be able to set it again. The entry of
        -- a client that polls does not show whether it has the guard, so only settling bars it.
        if message ~= PLAIN_MESSAGE and not check then
          local guard = redis.pcall('MGET', GUARD_KEY, SETTLING_KEY)
          local mark, settling = guard[1], guard[2]
          if not guard.err and (settling or message == MESSAGE_WITH_CHECK and not mark) then break end
        end

        -- The key is set before the message is sent, since a message cannot be taken back.
        local old_owner, value, new_shares = owner, token, shares
        ttl = string.format('%.0f', ttl)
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
          local takes_range = share == WHOLE_LOCK and string.find(waiter, EVEN_DIGIT, WAITER_SIZE)
          counter, skipped = advance_counter(now_us, proposal, max_ttl, takes_range and COHORT_STEP or 1)
          if not takes_range then skipped = nil end
        end
        local listeners = 1
        if waiter ~= sender and message ~= NO_MESSAGE then
          local attached = ''
          if message == MESSAGE_WITH_CHECK then
            check = check or guard_check()
            attached = check
          end
          listeners = publish(waiter, token, heartbeat, counter, share, skipped, attached)
        end

        if type(listeners) == 'number' and listeners > 0 then
          -- The entry becomes the queue's first record, unless it would claim a fencing token that was not created.
          owner, shares, is_given = value, new_shares, true
          if waiter == sender then own_grant = {DONE, counter, share, skipped} end
          if fenced == '1' and counter == 0 then entry = EMPTY_QUEUE end
          local records = queue.records
          queue.records = entry .. string.sub(records, ENTRIES_FROM, at) .. string.sub(records, at + RECORD_SIZE + 1)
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
  return owner, shares, is_given, own_grant
end
