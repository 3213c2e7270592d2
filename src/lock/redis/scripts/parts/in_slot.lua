-- Precedes each script for a node that is a slot of a cluster. All its keys and channels begin with the same hash tag.
local slot_tag = string.match(KEYS[1], '^{.-}')
local IN_SLOT = true
local TAG = slot_tag
local LOCK_NAME = string.sub(KEYS[1], #slot_tag + 1)
local PUBLISH_COMMAND = 'SPUBLISH'
