-- Reads the guard's mark in the server's other databases. It writes nothing.
--
-- Returns a database number and its mark, in turn, for each mark that the user may read.
--
-- In Redis, SELECT in a script does not affect the connection. In case another server differs, the script leaves the
-- connection's database only if it may return, and nothing in between can raise an error.
local MARK_KEY = KEYS[1]
local OWN_DATABASE = ARGV[1]
local MAX_DATABASES = 64
local MARK_SIZE_LIMIT = 512

local function select_database(number)
  -- Asking first keeps a denial out of the ACL log.
  if redis.acl_check_cmd and not redis.acl_check_cmd('SELECT', number) then return false end
  return not redis.pcall('SELECT', number).err
end

local marks, left = {}, MAX_DATABASES
for number in string.gmatch(redis.call('INFO', 'keyspace'), '\ndb(%d+):') do
  if number ~= OWN_DATABASE then
    if left == 0 or not select_database(OWN_DATABASE) then break end
    left = left - 1
    if select_database(number) then
      local mark = redis.pcall('GET', MARK_KEY)
      redis.pcall('SELECT', OWN_DATABASE)
      if type(mark) == 'string' and #mark < MARK_SIZE_LIMIT then
        marks[#marks + 1] = number
        marks[#marks + 1] = mark
      end
    end
  end
end
return marks
