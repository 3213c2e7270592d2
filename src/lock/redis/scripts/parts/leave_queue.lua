-- Leaving the wait queue.
--include lock/redis/scripts/parts/later_waiters.lua

-- Searches for the token, not for the client's id: the entry of an adopted lease has the id of the former holder.
local function leave_queue(queue, token)
  local found = string.find(queue.records, ' ' .. token .. ' ', ENTRIES_FROM, true)
  if found then
    cut_entry(queue, found - found % RECORD_SIZE)
  elseif #queue.records >= HALF_FULL_SIZE then
    leave_later(queue, token)
  end
end

-- Stores the queue if it has changed, and keeps its TTL.
--
-- SET fails if memory is full, and on Redis 5, which has no KEEPTTL. The change must be stored all the same: a
-- removed entry that stayed in the queue could be handed the key. So the script deletes the queue and writes it
-- again. After a deletion, Redis permits a script to write even if memory is full.
local function store_queue(queue)
  if #queue.records < HALF_FULL_SIZE and #queue.stored >= HALF_FULL_SIZE then move_up(queue) end
  store_later(queue.later)
  if queue.records == queue.stored then return end
  if queue.records == EMPTY_QUEUE then
    redis.pcall('DEL', queue.key)
  elseif redis.pcall('SET', queue.key, queue.records, 'KEEPTTL').err then
    redis.pcall('DEL', queue.key)
    redis.pcall('PSETEX', queue.key, QUEUE_TTL, queue.records)
  end
end
