-- A batch of SET NX and count.lua. Each result is HELD, or the reply of count.lua. The usual one, for a lock without a
-- counter, comes last in the reply.
--
-- No error may stop the script once it has set a key: the repeated request would take that key for another client's.
--include lock/redis/scripts/parts/batch.lua
--include lock/redis/scripts/parts/fencing.lua

local ttl, proposal, max_ttl = ARGV[2], ARGV[3], ARGV[4]
local time = redis.call('TIME')
local node = read_floor(time[1] * 1000000 + time[2], max_ttl)
local first, first_skipped = next_value(node, 0, proposal, 1)
local first_text, first_ttl = string.format('%.0f', first), counter_ttl(node, first, proposal)
local call = redis.pcall
for i = 1, #KEYS do
  local set = call('SET', KEYS[i], token_at(i), 'NX', 'PX', ttl)
  if set and set.ok then
    local key = FENCE_PREFIX .. name_at(i)
    set = call('SET', key, first_text, 'NX', 'PX', first_ttl)
    if not (set and set.ok) then
      local value, skipped, failure = advance_counter(node, key, proposal, 1)
      report(i, failure or skipped and {value, skipped} or value)
    end
  else
    report(i, not set and HELD)
  end
end
results[#results + 1] = first_skipped and {first, first_skipped} or first
return results
