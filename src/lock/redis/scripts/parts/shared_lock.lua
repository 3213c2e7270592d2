-- A lock that several clients hold at the same time: as readers, or with a permit each.
--
-- The key of such a lock has SHARED_HEADER, and then a record for each holder:
--
--   token expiry share\n
--
-- Numbers are padded with zeros. A record is valid until the node's clock is past `expiry`. `share` is READER, or the
-- number of the permit, from 1. The key expires with its last record. A permit may have further records, its
-- reservations (reservation.lua).
--
-- Below, `shares` is the text of all valid records, and `at` is the first byte of one of them. The functions read as few
-- fields as they can. With many holders, the usual requests avoid them (many_shares.lua).
--include lock/redis/scripts/parts/keys.lua
local SHARED_HEADER = 'shared1\n'
local SHARED_HEADER_SIZE = 8
local SHARES_FROM = SHARED_HEADER_SIZE + 1
local SHARE_SIZE = 53
local SHARE_EXPIRY_FROM = 33  -- these four are added to `at`
local SHARE_EXPIRY_TO = 45
local SHARE_NUMBER_FROM = 47
local SHARE_NUMBER_TO = 51

-- A share, or what a client wants (its `sharing`). Any other number is a permit, or how many permits there are.
local WHOLE_LOCK = 0
local ANY_SHARE = 65534  -- whichever the token has
local READER = 65535

-- The queue's records have no other room for the sharing, so it is part of the heartbeat's number (hand_over_message.cpp).
local FIRST_READER_HEARTBEAT = 5000000000
local FIRST_PERMIT_HEARTBEAT = 6000000000
local HEARTBEATS_PER_LIMIT = 4000000

local function sharing_of(heartbeat)
  heartbeat = tonumber(heartbeat)
  if heartbeat < FIRST_READER_HEARTBEAT then return WHOLE_LOCK end
  if heartbeat < FIRST_PERMIT_HEARTBEAT then return READER end
  return math.floor((heartbeat - FIRST_PERMIT_HEARTBEAT) / HEARTBEATS_PER_LIMIT)
end

local function expiry_at(shares, at)
  return tonumber(string.sub(shares, at + SHARE_EXPIRY_FROM, at + SHARE_EXPIRY_TO))
end

local function share_at(shares, at)
  return tonumber(string.sub(shares, at + SHARE_NUMBER_FROM, at + SHARE_NUMBER_TO))
end

-- Returns where the token's record begins in `shares`, or in the key's value. A search stops at each occurrence of its first
-- character, so one that begins with the preceding newline is several times faster.
local function find_share(shares, token)
  if string.sub(shares, 1, TOKEN_SIZE) == token then return 1 end
  local at = string.find(shares, '\n' .. token, 1, true)
  return at and at + 1
end

-- These three return the changed `shares`.
local function cut_share(shares, at)
  return string.sub(shares, 1, at - 1) .. string.sub(shares, at + SHARE_SIZE)
end

local function set_expiry(shares, at, expiry)
  local digits = string.format('%013.0f', expiry)
  return string.sub(shares, 1, at + SHARE_EXPIRY_FROM - 1) .. digits .. string.sub(shares, at + SHARE_EXPIRY_TO + 1)
end

local function add_share(shares, token, expiry, share)
  return shares .. string.format('%s %013.0f %05.0f\n', token, expiry, share)
end

-- Returns the `shares` in the key's value, or nil if that is no shared lock.
local function read_shares(value, now)
  if not value or string.sub(value, 1, SHARED_HEADER_SIZE) ~= SHARED_HEADER then return nil end
  local sub, now_text = string.sub, string.format('%013.0f', now)
  local runs, from = {}, SHARES_FROM
  for at = SHARES_FROM, #value, SHARE_SIZE do
    if sub(value, at + SHARE_EXPIRY_FROM, at + SHARE_EXPIRY_TO) < now_text then
      runs[#runs + 1], from = sub(value, from, at - 1), at + SHARE_SIZE
    end
  end
  return table.concat(runs) .. sub(value, from)
end

-- Returns the time until the first permit expires. But if the key outlasts max_ttl, returns its TTL: it has dead permits
-- from before the clock was set back, which the client then trims.
local function time_to_first_expiry(shares, now, max_ttl)
  local left = redis.call('PTTL', LOCK_KEY)
  if left > math.ceil(max_ttl * DRIFT_FACTOR) + DRIFT_MARGIN then return left end
  local sub, first = string.sub, string.format('%013.0f', now + left)
  for at = 1, #shares, SHARE_SIZE do
    local expiry = sub(shares, at + SHARE_EXPIRY_FROM, at + SHARE_EXPIRY_TO)
    if expiry < first then first = expiry end
  end
  return first - now
end

-- Returns the key's value and its TTL.
local function shared_key(shares, now)
  local sub, last = string.sub, ''
  for at = 1, #shares, SHARE_SIZE do
    local expiry = sub(shares, at + SHARE_EXPIRY_FROM, at + SHARE_EXPIRY_TO)
    if expiry > last then last = expiry end
  end
  return SHARED_HEADER .. shares, string.format('%.0f', math.max((tonumber(last) or 0) - now, 1))
end

-- The key must exist. If memory is full, SET fails, but not after the script has written something. So PEXPIRE comes first,
-- and holders can always extend and release their shares.
local function store_shares(shares, now)
  local value, ttl = shared_key(shares, now)
  redis.call('PEXPIRE', LOCK_KEY, ttl)
  redis.call('SET', LOCK_KEY, value, 'PX', ttl)
end

-- Returns the share that one more client can get, or nil. The search for a free permit begins at a number that depends on
-- the token, so each client prefers the same permit on all nodes. If each node gave the lowest free permit, clients that ask
-- at the same moment would get different permits on different nodes. Nobody would then have a majority for one permit.
--
-- To get several permits for the same `shares`, pass the same table `taken`, which is empty at first. The caller must then
-- count them itself.
local PREFERENCE_FROM = TOKEN_SIZE - 7
local QUICK_SEARCHES = 16  -- about as costly as reading each record
local CODES_OF_ZERO = 48 * 11111
local function free_share(shares, sharing, token, taken)
  local has_readers = shares ~= '' and share_at(shares, 1) == READER
  if sharing == READER then return (shares == '' or has_readers) and READER or nil end
  if has_readers or #shares >= sharing * SHARE_SIZE then return nil end
  taken = taken or {}
  local free = tonumber(string.sub(token, PREFERENCE_FROM), 16) % sharing + 1
  for searches = (taken.searches or 0) + 1, QUICK_SEARCHES do
    taken.searches = searches
    local is_free = not taken[free] and not string.find(shares, string.format(' %05d\n', free), 1, true)
    taken[free] = true
    if is_free then return free end
    free = free % sharing + 1
  end
  if not taken.is_complete then
    local byte = string.byte  -- twice as fast as share_at()
    for at = 1, #shares, SHARE_SIZE do
      local a, b, c, d, e = byte(shares, at + SHARE_NUMBER_FROM, at + SHARE_NUMBER_TO)
      taken[a * 10000 + b * 1000 + c * 100 + d * 10 + e - CODES_OF_ZERO] = true
    end
    taken.is_complete = true
  end
  while taken[free] do free = free % sharing + 1 end
  taken[free] = true
  return free
end
