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
local function store_queue(queue)
  if #queue.records < HALF_FULL_SIZE and #queue.stored >= HALF_FULL_SIZE then move_up(queue) end
  store_later(queue.later)
  if queue.records == queue.stored then return end
  if queue.records == EMPTY_QUEUE then
    redis.pcall('DEL', queue.key)
  else
    write_queue(queue.key, queue.records)
  end
end
