// The message that tells a waiting client that a node has handed it a lock. The scripts publish it on the
// client's own channel (scripts/parts/message.lua).
//
// The message is an array in RESP, so that keys may contain any bytes, and the decoder for replies can read
// it. The array has the version, token, heartbeat, fencing counter and key. The heartbeat is the number of
// the request by which the client last renewed its queue entry. If the client wants only a share of the lock,
// the share comes next. If the counter has skipped values, the share 0 and their number come next. If the
// client asked for the guard's check, the node's replies to that check follow the array (guard_wire.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/guard/guard_facts.h"
#include "lock/core/messages/request.h"

namespace redlock::redis {

inline constexpr std::size_t kWaiterChars = 16;
// Writes a client's id as hexadecimal digits, as in the wait queue and in the name of the client's channel.
void write_waiter(core::Waiter waiter, char* to);
std::string channel_of(core::Waiter waiter);

// Returns the number that names a heartbeat in the wait queue and in messages. The number also says what the
// client wants: the whole lock, a reader's share or a permit. The queue's records have no other room for
// that.
//
// The number has only ten digits. So for shares, the count of heartbeats starts again from 0 after some
// millions. A message may then name a heartbeat that the client no longer knows. The client does not count
// that message as a vote, and asks the node again.
std::int64_t heartbeat_number(core::Round round, core::Sharing sharing);
core::Round round_of_heartbeat(std::int64_t number);

struct HeardHandOver {
  std::string key;
  core::HandOverMessage hand_over;
  std::optional<core::Reading> reading;           // the guard's check, if any, without `sent` and `received`
  std::vector<std::uint32_t> receipted_spaces{};  // as in core::Verification
};

// Returns nothing if `message` is not valid: every client that may publish can write to the channel.
std::optional<HeardHandOver> read_hand_over(std::string_view message);

struct Value;
// A script never publishes to the connection that runs it, but adds that message to its reply. Removes it
// from `reply`, which then has the script's ordinary result, and returns it.
std::optional<std::string> take_own_message(Value& reply);

}  // namespace redlock::redis
