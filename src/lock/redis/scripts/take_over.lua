-- Takes a key from its owner, for `redlock break`.
--
-- KEYS[1]   the lock
-- ARGV[1]   a fresh token
-- ARGV[2]   ttl in ms
-- ARGV[3..] the owners whose lock may be taken, as `redlock break` has read them before. For a shared lock, each is a
--           text with the tokens of the holders. Such a lock is taken unless another client has got a share since
--
-- Returns {1, type, owner, PTTL} if the token has the key now. Type, owner and PTTL are those from before. The token
-- gets the key if there was none, if the key was no string, or if it had this token or one of the listed owners. The
-- key then lives for ttl, or for the time that it had left, whichever is longer. A lock of an agent is the exception:
-- no agent relies on a key for longer than max_ttl without asking again. Its key lives for ttl, and the 1 is a 2.
--
-- Returns {0, type, owner, PTTL} if another owner has the key. The script has then changed nothing. This matters if a
-- server hangs and executes the script late: a client that got the lock in the meantime keeps it.
--
-- GET is called on strings only, so that keys of other types can also be taken.
local kind = redis.call('TYPE', KEYS[1]).ok
local left = redis.call('PTTL', KEYS[1])
local owner = ''
if kind == 'string' then
  owner = redis.call('GET', KEYS[1])
  local listed = owner == ARGV[1]
  for i = 3, #ARGV do listed = listed or owner == ARGV[i] end
  if string.sub(owner, 1, 8) == 'shared1\n' then
    listed = true
    local time = redis.call('TIME')
    local now = string.format('%013.0f', time[1] * 1000 + math.floor(time[2] / 1000))
    for token, ends in string.gmatch(owner, '\n(%x+) (%d+)') do
      local known = ends < now
      for i = 3, #ARGV do known = known or string.find(ARGV[i], token, 1, true) end
      listed = listed and known
    end
  end
  if not listed then return {0, kind, owner, left} end
end
local life = ARGV[2]
local of_agent = #owner == 32 and (tonumber(redis.pcall('PTTL', 'redlock:value1:' .. owner)) or -2) > -2
if left > tonumber(life) and not of_agent then life = string.format('%.0f', left) end
local refusal = redis.pcall('SET', KEYS[1], ARGV[1], 'PX', life).err
if refusal then
  -- Breaking abandoned locks is how to free a full node. After one write command, a script may exceed maxmemory.
  if string.find(refusal, 'OOM command not allowed') then redis.call('PEXPIRE', KEYS[1], life) end
  redis.call('SET', KEYS[1], ARGV[1], 'PX', life)
end
return {of_agent and 2 or 1, kind, owner, left}
