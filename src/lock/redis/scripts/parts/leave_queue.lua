-- Removes the queue entry of the token ARGV[1]. The script searches for the token, not for the client's id: the entry of
-- an adopted lease has the id of the former holder. Needs `line`, the queue, queue_functions.lua and later_waiters.lua.
local found = string.find(line, ' ' .. ARGV[1] .. ' ', 108, true)
if found then
  cut(found - found % 107)
elseif #line >= 3531 then
  leave_later(ARGV[1])
end
