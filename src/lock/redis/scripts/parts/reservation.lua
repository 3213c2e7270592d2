-- Reserving a permit that another client has on this node (docs/internals/protocol.md, "Shared locks").
--
-- A reservation is a share's record with the same number, stored after the other client's. To every script, it looks like
-- one more holder, so nobody else is given that permit. But its token is not the reserving client's, so no script can take it
-- for that client's vote.
--include lock/redis/scripts/parts/shared_lock.lua

-- The token in our reservation: ours with the first digit inverted (reservation_of() in lock_record.h).
local function reservation_of(token)
  return string.format('%x', 15 - tonumber(string.sub(token, 1, 1), 16)) .. string.sub(token, 2)
end

local function without_record(shares, token)
  local at = find_share(shares, token)
  return at and cut_share(shares, at) or shares
end

-- Returns `shares` without the token's share and without its reservation.
local function without_client(shares, token)
  return without_record(without_record(shares, token), reservation_of(token))
end

-- Gives `permit` to the token in exchange for any other, or reserves it. Reservations are served in the order of their
-- records. Returns the new `shares`, and where the token's record is if it has got the permit.
local function take_permit(shares, token, permit, expiry)
  shares = without_record(shares, token)
  if share_at(shares, 1) == READER then return shares end
  local reservation = reservation_of(token)
  local at = find_share(shares, reservation)
  if not at or share_at(shares, at) ~= permit then
    shares = without_record(shares, reservation)
    at = #shares + 1
  end
  local before, after = string.sub(shares, 1, at - 1), string.sub(shares, at + SHARE_SIZE)
  local is_taken = string.find(before, string.format(' %05.0f\n', permit), 1, true)
  return add_share(before, is_taken and reservation or token, expiry, permit) .. after, not is_taken and at
end
