-- Finds long locks whose renewal is overdue (value_list.lua). Changes nothing.
--
-- ARGV[1]  how long a record stays, in ms. A lock that is overdue for longer has ended
--
-- Returns {1, 0, clock, text}. The text has a line with the key of each lock, in hexadecimal digits. It ends behind
-- about 200 000 bytes.
local clock = redis.call('TIME')
clock = clock[1] * 1000 + math.floor(clock[2] / 1000)
local lists, keys, size = {}, {}, 0
for i = 1, 64 do lists[i] = 'redlock:long1:' .. (i - 1) end
for _, lines in ipairs(redis.call('MGET', unpack(lists))) do
  local at = 1
  while lines and at < #lines and size < 200000 do
    local overdue, ends = tonumber(string.sub(lines, at, at + 12)), string.find(lines, '\n', at, true)
    if overdue > clock then break end
    if overdue > clock - ARGV[1] then
      keys[#keys + 1] = string.sub(lines, at + 47, ends)
      size = size + ends - at - 46
    end
    at = ends + 1
  end
end
return {1, 0, clock, table.concat(keys)}
