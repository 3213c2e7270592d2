-- Reads who waits for a lock. Changes nothing. A client that has one lock and waits for another uses this to find out
-- when it must give way.
--
-- KEYS[1]  the lock
--
-- Returns {arrival, entries}:
--   arrival  when the first waiting client arrived, in microseconds; 0: nobody waits. Expired entries do not count
--   entries  how many entries have not expired
local line = redis.call('GET', 'redlock:line:' .. KEYS[1])
if not line or #line % 107 ~= 0 then
  return {0, 0}
end
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local arrival, entries = 0, 0
for at = 107, #line - 107, 107 do
  if (tonumber(string.sub(line, at + 90, at + 102)) or 0) > now then
    entries = entries + 1
    if entries == 1 then arrival = tonumber(string.sub(line, at + 1, at + 16)) or 0 end
  end
end
if #line >= 3531 then
  local later = redis.pcall('GET', 'redlock:queue2:' .. KEYS[1])
  if type(later) == 'string' then entries = entries + math.floor(#later / 67) end
end
return {arrival, entries}
