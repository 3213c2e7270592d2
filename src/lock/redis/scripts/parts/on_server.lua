-- Precedes each script for a node that is a whole server. in_slot.lua has the same constants.
local IN_SLOT = false
local TAG = ''
local LOCK_NAME = KEYS[1]  -- the lock's key without the tag
local PUBLISH_COMMAND = 'PUBLISH'
