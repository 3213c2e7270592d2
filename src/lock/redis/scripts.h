// The Lua scripts. Their sources are in src/lock/redis/scripts. Each begins with its arguments and replies,
// and scripts/parts/keys.lua lists what a node stores.
//
// Scripts read a key before they change it, and Redis runs nothing else in between. All scripts keep these
// rules:
//   - There is no `#!lua` header. With one, Redis refuses a script when its memory is full, even a release.
//   - There is one write, and it comes last. So an error reply means that nothing was done.
//   - Replies are integers. They are cheap, and cannot be mistaken for another command's reply. Only `count`,
//     `enter`, `look`, `voters`, batches and those for shares of a lock return more.
//   - If a key has the wrong type, GET fails before anything is written.
//
// Some scripts write more than once:
//   - `extend_fenced` writes the counter after the key's TTL, and ignores errors there.
//   - Writing a counter may first raise the node's ceiling for counters, which is harmless.
//   - `release` may change the wait queue first, and ignores errors there.
//   - `enter` may fail half way and leave an entry or a key. So its sender removes both, whatever the reply.
//   - Scripts for shares of a lock write the fencing counter last, and ignore errors there.
#pragma once

#include <cstddef>
#include <string_view>

#include "lock/redis/cluster/tag.h"

namespace redlock::redis {

// cmake/EmbedLua.cmake defines a constant kNameScript of this type for each file name.lua.
class Script {
 public:
  constexpr Script(std::string_view text, std::string_view sha1, const Script* in_slot = nullptr)
      : text_(text), sha1_(sha1), in_slot_(in_slot) {}
  [[nodiscard]] std::string_view text() const { return text_; }
  // The hash for EVALSHA: 40 lowercase hexadecimal digits.
  [[nodiscard]] std::string_view sha1() const { return sha1_; }
  // The variant to send to a node with this tag. That for a slot takes the tag from its first key.
  [[nodiscard]] const Script& for_node(const Tag& tag) const {
    return tag.empty() || in_slot_ == nullptr ? *this : *in_slot_;
  }

 private:
  std::string_view text_;
  std::string_view sha1_;
  const Script* in_slot_;  // null if the script names no keys of its own
};

// Exclusive locks, and their fencing counters.
extern const Script &kExtendScript, &kReleaseScript, &kRemoveScript, &kKeepScript;
extern const Script &kCountScript, &kRaiseScript, &kExtendFencedScript;
extern const Script &kAcquireBatchScript, &kExtendBatchScript, &kReleaseBatchScript, &kRemoveBatchScript;
// The wait queue, and shared locks.
extern const Script &kEnterScript, &kLookScript, &kJoinScript, &kExtendShareScript, &kReleaseShareScript;
extern const Script &kJoinBatchScript, &kReleaseShareBatchScript;
// The guard.
extern const Script &kOrderScript, &kTrimScript, &kVotersScript, &kOtherDatabasesScript, &kErrorListScript;

// What most scripts return: "done", "there is no key", or "another token has the key". In the last case,
// `extend` returns -2 - PTTL, so that the client learns in how many ms the key expires. If the key never
// expires, PTTL is -1, and the result is kHeldNoExpiry.
inline constexpr long long kDone = 1;
inline constexpr long long kMissing = 0;
inline constexpr long long kHeldNoExpiry = -1;

// scripts/parts/fencing.lua describes the counter.
inline constexpr std::string_view kFencePrefix = "redlock:fence:";

// scripts/parts/queue.lua describes what the wait queue stores.
inline constexpr std::string_view kQueuePrefix = "redlock:line:";  // also the prefix of the clients' channels
inline constexpr std::size_t kQueueRecord = 107;
inline constexpr int kQueueEntries = 64;
inline constexpr std::string_view kLaterPrefix = "redlock:queue2:";
inline constexpr int kLaterEntries = 1024;
inline constexpr std::size_t kLaterRecord = 67;

// How the value of a shared lock begins (scripts/parts/shared_lock.lua).
inline constexpr std::string_view kSharedLock = "shared1\n";

}  // namespace redlock::redis
