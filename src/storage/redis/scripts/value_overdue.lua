-- Finds long locks whose refresh is overdue. Changes nothing.
--
-- Returns {DONE, 0, now, text}. The text has a line with the key of each lock, in hexadecimal digits.
local STAY = ARGV[1]  -- how long a record stays. A lock that is overdue for longer has expired
local TEXT_SIZE_LIMIT = 200000  -- no line is added once the text has this size
--include storage/redis/scripts/parts/long_locks.lua

local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local lists, keys, size = {}, {}, 0
for i = 1, REFRESH_LISTS do lists[i] = REFRESHES_PREFIX .. (i - 1) end
for _, lines in ipairs(redis.call('MGET', unpack(lists))) do
  local at = 1
  while lines and at < #lines and size < TEXT_SIZE_LIMIT do
    local overdue, line_end = tonumber(string.sub(lines, at, at + LISTED_TIME_TO)), string.find(lines, '\n', at, true)
    if overdue > now then break end
    if overdue > now - STAY then
      keys[#keys + 1] = string.sub(lines, at + REFRESHED_KEY_FROM, line_end)
      size = size + line_end - at - REFRESHED_KEY_FROM + 1
    end
    at = line_end + 1
  end
end
return {DONE, 0, now, table.concat(keys)}
