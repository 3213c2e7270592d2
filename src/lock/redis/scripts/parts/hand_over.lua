-- Hands a lock to the first clients in the wait queue whose entries have not expired: the whole lock to one client, or
-- shares to as many as fit. Nobody overtakes the first client that must wait.
--
-- Needs queue_functions.lua, later_waiters.lua, shared_lock.lua and these variables:
--   owner              the key's value, or false
--   line               the queue
--   all                the shares that other clients hold; nil or empty if there are none
--   own, entering      the id of the client that sends the script; whether this client may get the lock, too
--   now                the node's clock in microseconds
--   proposal, max_ttl  for the fencing token, as in count.lua
--
-- Afterwards `owner` and `line` are up to date. The caller must still store the queue. `given` is the id of the last
-- client that got something. If the client that sends the script got something, `own_counter` is its fencing token, and
-- `own_share` its share.
--
-- An entry is removed if its token has a share on this node already. In this case the client won the lock on other
-- nodes, and its extension has set the share here.
--
-- The key lives until the entry would have expired, but no longer than its client asked for. The client learns of the
-- hand-over by a message on its channel. It gets no message if it sends the script itself, or if it polls. If nobody is
-- subscribed to the channel, the key is deleted again and the next entry gets it. The entry without a subscriber stays
-- in the queue for two seconds after its arrival, since its client may still be subscribing. Then it is removed: many
-- processes may have ended at once. A client that lives enters again, with the same arrival.
--
-- All commands are called by pcall: the script may have written already, so an error must not stop it. If SET fails
-- because memory is full, the script deletes the key first. After a deletion, Redis lets it write.
--
-- The script keeps Redis from replicating PUBLISH. Otherwise a replica would send the message to its own subscribers,
-- which the master does not count. If the master has no subscriber, it deletes the key again. A client that is
-- subscribed at the replica would then believe that it got the lock.
--
-- A node that settles, or has no mark yet, gives nothing to a client with the guard. The vote would not count, and the
-- key may be missing only because the node has lost it: its holder must be able to set it again. The entry of a client
-- that polls does not show whether it has the guard, so only settling bars it.
--
-- The key is set before the message is sent, since a message cannot be taken back.
local at, checked = 107, nil
while now and (at < #line or move_up()) do
  local first = string.sub(line, at + 1, at + 107)
  local waiter, token, heartbeat, life, ends, fenced, wants =
    string.match(first, '^%d+ (%x+) (%x+) (%d+) (%d+) (%d+) ([01]) ([012])\n$')
  local ms = math.floor(now / 1000)
  local left = waiter and math.min(tonumber(life), ends - ms) or 0
  if left < 1 or all and string.find(all, token, 1, true) then
    cut(at)
  else
    local sharing, others = sharing_of(heartbeat), all and all ~= ''
    local share = sharing > 0 and free_share(all or '', sharing, token)
    if sharing == 0 then share = 0 end
    if not share or sharing == 0 and others then break end
    if entering or waiter ~= own then
      if wants ~= '0' and not checked then
        local guard = redis.pcall('MGET', 'redlock:guard', 'redlock:settling')
        if not guard.err and (guard[2] or wants == '1' and not guard[1]) then break end
      end
      local before, value, shares = owner, token, all
      left = string.format('%.0f', left)
      if sharing > 0 then
        shares = add_share(all or '', token, ms + left, share)
        value, left = key_of(shares, ms)
      end
      local set = redis.pcall('SET', KEYS[1], value, 'PX', left)
      if set.err and owner and not others and redis.pcall('DEL', KEYS[1]) == 1 then
        owner = false
        set = redis.pcall('SET', KEYS[1], value, 'PX', left)
      end
      if set.err then break end
      local counted = fenced == '1' and count(now, proposal, max_ttl, 1) or 0
      local heard = 1
      if waiter ~= own and wants ~= '2' then
        local notice = string.format('*%d\r\n$8\r\nredlock1\r\n$32\r\n%s\r\n$10\r\n%s\r\n$16\r\n%016.0f\r\n$%d\r\n',
          sharing > 0 and 6 or 5, token, heartbeat, counted, #KEYS[1]) .. KEYS[1] .. '\r\n'
        if sharing > 0 then notice = notice .. string.format('$5\r\n%05.0f\r\n', share) end
        if wants == '1' then
          checked = checked or check()
          notice = notice .. checked
        end
        local muted = pcall(redis.set_repl, redis.REPL_NONE)
        heard = redis.pcall('PUBLISH', 'redlock:line:' .. waiter, notice)
        if muted then redis.set_repl(redis.REPL_ALL) end
      end
      if type(heard) == 'number' and heard > 0 then
        owner, given, all = value, waiter, shares
        if waiter == own then own_counter, own_share = counted, share end
        if fenced == '1' and counted == 0 then first = nobody end
        line = first .. string.sub(line, 108, at) .. string.sub(line, at + 108)
        if sharing == 0 then break end
        at = at - 107
      else
        if others then
          value, left = key_of(all, ms)
          redis.pcall('SET', KEYS[1], value, 'PX', left)
        else
          redis.pcall('DEL', KEYS[1])
        end
        owner = others and before
        if type(heard) ~= 'number' then break end
        if now - string.sub(first, 1, 16) > 2000000 then
          cut(at)
          at = at - 107
        end
      end
    end
    at = at + 107
  end
end
