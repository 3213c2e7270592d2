-- A batch of join.lua, with its arguments. All KEYS are the same lock. There is no usual result.
--include lock/redis/scripts/parts/batch.lua
--include lock/redis/scripts/parts/share_ranges.lua

local function join(ARGV)
  --include lock/redis/scripts/join.lua
end

for i = 1, #KEYS do
  local ok, result = pcall(join, {token_at(i), unpack(ARGV, 2)})
  report(i, ok and result)
end
return results
