-- Reads a page of the index of long locks (parts/value_list.lua), and the TTL of each key on it.
--
-- KEYS[1]  redlock:agent, after the tag of a cluster's slot. The prefix is no key, because an ACL may forbid it
-- ARGV[1]  the prefix of the locks, escaped like the keys in the index. Locks with another prefix are left out
-- ARGV[2]  the first bucket
-- ARGV[3]  the number of buckets
-- ARGV[4]  the size in bytes from which a page overflows. A single bucket is cut off at twice that size instead
-- ARGV[5]  empty: nothing is changed. Otherwise expired entries are dropped, and if the page has entries, the node
--          notes for so many ms that an agent is running
--
-- Returns {1, 0, clock, text of core::IndexPage}.
local clock = redis.call('TIME')
clock = clock[1] * 1000 + math.floor(clock[2] / 1000)
local count, limit = tonumber(ARGV[3]), tonumber(ARGV[4])
local names, size = {}, 0
for i = 1, count do names[i] = string.format('%s%d', 'redlock:index1:', ARGV[2] + i - 1) end
-- One bucket is enough to see that a page would have many megabytes.
if count > 128 and #(redis.call('GET', names[1]) or '') * count > 5 * limit then return {1, 0, clock, '01\n'} end
local buckets = redis.call('MGET', unpack(names))
for _, lines in ipairs(buckets) do size = size + (lines and #lines or 0) end
if size > limit and count > 1 then return {1, 0, clock, '01\n'} end
local function unescape(digits) return string.char(tonumber(digits, 16)) end
local page, slot = {}, string.match(KEYS[1], '^{.-}') or ''
for i, lines in ipairs(buckets) do
  local at, kept, from = 1, '', 1
  while lines and at < #lines and at < 2 * limit do
    local expected, ends = string.sub(lines, at, at + 12) - clock, string.find(lines, '\n', at, true)
    if expected <= 0 then
      kept, from = kept .. string.sub(lines, from, at - 1), ends + 1
    elseif string.sub(lines, at + 88, at + 87 + #ARGV[1]) == ARGV[1] then
      local name = string.sub(lines, at + 88, ends - 1)
      if string.find(name, '%', 1, true) then name = string.gsub(name, '%%(%x%x)', unescape) end
      local key = slot .. name
      local ttl = redis.pcall('GET', key) == string.sub(lines, at + 14, at + 45) and redis.call('PTTL', key) or 0
      -- The entry of a key that this user may not read is taken at its word.
      if ttl == 0 and type(redis.pcall('PTTL', key)) == 'table' then ttl = expected end
      page[#page + 1] = string.format('%.0f %.0f', math.max(ttl, 0), expected) .. string.sub(lines, at + 13, ends)
    end
    at = ends + 1
  end
  if from > 1 and ARGV[5] ~= '' then
    kept = kept .. string.sub(lines, from)
    if kept == '' then redis.pcall('DEL', names[i]) else redis.pcall('SET', names[i], kept, 'KEEPTTL') end
  end
end
if #page > 0 and ARGV[5] ~= '' then redis.pcall('SET', KEYS[1], '1', 'PX', ARGV[5]) end
local has_agent = #page > 0 and redis.call('PTTL', KEYS[1]) > 0
return {1, 0, clock, (has_agent and '10\n' or '00\n') .. table.concat(page)}
