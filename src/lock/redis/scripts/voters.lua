-- Replaces the node's list of the nodes that vote, if no other client has changed it meanwhile.
--
-- KEYS[1]  redlock:voters
-- ARGV[1]  the list that the node should have now; "": none
-- ARGV[2]  the new list
-- ARGV[3]  only for the operator's commands: write whatever the node's mark is
--
-- Returns the list that the node has then.
--
-- The node may have been emptied since the client read its mark. Our list would then prevent the repair of a stray mark.
-- So the mark must have the list's number of nodes, which are the words after the first seven.
local now = redis.call('GET', KEYS[1]) or ''
if now ~= ARGV[1] then return now end
local nodes = string.match(redis.call('GET', 'redlock:guard') or '', '^redlock1 %x+ %x+ (%d+) ')
local _, words = string.gsub(ARGV[2], '[^ ]+', '')
if not ARGV[3] and nodes ~= tostring(words - 7) then return now end
redis.call('SET', KEYS[1], ARGV[2])
return ARGV[2]
