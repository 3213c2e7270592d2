-- Returns the TTL in ms for a fencing counter with this value; `now` is the node's clock in microseconds.
--
-- A node without a counter starts from its clock, less at most max_ttl/4. So the counter is redundant once the clock has
-- passed it by max_ttl. It stays for another hour in case the clock is set back.
local function counter_ttl(value, now, max_ttl)
  return string.format('%.0f', math.max(value - now, 0) / 1000 + max_ttl + 3600000)
end
