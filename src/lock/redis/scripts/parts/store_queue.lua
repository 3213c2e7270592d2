-- Stores the wait queue if it has changed. Needs `place`, the queue's key; `line`, the queue; `read`, the queue as it
-- was read; queue_functions.lua and later_waiters.lua.
--
-- SET fails if memory is full, and on Redis 5, which has no KEEPTTL. The change must be stored all the same: a
-- removed entry that stayed in the queue could be handed the key. So the script deletes the queue and writes it
-- again. After a deletion, Redis permits a script to write even if memory is full.
if #line < 3531 and #read >= 3531 then move_up() end
store_later()
if line == nobody and read ~= nobody then
  redis.pcall('DEL', place)
elseif line ~= read and redis.pcall('SET', place, line, 'KEEPTTL').err then
  redis.pcall('DEL', place)
  redis.pcall('PSETEX', place, '10000', line)
end
