-- Functions for a lock that several clients hold at the same time: as readers, or with a permit each.
--
-- The key of such a lock has the value "shared1\n", and then a record of 53 bytes for each holder:
--
--   token ends share\n
--
-- Numbers are padded with zeros. A record is valid until the node's clock, in ms, is past `ends`. `share` is 65535 for
-- a reader, otherwise the number of the permit, from 1. The key expires with its last record. Clients of versions
-- without shared locks see a key with another token.
--
-- In these functions `all` is the text of all valid records, `at` is where one of them begins, and `ms` is the node's
-- clock. They read as few fields as they can, since there may be hundreds of holders.
--
--   sharing_of(heartbeat)  what a waiting client wants: 0: the whole lock; 65535: a reader's share; otherwise a permit,
--                          and this is how many permits there are. It is a part of the heartbeat's number, since the
--                          queue's records have no other room for it
--   read_shares(value, ms)  `all` from the key's value; nil if that is no shared lock
--   free_share(all, sharing, token)  the share that one more client can get, or nil
--   add_share(all, token, ends, share), set_end(all, at, ends), cut_share(all, at)  `all` after the change
--   ends_at(all, at)  when the share ends; share_at(all, at)  which one it is
--   last_end(all)  when the last share ends
--   first_free(all, ms, max_ttl)  in how many ms the first permit ends. But if the key outlives max_ttl, this is its life:
--                          it has dead permits from before the clock was set back, which the client then cuts
--   key_of(all, ms)  the key's value, and how long the key lives
--   store_shares(all, ms)  stores `all` in the key, which must exist. If memory is full, SET fails, but not after the
--                          script has written something. So PEXPIRE comes first, and holders can always extend and
--                          release their shares
local function sharing_of(heartbeat)
  heartbeat = tonumber(heartbeat)
  if heartbeat < 5000000000 then return 0 end
  if heartbeat < 6000000000 then return 65535 end
  return math.floor((heartbeat - 6000000000) / 4000000)
end
local function ends_at(all, at) return tonumber(string.sub(all, at + 33, at + 45)) end
local function share_at(all, at) return tonumber(string.sub(all, at + 47, at + 51)) end
local function cut_share(all, at) return string.sub(all, 1, at - 1) .. string.sub(all, at + 53) end
local function set_end(all, at, ends)
  return string.sub(all, 1, at + 32) .. string.format('%013.0f', ends) .. string.sub(all, at + 46)
end
local function add_share(all, token, ends, share)
  return all .. string.format('%s %013.0f %05.0f\n', token, ends, share)
end
local function read_shares(value, ms)
  if not value or string.sub(value, 1, 8) ~= 'shared1\n' then return nil end
  local all, now = string.sub(value, 9), string.format('%013.0f', ms)
  for at = #all - 52, 1, -53 do
    if string.sub(all, at + 33, at + 45) < now then all = cut_share(all, at) end
  end
  return all
end
local function last_end(all)
  local last = ''
  for at = 34, #all, 53 do
    local ends = string.sub(all, at, at + 12)
    if ends > last then last = ends end
  end
  return tonumber(last) or 0
end
local function first_free(all, ms, max_ttl)
  local left = redis.call('PTTL', KEYS[1])
  if left > math.ceil(max_ttl * 1.01) + 2 then return left end
  for at = 1, #all, 53 do left = math.min(left, ends_at(all, at) - ms) end
  return left
end
local function key_of(all, ms)
  return 'shared1\n' .. all, string.format('%.0f', math.max(last_end(all) - ms, 1))
end
local function store_shares(all, ms)
  local text, life = key_of(all, ms)
  redis.call('PEXPIRE', KEYS[1], life)
  redis.call('SET', KEYS[1], text, 'PX', life)
end
-- Returns the permit that a new holder gets. The search for a free permit begins at a number that depends on the token,
-- so each client prefers the same permit on all nodes. If each node gave the lowest free permit, clients that ask at
-- the same moment would get different permits on different nodes. Nobody would then have a majority for one permit.
local function free_share(all, sharing, token)
  local readers = all ~= '' and share_at(all, 1) == 65535
  if sharing == 65535 then return (all == '' or readers) and 65535 or nil end
  if readers or #all >= sharing * 53 then return nil end
  local taken, free = {}, tonumber(string.sub(token, 25), 16) % sharing + 1
  for at = 1, #all, 53 do taken[share_at(all, at)] = true end
  while taken[free] do free = free % sharing + 1 end
  return free
end
