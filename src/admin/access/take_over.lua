-- Takes a key from its owner, for `redlock break`.
--
-- Returns {DONE, type, owner, PTTL} if the token has the key now. Type, owner and PTTL are those from before. The token
-- gets the key if there was none, if the key was no string, or if it had this token or one of the listed owners. The
-- key then lasts for TTL, or for the time that it had left, whichever is longer. A lock of an agent is the exception:
-- no agent relies on a key for longer than max_ttl without asking again. Its key lasts for TTL, and the result
-- is DONE_FOR_AGENT.
--
-- Returns {REFUSED, type, owner, PTTL} if another owner has the key. The script has then changed nothing. This matters if a
-- server hangs and executes the script late: a client that got the lock in the meantime keeps it.
--
-- GET is called on strings only, so that keys of other types can also be taken.
local TOKEN = ARGV[1]  -- a fresh one
local TTL = ARGV[2]
-- The remaining arguments are the owners whose lock may be taken, as `redlock break` has read them before. For a shared lock,
-- each is a text with the tokens of the holders. Such a lock is taken unless another client has got a share since.
local FIRST_OWNER = 3
local REFUSED = 0
local DONE_FOR_AGENT = 2
--include lock/redis/scripts/parts/shared_lock.lua

local kind = redis.call('TYPE', LOCK_KEY).ok
local left = redis.call('PTTL', LOCK_KEY)
local owner = ''
if kind == 'string' then
  owner = redis.call('GET', LOCK_KEY)
  local listed = owner == TOKEN
  for i = FIRST_OWNER, #ARGV do listed = listed or owner == ARGV[i] end
  if string.sub(owner, 1, SHARED_HEADER_SIZE) == SHARED_HEADER then
    listed = true
    local time = redis.call('TIME')
    local now = string.format('%013.0f', time[1] * 1000 + math.floor(time[2] / 1000))
    for token, expiry in string.gmatch(owner, '\n(%x+) (%d+)') do
      local known = expiry < now
      for i = FIRST_OWNER, #ARGV do known = known or string.find(ARGV[i], token, 1, true) end
      listed = listed and known
    end
  end
  if not listed then return {REFUSED, kind, owner, left} end
end
local ttl = TTL
local of_agent = #owner == TOKEN_SIZE and
  (tonumber(redis.pcall('PTTL', AGENT_RECORD_PREFIX .. owner)) or NO_SUCH_KEY) > NO_SUCH_KEY
if left > tonumber(ttl) and not of_agent then ttl = string.format('%.0f', left) end
local refusal = redis.pcall('SET', LOCK_KEY, TOKEN, 'PX', ttl).err
if refusal then
  -- Breaking abandoned locks is how to free a full node. After one write command, a script may exceed maxmemory.
  -- That command keeps the TTL, since SET may still fail: Valkey 9 checks permissions only after memory.
  if left > 0 then
    redis.call('PEXPIRE', LOCK_KEY, string.format('%.0f', left))
  elseif string.find(refusal, 'OOM command not allowed') then
    redis.call('PEXPIRE', LOCK_KEY, ttl)
  end
  redis.call('SET', LOCK_KEY, TOKEN, 'PX', ttl)
end
return {of_agent and DONE_FOR_AGENT or DONE, kind, owner, left}
