-- Releases a lock and hands it to the first client in the wait queue. If the token has an entry in the queue, the entry is
-- removed in any case.
--
-- Returns DONE if the key had our token, or the token had a share or a reservation. Otherwise returns MISSING or HELD.
-- See own_reply in parts/message.lua for the reply if the lock goes to our own client.
local TOKEN = ARGV[1]
local WAITER = ARGV[2]  -- the id of the client that must not get the lock, normally ours
local PROPOSAL = ARGV[3]  -- the proposed fencing token for the client that gets the lock
local MAX_TTL = ARGV[4]
local HAND_OVER = ARGV[5]  -- NEVER, IF_OURS_OR_FREE, or "2": if the key was ours

-- If there is no key, the node may have restarted and lost the key of another holder, which will set it again. Handing
-- over the lock would then be wrong. Only a client that had a majority knows that there is no other holder. So only
-- such a client sends IF_OURS_OR_FREE.
local NEVER = '0'
local IF_OURS_OR_FREE = '1'

local owner = redis.call('GET', LOCK_KEY)
local is_ours, refusal = owner == TOKEN, owner and HELD or MISSING
local queue_key = QUEUE_KEY
local stored = redis.pcall('GET', queue_key)
local is_shared = owner and not is_ours and string.sub(owner, 1, SHARED_HEADER_SIZE) == SHARED_HEADER
if type(stored) ~= 'string' or #stored < ONE_ENTRY_SIZE or #stored % RECORD_SIZE ~= 0 then
  if not is_shared then return is_ours and redis.call('DEL', LOCK_KEY) or refusal end
  stored = EMPTY_QUEUE
end

--include lock/redis/scripts/parts/message.lua
-- A shortcut for the usual hand-over: the queue is short, we have no entry in it, and the first client wants the whole lock,
-- with the guard's check and without fencing. It must act like hand_over.lua, but avoids defining that file's functions. If
-- that client is not subscribed, the code below starts again, and replaces or deletes its key.
local FIRST = RECORD_SIZE  -- where the first entry is
local is_usual = is_ours and HAND_OVER ~= NEVER and #stored < HALF_FULL_SIZE and
  string.sub(stored, FIRST + FENCED_FROM, FIRST + RECORD_SIZE) == '0 1\n' and
  not string.find(stored, TOKEN, ENTRIES_FROM, true)
if is_usual then
  local waiter = string.sub(stored, FIRST + WAITER_FROM, FIRST + WAITER_TO)
  local heartbeat = string.sub(stored, FIRST + HEARTBEAT_FROM, FIRST + HEARTBEAT_TO)
  local ttl = tonumber(string.sub(stored, FIRST + TTL_FROM, FIRST + TTL_TO))
  local expiry = tonumber(string.sub(stored, FIRST + EXPIRY_FROM, FIRST + EXPIRY_TO))
  local number = ttl and expiry and tonumber(heartbeat)
  local time = number and number < FIRST_READER_HEARTBEAT and waiter ~= WAITER and redis.pcall('TIME')
  local guard = time and not time.err and redis.pcall('MGET', GUARD_KEY, SETTLING_KEY)
  if guard and guard[1] and not guard[2] then
    local token = string.sub(stored, FIRST + TOKEN_FROM, FIRST + TOKEN_TO)
    ttl = math.min(ttl, expiry - time[1] * 1000 - math.floor(time[2] / 1000))
    if ttl >= 1 and not redis.pcall('SET', LOCK_KEY, token, 'PX', string.format('%d', ttl)).err then
      local listeners, own_reply = publish(WAITER, waiter, token, heartbeat, 0, WHOLE_LOCK, nil, guard_check(guard, time))
      if type(listeners) == 'number' and listeners > 0 then
        write_queue(queue_key, string.sub(stored, ENTRIES_FROM))
        return own_reply or DONE
      end
    end
  end
end

--include lock/redis/scripts/parts/leave_queue.lua
--include lock/redis/scripts/parts/shared_lock.lua
local queue = {key = queue_key, stored = stored, records = stored}
local shares, is_given, own_reply
if is_shared then
  local time = redis.call('TIME')
  local now = time[1] * 1000 + math.floor(time[2] / 1000)
  shares = read_shares(owner, now)
  --include lock/redis/scripts/parts/reservation.lua
  local others = without_client(shares, TOKEN)
  if others ~= shares then
    is_ours, shares = true, others
    if shares ~= '' then store_shares(shares, now) end
  end
end
leave_queue(queue, TOKEN)

-- While others hold shares, our entry may have blocked the clients after it. These then get the shares that are free.
local has_others = shares and shares ~= ''
if is_ours and HAND_OVER ~= NEVER or not owner and HAND_OVER == IF_OURS_OR_FREE or not is_ours and has_others then
  local time = redis.pcall('TIME')
  if not time.err then
    --include lock/redis/scripts/parts/hand_over.lua
    local now_us = time[1] * 1000000 + time[2]
    owner, shares, is_given, own_reply = hand_over(queue, owner, shares, WAITER, false, time, now_us, PROPOSAL, MAX_TTL)
  end
end
store_queue(queue)

if not is_ours then
  if own_reply then own_reply[2] = refusal end
  return own_reply or refusal
end
return owner and not is_given and not has_others and redis.call('DEL', LOCK_KEY) or own_reply or DONE
