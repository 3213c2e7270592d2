-- Takes a share of a lock: as a reader, or with a permit.
--
-- KEYS[1]  the lock
-- ARGV[1]  token
-- ARGV[2]  ttl in ms
-- ARGV[3]  65535: as a reader; otherwise the number of permits
-- ARGV[4]  proposal for a fencing token; 0: we want none
-- ARGV[5]  max_ttl in ms
--
-- Returns {1, counter, share} if we have a share now.
-- Returns {-1, t} if other clients have the lock, or must go first. The first share that could become ours expires in
-- t ms.
--
-- A steady stream of newcomers must not keep waiting clients from the lock for ever. So while others hold shares,
-- nobody gets a permit before a client that waits. A reader goes before waiting readers, but not before clients that
-- want more than to read.
local owner = redis.call('GET', KEYS[1])
local time = redis.call('TIME')
local now = time[1] * 1000000 + time[2]
local ms = math.floor(now / 1000)
local sharing = tonumber(ARGV[3])
local line = ''

--include parts/queue_functions

--include parts/shared_lock

local all = ''
if owner then
  all = read_shares(owner, ms)
  if not all then return {-1, redis.call('PTTL', KEYS[1])} end
  line = redis.pcall('GET', 'redlock:line:' .. KEYS[1])
  line = type(line) == 'string' and #line % 107 == 0 and line or ''
end
local share = not string.find(all, ARGV[1], 1, true) and free_share(all, sharing, ARGV[1])
for at = 107, #line - 107, 107 do
  local heartbeat, ends = string.match(string.sub(line, at + 68, at + 102), '^(%d+) %d+ (%d+)$')
  local first = heartbeat and tonumber(ends) > ms and (sharing ~= 65535 or sharing_of(heartbeat) ~= 65535)
  if first then share = nil end
end
-- Later waiters are only there if the first ones cannot share the lock.
if #line >= 3531 and redis.pcall('GET', 'redlock:queue2:' .. KEYS[1]) then share = nil end
if not share then return {-1, sharing == 65535 and redis.call('PTTL', KEYS[1]) or first_free(all, ms, ARGV[5])} end
local text, life = key_of(add_share(all, ARGV[1], ms + ARGV[2], share), ms)
redis.call('SET', KEYS[1], text, 'PX', life)
return {1, ARGV[4] ~= '0' and count(now, ARGV[4], ARGV[5], 1) or 0, share}
