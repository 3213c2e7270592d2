-- Reads and writes single records of a long list of holders, so that a request costs the same however long it is. This needs
-- Redis 7, where a script can check its permissions without causing an error.
--
-- A holder leaves by moving the last record into its place. A string cannot shrink, so a few *vacant* records may follow the
-- used ones. To all other scripts, they have expired. OFFSET_PREFIX .. token has the offset of a holder's record, which is
-- only a hint: other scripts move records without changing it.
--include lock/redis/scripts/parts/many_shares.lua
local LONG_LIST_SIZE = SHARED_HEADER_SIZE + 48 * SHARE_SIZE
local MAX_VACANT_SIZE = 8 * SHARE_SIZE
local VACANT_SHARE = '00000000000000000000000000000000 0000000000000 65535\n'

-- A request for a permit must see all records, and creating that string takes most of its time. So in a batch, each request
-- passes what it has read on to the next. It clears this first, and sets it only once its shortcut has succeeded.
local earlier_read

local function may_run(...)
  return select(2, pcall(redis.acl_check_cmd, ...)) == true
end

local function read_range(offset, size)
  return redis.call('GETRANGE', LOCK_KEY, string.format('%d', offset), string.format('%d', offset + size - 1))
end

-- Returns the size of the key's value without the vacant records, and with them. Returns nothing if it is no long list.
local function long_list(token)
  local size = may_run('STRLEN', LOCK_KEY) and redis.call('STRLEN', LOCK_KEY) or 0
  if size < LONG_LIST_SIZE then return end
  local is_permitted = may_run('GETRANGE', LOCK_KEY, '0', '0') and may_run('SETRANGE', LOCK_KEY, '0', '') and
    may_run('SET', OFFSET_PREFIX .. token, '', 'GET')
  if not is_permitted or read_range(0, SHARED_HEADER_SIZE) ~= SHARED_HEADER then return end
  local vacant = string.find(read_range(size - MAX_VACANT_SIZE, MAX_VACANT_SIZE), VACANT_SHARE, 1, true)
  return vacant and size - MAX_VACANT_SIZE + vacant - 1 or size, size
end

-- Returns the sample if it has not expired.
local function read_sample(used, now_us, ours)
  local sample = read_range(sample_offset(used, now_us, ours), SHARE_SIZE)
  return expiry_at(sample, 1) * 1000 > now_us and sample
end

-- Returns the offset of the token's record, and the record. If it had to read the key's value, it also returns that.
local function find_record(token)
  local offset = tonumber(redis.pcall('GET', OFFSET_PREFIX .. token))
  local record = offset and read_range(offset, SHARE_SIZE)
  if record and string.sub(record, 1, TOKEN_SIZE) == token then return offset, record end
  local value = redis.call('GET', LOCK_KEY)
  local at = find_share(value, token)
  if at then return at - 1, string.sub(value, at, at + SHARE_SIZE - 1), value end
end

local function write_record(offset, record, now)
  offset = string.format('%d', offset)
  redis.call('SETRANGE', LOCK_KEY, offset, record)
  local ttl = expiry_at(record, 1) - now
  if ttl > 0 then redis.pcall('SET', OFFSET_PREFIX .. string.sub(record, 1, TOKEN_SIZE), offset, 'PX', string.format('%d', ttl)) end
end
