-- A batch of release_share.lua, with its arguments. All KEYS are the same lock. There is no usual result. If a share goes
-- to our own client, the whole reply becomes the result in an own_reply (parts/message.lua).
--include lock/redis/scripts/parts/batch.lua
--include lock/redis/scripts/parts/share_ranges.lua

local function release_share(ARGV)
  --include lock/redis/scripts/release_share.lua
end

local reply = results
for i = 1, #KEYS do
  local ok, result = pcall(release_share, {token_at(i), unpack(ARGV, 2)})
  if ok and type(result) == 'table' then reply, result = {result[1], results, result[3]}, result[2] end
  report(i, ok and result)
end
return reply
