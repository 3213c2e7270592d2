-- Shortens a lease that outlives max_ttl, as it does after the node's clock was set back.
--
-- KEYS[1]  the lock
-- ARGV[1]  the longest life in ms
-- ARGV[2]  our deployment settings, as they appear in the mark
--
-- Returns 1 if it was cut, else 0.
--
-- The script cuts only what is provably a lease under our max_ttl (rule I1 in docs/internals/protocol.md). The node's
-- mark must have our settings. The key must be a shared lock, or a token with a holder's note or an agent's record,
-- since the tokens of other libraries can look like ours. A long lock of the agent is never cut: in its record, the
-- first number of the body is not 0.
if redis.call('PTTL', KEYS[1]) <= tonumber(ARGV[1]) then return 0 end
local mark = redis.call('GET', 'redlock:guard') or ''
if string.match(mark, '^redlock1 %x+ %x+ (.+) %d+$') ~= ARGV[2] then return 0 end
local owner = redis.pcall('GET', KEYS[1])
if type(owner) ~= 'string' then return 0 end
if string.sub(owner, 1, 8) == 'shared1\n' then
  local time = redis.call('TIME')
  local ms = time[1] * 1000 + math.floor(time[2] / 1000)

--include parts/shared_lock

  local all = read_shares(owner, ms)
  for at = 1, #all, 53 do all = set_end(all, at, math.min(ends_at(all, at), ms + ARGV[1])) end
  store_shares(all, ms)
  return 1
end
if #owner ~= 32 then return 0 end
local record = redis.call('GET', 'redlock:value1:' .. owner)
if record and string.find(record, '^. [1-9]', 84) then return 0 end
if not record and redis.call('PTTL', 'redlock:holder:' .. owner) == -2 then return 0 end
return redis.call('PEXPIRE', KEYS[1], ARGV[1])
