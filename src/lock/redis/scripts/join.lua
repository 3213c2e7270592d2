-- Takes a share of a lock: as a reader, or with a permit.
--
-- Returns {DONE, counter, share} if we have a share now.
-- Returns {HELD, t} if other clients have the lock, or must go first. The first share that could become ours expires in
-- t ms.
local TOKEN = ARGV[1]
local TTL = ARGV[2]
local SHARING = ARGV[3]  -- READER, or the number of permits
local PROPOSAL = ARGV[4]  -- for a fencing token; 0: we want none
local MAX_TTL = ARGV[5]
--include lock/redis/scripts/parts/share_ranges.lua

local list = earlier_read  -- `shares` as they were then, and the table `taken` of free_share()
earlier_read = nil
local time = redis.call('TIME')
local now_us = time[1] * 1000000 + time[2]
local now, sharing = math.floor(now_us / 1000), tonumber(SHARING)
local used = long_list(TOKEN)
local owner = not used and redis.call('GET', LOCK_KEY)

-- A steady stream of newcomers must not keep waiting clients from the lock for ever. So while others hold shares,
-- nobody gets a permit before a client that waits. A reader goes before waiting readers, but not before clients that
-- want more than to read.
local function must_wait()
  local records = redis.pcall('GET', QUEUE_KEY)
  if type(records) ~= 'string' or #records % RECORD_SIZE ~= 0 then return false end
  for at = RECORD_SIZE, #records - RECORD_SIZE, RECORD_SIZE do
    local heartbeat, expiry = string.match(string.sub(records, at + HEARTBEAT_FROM, at + EXPIRY_TO), '^(%d+) %d+ (%d+)$')
    if heartbeat and tonumber(expiry) > now and (sharing ~= READER or sharing_of(heartbeat) ~= READER) then return true end
  end
  -- Later waiters are only there if the first ones cannot share the lock.
  return #records >= HALF_FULL_SIZE and redis.pcall('GET', LATER_KEY)
end
local waits = (used or owner) and must_wait()
if waits and sharing == READER then return {HELD, redis.call('PTTL', LOCK_KEY)} end

local function share_beside(shares, taken)
  return not waits and not find_share(shares, TOKEN) and free_share(shares, sharing, TOKEN, taken)
end

local share
if used then
  -- A repeated request takes the long way. If the first one stored no offset, a reader gets a second record, which expires.
  local sample = not redis.pcall('GET', OFFSET_PREFIX .. TOKEN) and read_sample(used, now_us)
  if sharing == READER then
    share = sample and share_beside(sample)
  elseif sample and not waits and used < SHARED_HEADER_SIZE + sharing * SHARE_SIZE then
    list = list or {shares = read_range(SHARED_HEADER_SIZE, used - SHARED_HEADER_SIZE), taken = {}}
    share = share_beside(list.shares, list.taken)
  end
  if share then
    write_record(used, add_share('', TOKEN, now + TTL, share), now)
    redis.call('PEXPIRE', LOCK_KEY, ttl_at_least(TTL))
    earlier_read = list
  else
    owner = redis.call('GET', LOCK_KEY)
  end
elseif has_many_shares(owner, now_us) then
  share = share_beside(string.sub(owner, SHARES_FROM))
  if share then
    redis.call('SET', LOCK_KEY, add_share(owner, TOKEN, now + TTL, share), 'PX', ttl_at_least(TTL))
  end
end

if not share then
  local shares = not owner and '' or read_shares(owner, now)
  share = shares and share_beside(shares)
  if not share then
    return {HELD, shares and sharing ~= READER and time_to_first_expiry(shares, now, MAX_TTL) or redis.call('PTTL', LOCK_KEY)}
  end
  local value, key_ttl = shared_key(add_share(shares, TOKEN, now + TTL, share), now)
  redis.call('SET', LOCK_KEY, value, 'PX', key_ttl)
end

if PROPOSAL == '0' then return {DONE, 0, share} end
--include lock/redis/scripts/parts/fencing.lua
return {DONE, advance_counter(read_floor(now_us, MAX_TTL), FENCE_KEY, PROPOSAL, 1), share}
