-- The later waiters: those for whom the queue's own key has no room. The entries after the first 64 have a key each,
-- and one key has a list of them, with a line for each:
--
--   arrival waiter token\n
--
-- The next ones move up when the queue's own key is less than half full. So most requests do not read the list, which may be
-- long. A client that gets no entry here either asks again some seconds later.
--include lock/redis/scripts/parts/queue.lua
local FULL_LIST_SIZE = 1024 * LINE_SIZE
local PROBES_PER_RUN = 8

-- Returns queue.later: the list's `key`, its `stored` text, its current `lines`, and whether the key `is_foreign`.
local function read_later(queue)
  if queue.later then return queue.later end
  local key = LATER_KEY
  local lines = redis.pcall('GET', key) or ''
  local is_foreign = type(lines) ~= 'string' or #lines % LINE_SIZE ~= 0
  if is_foreign then lines = '' end
  queue.later = {key = key, stored = lines, lines = lines, is_foreign = is_foreign}
  return queue.later
end

local function cut_line(later, at)
  later.lines = string.sub(later.lines, 1, at) .. string.sub(later.lines, at + LINE_SIZE + 1)
end

-- Adds an entry, unless the list is full.
local function add_later(queue, entry, now)
  local later = read_later(queue)
  local former = string.find(later.lines, string.sub(entry, WAITER_FROM - 1, WAITER_TO + 1), 1, true)
  if former then cut_line(later, former - former % LINE_SIZE) end
  local lines = later.lines
  if later.is_foreign or #lines >= FULL_LIST_SIZE then return end
  local order, at = string.sub(entry, 1, ORDER_TO), #lines
  if order < string.sub(lines, 1, ORDER_TO) then at = 0 end
  while at > 0 and string.sub(lines, at - LINE_SIZE + 1, at - LINE_SIZE + ORDER_TO) > order do at = at - LINE_SIZE end
  local ttl = math.max(string.sub(entry, EXPIRY_FROM, EXPIRY_TO) - now, 1)
  redis.call('PSETEX', LATER_ENTRY_PREFIX .. string.sub(entry, TOKEN_FROM, TOKEN_TO), string.format('%.0f', ttl), entry)
  later.lines = string.sub(lines, 1, at) .. string.sub(entry, 1, TOKEN_TO) .. '\n' .. string.sub(lines, at + 1)
end

local function leave_later(queue, token)
  if redis.pcall('DEL', LATER_ENTRY_PREFIX .. token) ~= 1 then return end
  local later = read_later(queue)
  local found = string.find(later.lines, ' ' .. token .. '\n', 1, true)
  if found then cut_line(later, found - found % LINE_SIZE) end
end

-- Moves entries into the queue, and returns whether any came. Those whose own keys have expired are dropped.
local function move_up(queue)
  local later = read_later(queue)
  local lines, room, entries, keys, at = later.lines, (FULL_SIZE - #queue.records) / RECORD_SIZE, {}, {}, 0
  while #entries < room and at < #lines do
    local key = LATER_ENTRY_PREFIX .. string.sub(lines, at + TOKEN_FROM, at + TOKEN_TO)
    local entry = redis.pcall('GET', key)
    if type(entry) == 'string' and #entry == RECORD_SIZE then
      entries[#entries + 1] = entry
      keys[#keys + 1] = key
    end
    at = at + LINE_SIZE
  end
  later.lines = string.sub(lines, at + 1)
  if #entries == 0 then return false end
  redis.pcall('DEL', unpack(keys))
  queue.records = queue.records .. table.concat(entries)
  return true
end

-- Removes the lines of expired entries from a part of the list. The clock chooses the part.
local function drop_expired(later, now_us)
  local at = #later.lines > 0 and now_us % (#later.lines / LINE_SIZE) * LINE_SIZE or 0
  for _ = 1, PROBES_PER_RUN do
    if at >= #later.lines then return end
    if redis.pcall('GET', LATER_ENTRY_PREFIX .. string.sub(later.lines, at + TOKEN_FROM, at + TOKEN_TO)) then
      at = at + LINE_SIZE
    else
      cut_line(later, at)
    end
  end
end

-- Stores queue.later if it has changed.
local function store_later(later)
  if not later or later.lines == later.stored then return end
  if later.lines == '' or redis.pcall('PSETEX', later.key, QUEUE_TTL, later.lines).err then
    redis.pcall('DEL', later.key)
    if later.lines ~= '' then redis.pcall('PSETEX', later.key, QUEUE_TTL, later.lines) end
  end
end
