-- What the wait queue of a lock stores. It is one string of records, which all have the same size:
--
--   arrival waiter token heartbeat ttl expiry fenced message\n
--
--   field      digits
--   arrival    16      when the client began to wait, in microseconds
--   waiter     16 hex  the client's id; even if the client can read `skipped` in a hand-over message
--   token      32 hex  what the key is set to in a hand-over
--   heartbeat  10      the number of the client's latest request to renew the entry; it also says what the client wants
--                      (sharing_of() in shared_lock.lua)
--   ttl        10      the key's TTL after a hand-over
--   expiry     13      the entry is valid until the node's clock reaches this time
--   fenced     1       1: the client wants a fencing token
--   message    1       which hand-over message it wants; see below
--
-- The first record is no entry: it is the former entry of the client that was last handed the lock, or all dashes. The
-- entries follow, sorted by arrival and then by waiter. Those that do not fit are stored elsewhere (later_waiters.lua).
--
-- If the key holds anything else, scripts do not change it. Clients then cannot wait in a queue for this lock.
--
-- Scripts keep a queue in a table:
--   key      the queue's key
--   stored   its value when the script began
--   records  its value with the script's changes
--   later    the list of later waiters, once it has been read
-- A record is `at` the number of bytes before it. Its field then reaches from `at` + FIELD_FROM to `at` + FIELD_TO.
--include lock/redis/scripts/parts/keys.lua
local RECORD_PATTERN = '^%d+ (%x+) (%x+) (%d+) (%d+) (%d+) ([01]) ([012])\n$'
local RECORD_SIZE = 107
local ARRIVAL_TO = 16
local WAITER_FROM = 18
local WAITER_TO = 33
local TOKEN_FROM = 35
local TOKEN_TO = 66
local HEARTBEAT_FROM = 68
local HEARTBEAT_TO = 77
local TTL_FROM = 79
local TTL_TO = 88
local EXPIRY_FROM = 90
local EXPIRY_TO = 102
local FENCED_FROM = 104
local ORDER_TO = WAITER_TO  -- entries are sorted by their text up to here

local PLAIN_MESSAGE = '0'
local MESSAGE_WITH_CHECK = '1'  -- the guard's check is attached
local NO_MESSAGE = '2'  -- the client polls

local TEN_ZEROS = string.rep('0', 10)
local SIXTEEN_ZEROS = string.rep('0', 16)
local QUEUE_TTL = '10000'  -- from when a client last entered
local ENTRIES_FROM = RECORD_SIZE + 1
local EMPTY_QUEUE = string.rep('-', RECORD_SIZE)
local ONE_ENTRY_SIZE = (1 + 1) * RECORD_SIZE
local HALF_FULL_SIZE = (1 + 32) * RECORD_SIZE  -- a shorter queue has no later waiters
local FULL_SIZE = (1 + 64) * RECORD_SIZE
local LINE_SIZE = TOKEN_TO + 1  -- in the list of later waiters

local function cut_entry(queue, at)
  queue.records = string.sub(queue.records, 1, at) .. string.sub(queue.records, at + RECORD_SIZE + 1)
end

-- Replaces the value of the queue's key, and keeps its TTL.
--
-- SET fails if memory is full, and on Redis 5, which has no KEEPTTL. The change must be stored all the same: a
-- removed entry that stayed in the queue could be handed the key. So the script deletes the queue and writes it
-- again. After a deletion, Redis permits a script to write even if memory is full.
local function write_queue(key, records)
  if redis.pcall('SET', key, records, 'KEEPTTL').err then
    redis.pcall('DEL', key)
    redis.pcall('PSETEX', key, QUEUE_TTL, records)
  end
end
