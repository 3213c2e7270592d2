-- Shortens a lease that outlasts max_ttl, as it does after the node's clock was set back.
--
-- Returns 1 if it was cut, else 0.
--
-- The script cuts only what is provably a lease under our max_ttl (rule I1 in docs/internals/protocol.md). The node's
-- mark must have our settings. The key must be a shared lock, or a token with a holder's note or an agent's record,
-- since the tokens of other libraries can look like ours. The body of a record begins with "KIND REST SLACK". The key may
-- outlast the limit by REST, which is a part of the agent's margin, SLACK. A larger REST shows a stored long lock, which
-- is never cut.
local TTL_LIMIT = ARGV[1]
local SETTINGS = ARGV[2]  -- our deployment settings, as they appear in the mark

if redis.call('PTTL', LOCK_KEY) <= tonumber(TTL_LIMIT) then return 0 end
local mark = redis.call('GET', GUARD_KEY) or ''
if string.match(mark, '^redlock1 %x+ %x+ (.+) %d+$') ~= SETTINGS then return 0 end
local owner = redis.pcall('GET', LOCK_KEY)
if type(owner) ~= 'string' then return 0 end
if string.sub(owner, 1, SHARED_HEADER_SIZE) == SHARED_HEADER then
  --include lock/redis/scripts/parts/shared_lock.lua
  local time = redis.call('TIME')
  local now = time[1] * 1000 + math.floor(time[2] / 1000)
  local shares = read_shares(owner, now)
  for at = 1, #shares, SHARE_SIZE do shares = set_expiry(shares, at, math.min(expiry_at(shares, at), now + TTL_LIMIT)) end
  store_shares(shares, now)
  return 1
end
if #owner ~= TOKEN_SIZE then return 0 end
local record = redis.call('GET', AGENT_RECORD_PREFIX .. owner)
if not record and redis.call('PTTL', NOTE_PREFIX .. owner) == NO_SUCH_KEY then return 0 end
local rest, slack = string.match(record or '', '^. (%d+) ?(%d*)', AGENT_BODY_FROM)
rest, slack = tonumber(rest or '') or 0, tonumber(slack or '') or 0
if rest > slack or redis.call('PTTL', LOCK_KEY) <= TTL_LIMIT + rest then return 0 end
return redis.call('PEXPIRE', LOCK_KEY, string.format('%.0f', TTL_LIMIT + rest))
