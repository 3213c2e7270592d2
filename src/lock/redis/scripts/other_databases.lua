-- Reads the guard's mark in the server's other databases. It writes nothing.
--
-- KEYS[1]  the mark
-- ARGV[1]  the connection's database
--
-- Returns a database number and its mark, in turn, for each mark that the user may read.
--
-- In Redis, SELECT in a script does not affect the connection. In case another server differs, the script leaves the
-- connection's database only if it may return, and nothing in between can raise an error.
local function select_database(number)
  -- Asking first keeps a denial out of the ACL log.
  if redis.acl_check_cmd and not redis.acl_check_cmd('SELECT', number) then return false end
  return not redis.pcall('SELECT', number).err
end

local marks, left = {}, 64
for number in string.gmatch(redis.call('INFO', 'keyspace'), '\ndb(%d+):') do
  if number ~= ARGV[1] then
    if left == 0 or not select_database(ARGV[1]) then break end
    left = left - 1
    if select_database(number) then
      local mark = redis.pcall('GET', KEYS[1])
      redis.pcall('SELECT', ARGV[1])
      if type(mark) == 'string' and #mark < 512 then
        marks[#marks + 1] = number
        marks[#marks + 1] = mark
      end
    end
  end
end
return marks
