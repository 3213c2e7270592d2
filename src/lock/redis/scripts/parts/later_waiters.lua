-- The later waiters: those for whom the queue's own key has no room. Clients of older versions cut that key back to 64
-- entries. So the entries behind these have a key each, and one key has a list of them. It has the first 66 bytes of each
-- entry, and a line feed. The next ones move up when fewer than 32 entries are left in the queue's own key. So most
-- requests do not read the list, which may be long.
--
-- An older client would not remove its entry from here. So its entry is never here: the id of a client that may be here
-- begins with 0000. An older client whose entry has no room any more enters again after a second.
--
-- Needs `line`, the queue. Defines
--   later           the list; nil until it is read
--   read_later()    reads the list
--   add_later(entry, ms)  adds an entry, unless it is an older client's or there are 1024; `ms` is the node's clock
--   leave_later(token)    removes the entry of this token
--   move_up()       moves entries into the queue, and returns whether any came. Those of clients that have ended are
--                   dropped: their own keys have expired
--   drop_ended(now)  removes clients that have ended from a part of the list; `now` decides from which
--   store_later()   stores the list if it has changed
local behind, later, later_read, foreign = 'redlock:queue2:' .. KEYS[1], nil, nil, false
local function read_later()
  if later then return end
  later = redis.pcall('GET', behind) or ''
  foreign = type(later) ~= 'string' or #later % 67 ~= 0
  if foreign then later = '' end
  later_read = later
end
local function cut_later(at)
  later = string.sub(later, 1, at) .. string.sub(later, at + 68)
end
local function add_later(entry, ms)
  read_later()
  local came, at = string.sub(entry, 1, 33), #later
  local former = string.find(later, string.sub(entry, 17, 34), 1, true)
  if former then
    cut_later(former - former % 67)
    at = #later
  end
  if foreign or #later >= 68608 or string.sub(entry, 18, 21) ~= '0000' then return end
  if came < string.sub(later, 1, 33) then at = 0 end
  while at > 0 and string.sub(later, at - 66, at - 34) > came do at = at - 67 end
  redis.call('PSETEX', 'redlock:waiter2:' .. string.sub(entry, 35, 66),
    string.format('%.0f', math.max(string.sub(entry, 90, 102) - ms, 1)), entry)
  later = string.sub(later, 1, at) .. string.sub(entry, 1, 66) .. '\n' .. string.sub(later, at + 1)
end
local function leave_later(token)
  if redis.pcall('DEL', 'redlock:waiter2:' .. token) ~= 1 then return end
  read_later()
  local at = string.find(later, ' ' .. token .. '\n', 1, true)
  if at then cut_later(at - at % 67) end
end
local function move_up()
  read_later()
  local room, came, keys, at = (6955 - #line) / 107, {}, {}, 0
  while #came < room and at < #later do
    local key = 'redlock:waiter2:' .. string.sub(later, at + 35, at + 66)
    local entry = redis.pcall('GET', key)
    if type(entry) == 'string' and #entry == 107 then
      came[#came + 1] = entry
      keys[#keys + 1] = key
    end
    at = at + 67
  end
  later = string.sub(later, at + 1)
  if #came == 0 then return false end
  redis.pcall('DEL', unpack(keys))
  line = line .. table.concat(came)
  return true
end
local function drop_ended(now)
  local at = #later > 0 and now % (#later / 67) * 67 or 0
  for _ = 1, 8 do
    if at >= #later then return end
    if redis.pcall('GET', 'redlock:waiter2:' .. string.sub(later, at + 35, at + 66)) then
      at = at + 67
    else
      cut_later(at)
    end
  end
end
local function store_later()
  if not later or later == later_read then return end
  if later == '' or redis.pcall('PSETEX', behind, '10000', later).err then
    redis.pcall('DEL', behind)
    if later ~= '' then redis.pcall('PSETEX', behind, '10000', later) end
  end
end
