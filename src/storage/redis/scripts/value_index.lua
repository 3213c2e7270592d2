-- Reads a page of the index of long locks, and the TTL of each key on it.
--
-- Returns {DONE, 0, now, text of core::IndexPage}.
local PRESENCE_KEY = KEYS[1]  -- AGENT_KEY. The locks' prefix is not passed as a key, because an ACL may forbid it
local PREFIX = ARGV[1]  -- escaped like the keys in the index. Locks with another prefix are left out
local FIRST_BUCKET = ARGV[2]
local BUCKETS = ARGV[3]
local PAGE_SIZE_LIMIT = ARGV[4]  -- a larger page overflows. A single bucket is cut off at twice that size instead
-- Empty: nothing is changed. Otherwise expired entries are dropped, and if the page has entries, the node notes for so long
-- that an agent is running.
local ANNOUNCE_FOR = ARGV[5]
local MAX_UNSAMPLED_BUCKETS = 128
local HOPELESS_FACTOR = 5
local OVERFLOW_PAGE = '01\n'
--include storage/redis/scripts/parts/long_locks.lua

local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local count, limit = tonumber(BUCKETS), tonumber(PAGE_SIZE_LIMIT)
local names, size = {}, 0
for i = 1, count do names[i] = string.format('%s%d', INDEX_PREFIX, FIRST_BUCKET + i - 1) end
-- One bucket is enough to see that a page would have many megabytes.
if count > MAX_UNSAMPLED_BUCKETS and #(redis.call('GET', names[1]) or '') * count > HOPELESS_FACTOR * limit then
  return {DONE, 0, now, OVERFLOW_PAGE}
end
local buckets = redis.call('MGET', unpack(names))
for _, lines in ipairs(buckets) do size = size + (lines and #lines or 0) end
if size > limit and count > 1 then return {DONE, 0, now, OVERFLOW_PAGE} end

local function unescape(digits)
  return string.char(tonumber(digits, 16))
end

local page, slot = {}, string.match(PRESENCE_KEY, '^{.-}') or ''
for i, lines in ipairs(buckets) do
  local at, kept, from = 1, '', 1
  while lines and at < #lines and at < 2 * limit do
    local expected, line_end = string.sub(lines, at, at + LISTED_TIME_TO) - now, string.find(lines, '\n', at, true)
    if expected <= 0 then
      kept, from = kept .. string.sub(lines, from, at - 1), line_end + 1
    elseif string.sub(lines, at + INDEXED_KEY_FROM, at + INDEXED_KEY_FROM - 1 + #PREFIX) == PREFIX then
      local name = string.sub(lines, at + INDEXED_KEY_FROM, line_end - 1)
      if string.find(name, '%', 1, true) then name = string.gsub(name, '%%(%x%x)', unescape) end
      local key = slot .. name
      local token = string.sub(lines, at + LISTED_TOKEN_FROM, at + LISTED_TOKEN_TO)
      local ttl = redis.pcall('GET', key) == token and redis.call('PTTL', key) or 0
      -- The entry of a key that this user may not read is trusted.
      if ttl == 0 and type(redis.pcall('PTTL', key)) == 'table' then ttl = expected end
      local rest = string.sub(lines, at + LISTED_TIME_TO + 1, line_end)
      page[#page + 1] = string.format('%.0f %.0f', math.max(ttl, 0), expected) .. rest
    end
    at = line_end + 1
  end
  if from > 1 and ANNOUNCE_FOR ~= '' then
    kept = kept .. string.sub(lines, from)
    if kept == '' then redis.pcall('DEL', names[i]) else redis.pcall('SET', names[i], kept, 'KEEPTTL') end
  end
end
if #page > 0 and ANNOUNCE_FOR ~= '' then redis.pcall('SET', PRESENCE_KEY, '1', 'PX', ANNOUNCE_FOR) end
local has_agent = #page > 0 and redis.call('PTTL', PRESENCE_KEY) > 0
return {DONE, 0, now, (has_agent and '10\n' or '00\n') .. table.concat(page)}
