-- A batch of remove.lua; the usual result is DONE.
--include lock/redis/scripts/parts/batch.lua

local function remove(KEYS, ARGV)
  --include lock/redis/scripts/remove.lua
end

for i = 1, #KEYS do
  local ok, result = pcall(remove, {KEYS[i]}, {token_at(i)})
  if result ~= DONE then report(i, ok and result) end
end
return results
