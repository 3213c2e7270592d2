// The guard's commands, and how to read the replies to them. lock/core/guard/guard_facts.h explains what they
// mean. Each write that asks a node for votes ends with a *check*: commands that read whether the node may
// have forgotten locks.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/guard/guard.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/guard/voters.h"
#include "lock/redis/codec.h"
#include "lock/redis/mark_text.h"
#include "lock/redis/replication/replica_wire.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {

inline constexpr std::string_view kGuardKey = "redlock:guard";
inline constexpr std::string_view kSettlingKey = "redlock:settling";
// The node's copy of the list of the nodes that vote (lock/core/guard/voter_list.h).
inline constexpr std::string_view kVotersKey = "redlock:voters";

// ---- check: MGET guard settling replicas, TIME, INFO replication, INFO stats ------------------------------
//
// A check needs two sections of INFO. Redis 7 can return both for one command, which costs a fifth less.
// Older servers reply to that command with a syntax error. So the client tries it once on each connection.

enum class Sections : std::uint8_t { apart, joined };
void append_joined_info(std::string& out, const Tag& tag);
Sections sections_of(const Value& answer);

inline constexpr int kCheckReplies = 4;  // with a separate command for each section of INFO
constexpr int check_replies(Sections sections) {
  return sections == Sections::joined ? kCheckReplies - 1 : kCheckReplies;
}
// How a verification reads INFO errorstats; verifier.h chooses.
enum class ErrorList : std::uint8_t { whole, abridged, skipped };
std::string check_commands(Sections sections, const Tag& tag, ErrorList list = ErrorList::whole);

// Keeps the last text that was parsed, and the result. A node's mark and replication id hardly ever change,
// and comparing their text costs a tenth of parsing it. An empty text must parse as `Parsed{}`.
template <class Parsed>
class LastParsed {
 public:
  const Parsed& of(std::string_view text, Parsed (*parse)(std::string_view)) {
    if (text_ != text) {
      parsed_ = parse(text);
      text_ = text;
    }
    return parsed_;
  }

 private:
  std::string text_;
  Parsed parsed_{};
};

// Remembers one server's last replies to a check, so that the next ones are read faster. This never changes
// the result, since no server repeats a line of INFO.
struct CheckMemory {
  LastParsed<std::optional<core::Mark>> mark;
  LastParsed<std::optional<core::ReplicaRecord>> record;
  LastParsed<core::ServerId> history;
  std::array<std::size_t, 6> places{};  // where each line of INFO was in the last reply
  std::size_t keys = 3;                 // a hand-over message lacks the replica record
  bool may_be_slot = true;              // only the replies of a cluster's slot tell of migrations
};

// Reads the replies to a check. Returns nothing on a protocol error: the connection must then be closed. The
// caller must set the times `sent` and `received` in the result.
std::optional<core::Reading> read_check(const Value* values, Sections sections, CheckMemory& memory);
// Does the same, but remembers nothing for the next check.
std::optional<core::Reading> read_check(const Value* values, Sections sections);

// Reads the reply to TIME. Returns nothing if the value is not such a reply.
std::optional<core::Micros> read_time(const Value& value);

// ---- verification: a check, INFO server and memory, GET voters, INFO errorstats, GET settling and guard ---

inline constexpr int kVerificationReplies = kCheckReplies + 6;
inline constexpr int kErrorListReply = kCheckReplies + 3;  // an array if the list was skipped
inline constexpr std::size_t kShortErrorList =
    16384;  // in bytes; scripts/parts/message.lua has the same limit
std::string verification_commands(const Tag& tag, ErrorList list = ErrorList::whole,
                                  core::Micros receipts_seen_at = {});
// Whether this reply to INFO memory shows that the server may evict keys, but only those with a TTL.
bool has_volatile_policy(std::string_view memory);
// Returns the lock spaces whose receipts appear in this INFO text.
std::vector<std::uint32_t> receipted_spaces(std::string_view errors);
// The caller must call set_lock_space() on the result.
std::optional<core::Verification> read_verification(const Value* values);

// ---- orders ----------------------------------------------------------------------------------------------

// Appends the script that carries out `order`: it makes the node settle, or only replaces its mark. The
// script has one reply. It leaves a mark with other deployment settings unchanged, unless `reconfigure` is
// set.
void append_order(std::string& out, const Tag& tag, const core::GuardOrder& order, bool reconfigure = false);
// Appends a script that marks the node ready without settling. The script does so only if the guard's key
// still has the value `instead_of`. If `instead_of` is empty, there must be no such key.
void append_init(std::string& out, const Tag& tag, const core::Mark& mark, std::string_view instead_of,
                 const std::optional<core::Receipt>& receipt = {},
                 const std::optional<core::RecordChange>& record = {});
// Returns nothing on a protocol error.
std::optional<core::OrderResult> read_order_result(const Value& value);

// Appends a script that replaces the node's list of the nodes that vote. Its one reply is the list that is
// stored afterwards.
void append_voters(std::string& out, const Tag& tag, const core::Voters::Write& write);
// Returns nothing if the node answered with an error.
std::optional<std::string> read_voters(const Value& value);

// Appends trim.lua, which shortens a lease that outlasts max_ttl.
void append_trim(std::string& out, const Tag& tag, std::string_view key,
                 const core::DeploymentSettings& ours);

}  // namespace redlock::redis
