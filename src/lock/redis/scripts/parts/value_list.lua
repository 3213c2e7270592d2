-- Updates the two directories of long locks. Both are spread over several strings, by the token, with a line per lock.
--
-- The list of renewed locks has lines "OVERDUE TOKEN KEY" in the order of their times, with KEY in hexadecimal digits.
-- The index has lines "END TOKEN VERSION KEY" that last as long as the keys, with KEY escaped. Times are in ms.
--
-- Needs value_functions.lua and these variables:
--   bucket   the token's bucket in the index; empty: nothing is done
--   entry    the lock's KEY for the list; empty: the lock leaves the list
--   wait     after how many ms the lock is overdue
--   stay     how long a record stays, in ms. Lines that are overdue for longer are dropped
--   indexed  "VERSION KEY" for the index; empty: the lock leaves the index
--   left     the key's TTL
if bucket ~= '' then
  local function without_token(lines)
    local at = string.find(lines, ' ' .. ARGV[1] .. ' ', 1, true)
    return at and string.sub(lines, 1, at - 14) .. string.sub(lines, string.find(lines, '\n', at, true) + 1) or lines
  end
  local index = 'redlock:index1:' .. bucket
  local before = redis.call('GET', index) or ''
  local lines = without_token(before)
  if indexed ~= '' then
    -- A new long lock shows that an agent is running, before its audit says so (value_index.lua).
    if lines == before then redis.call('SET', 'redlock:agent', '1', 'PX', string.format('%.0f', 4 * stay)) end
    lines = lines .. string.format('%013.0f %s ', clock + left, ARGV[1]) .. indexed .. '\n'
  end
  if lines == '' then
    redis.call('DEL', index)
  elseif lines ~= before then
    redis.call('SET', index, lines, 'PX', string.format('%.0f', math.max(redis.call('PTTL', index), left, 1)))
  end

  local list = 'redlock:long1:' .. bucket % 64
  lines = without_token(redis.call('GET', list) or '')
  local first = 1
  while first < #lines and tonumber(string.sub(lines, first, first + 12)) < clock - stay do
    first = string.find(lines, '\n', first, true) + 1
  end
  lines = string.sub(lines, first)
  if entry ~= '' then lines = lines .. string.format('%013.0f %s ', clock + wait, ARGV[1]) .. entry .. '\n' end
  if lines == '' then redis.call('DEL', list) else redis.call('SET', list, lines, 'PX', stay) end
end
