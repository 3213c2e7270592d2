-- Raises a lock's fencing counter to the holder's fencing token. So this node gives later holders larger tokens.
--
-- Returns the counter's value afterwards, at least 1. The counter is not raised if the token is too far ahead of the node's
-- own clock. Returns MISSING or HELD if we do not hold the lock here. The counter is not changed then.
local COUNTER_KEY = KEYS[2]
local TOKEN = ARGV[1]
local FENCING_TOKEN = ARGV[2]
local MAX_TTL = ARGV[3]
--include lock/redis/scripts/parts/shared_lock.lua

local owner = redis.call('GET', LOCK_KEY)
local is_shared = owner and string.sub(owner, 1, SHARED_HEADER_SIZE) == SHARED_HEADER
if owner ~= TOKEN and not (is_shared and find_share(owner, TOKEN)) then
  return owner and HELD or MISSING
end
--include lock/redis/scripts/parts/fencing.lua
local stored, failure = read_counter(COUNTER_KEY)
if not stored then return failure end
local time = redis.call('TIME')
local node, wanted = read_floor(time[1] * 1000000 + time[2], MAX_TTL), tonumber(FENCING_TOKEN)
if stored < wanted and wanted <= node.limit then
  redis.call('SET', COUNTER_KEY, FENCING_TOKEN, 'PX', counter_ttl(node, wanted, wanted))
  return wanted
end
return math.max(stored, 1)
