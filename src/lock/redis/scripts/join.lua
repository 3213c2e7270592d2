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
--include lock/redis/scripts/parts/queue.lua
--include lock/redis/scripts/parts/shared_lock.lua

local owner = redis.call('GET', LOCK_KEY)
local time = redis.call('TIME')
local now_us = time[1] * 1000000 + time[2]
local now = math.floor(now_us / 1000)
local sharing, shares, records = tonumber(SHARING), '', ''
if owner then
  shares = read_shares(owner, now)
  if not shares then return {HELD, redis.call('PTTL', LOCK_KEY)} end
  records = redis.pcall('GET', QUEUE_KEY)
  records = type(records) == 'string' and #records % RECORD_SIZE == 0 and records or ''
end
local share = not string.find(shares, TOKEN, 1, true) and free_share(shares, sharing, TOKEN)

-- A steady stream of newcomers must not keep waiting clients from the lock for ever. So while others hold shares,
-- nobody gets a permit before a client that waits. A reader goes before waiting readers, but not before clients that
-- want more than to read.
for at = RECORD_SIZE, #records - RECORD_SIZE, RECORD_SIZE do
  local heartbeat, expiry = string.match(string.sub(records, at + HEARTBEAT_FROM, at + EXPIRY_TO), '^(%d+) %d+ (%d+)$')
  local goes_first = heartbeat and tonumber(expiry) > now and (sharing ~= READER or sharing_of(heartbeat) ~= READER)
  if goes_first then share = nil end
end
-- Later waiters are only there if the first ones cannot share the lock.
if #records >= HALF_FULL_SIZE and redis.pcall('GET', LATER_KEY) then share = nil end
if not share then
  return {HELD, sharing == READER and redis.call('PTTL', LOCK_KEY) or time_to_first_expiry(shares, now, MAX_TTL)}
end

local value, key_ttl = shared_key(add_share(shares, TOKEN, now + TTL, share), now)
redis.call('SET', LOCK_KEY, value, 'PX', key_ttl)
--include lock/redis/scripts/parts/fencing.lua
return {DONE, PROPOSAL ~= '0' and advance_counter(now_us, PROPOSAL, MAX_TTL, 1) or 0, share}
