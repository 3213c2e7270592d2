-- Replaces the node's list of the nodes that vote, if no other client has changed it meanwhile.
--
-- Returns the list that the node has then.
local LIST_KEY = KEYS[1]  -- VOTERS_KEY
local EXPECTED_LIST = ARGV[1]  -- empty: none
local NEW_LIST = ARGV[2]
local BY_OPERATOR = ARGV[3]  -- optional: write whatever the node's mark is
local FIELDS_BEFORE_NODES = 7
--include lock/redis/scripts/parts/keys.lua

local stored = redis.call('GET', LIST_KEY) or ''
if stored ~= EXPECTED_LIST then return stored end
-- The node may have been emptied since the client read its mark. Our list would then prevent replacing a stray mark.
-- So the mark must have the list's number of nodes.
local nodes = string.match(redis.call('GET', GUARD_KEY) or '', '^redlock1 %x+ %x+ (%d+) ')
local _, fields = string.gsub(NEW_LIST, '[^ ]+', '')
if not BY_OPERATOR and nodes ~= tostring(fields - FIELDS_BEFORE_NODES) then return stored end
redis.call('SET', LIST_KEY, NEW_LIST)
return NEW_LIST
