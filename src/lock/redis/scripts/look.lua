-- Reads who waits for a lock. Changes nothing. A client that has one lock and waits for another uses this to find out
-- when it must give way.
--
-- Returns {arrival, entries}:
--   arrival  when the first waiting client arrived, in microseconds; 0: nobody waits. Expired entries do not count
--   entries  how many entries have not expired
--include lock/redis/scripts/parts/queue.lua

local records = redis.call('GET', QUEUE_KEY)
if not records or #records % RECORD_SIZE ~= 0 then return {0, 0} end
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local arrival, entries = 0, 0
for at = RECORD_SIZE, #records - RECORD_SIZE, RECORD_SIZE do
  if (tonumber(string.sub(records, at + EXPIRY_FROM, at + EXPIRY_TO)) or 0) > now then
    entries = entries + 1
    if entries == 1 then arrival = tonumber(string.sub(records, at + 1, at + ARRIVAL_TO)) or 0 end
  end
end
if #records >= HALF_FULL_SIZE then
  local lines = redis.pcall('GET', LATER_KEY)
  if type(lines) == 'string' then entries = entries + math.floor(#lines / LINE_SIZE) end
end
return {arrival, entries}
