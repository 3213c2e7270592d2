-- Returns INFO errorstats if it is short, and otherwise only its receipts (order.lua). See verifier.h.
local errors = redis.call('INFO', 'errorstats')
if #errors <= tonumber(ARGV[1]) then return errors end
local receipts = '# Errorstats, abridged\r\n'
local at = string.find(errors, 'REDLOCK_WATCH_', 1, true)
while at do
  receipts = receipts .. string.match(errors, '^[^\n]*\n', at)
  at = string.find(errors, 'REDLOCK_WATCH_', at + 1, true)
end
return receipts
