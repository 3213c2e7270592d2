-- Updates the list of long locks, which agents must renew. It is spread over 64 strings, by the token. Each has a line
-- "OVERDUE TOKEN KEY" for a lock, in the order of their times: OVERDUE is in ms, KEY in hexadecimal digits.
--
-- Needs value_functions.lua and these variables:
--   list   the key of the string; empty: nothing is done
--   entry  the lock's KEY; empty: the lock leaves the list
--   wait   after how many ms the lock is overdue
--   stay   how long a record stays, in ms. Lines that are overdue for longer are dropped
if list ~= '' then
  local lines = redis.call('GET', list) or ''
  local at = string.find(lines, ' ' .. ARGV[1] .. ' ', 1, true)
  if at then lines = string.sub(lines, 1, at - 14) .. string.sub(lines, string.find(lines, '\n', at, true) + 1) end
  local first = 1
  while first < #lines and tonumber(string.sub(lines, first, first + 12)) < clock - stay do
    first = string.find(lines, '\n', first, true) + 1
  end
  lines = string.sub(lines, first)
  if entry ~= '' then lines = lines .. string.format('%013.0f %s ', clock + wait, ARGV[1]) .. entry .. '\n' end
  if lines == '' then redis.call('DEL', list) else redis.call('SET', list, lines, 'PX', stay) end
end
