// The Lua scripts. Their texts are in src/lock/redis/scripts/*.lua. Each begins with a comment that describes its
// arguments and replies.
//
// Scripts read a key before they change it, and Redis runs nothing else in between. All scripts keep these
// rules:
//   - There is no `#!lua` header. With one, Redis refuses a script when its memory is full, even a release.
//   - There is one write, and it comes last. So an error reply means that nothing was done.
//   - Replies are integers. They are cheap, and cannot be mistaken for another command's reply. Only `enter`,
//     `look`, `take_over`, `voters`, the scripts `value_*` and those for shares of a lock return more.
//   - If a key has the wrong type, GET fails before anything is written. Only `take_over` accepts such keys.
//
// Some scripts write more than once:
//   - `extend_fenced` writes the counter after the key's TTL. A server that accepts the first write accepts
//     the second.
//   - `release` may change the wait queue first, and ignores errors there.
//   - `enter` may fail half way and leave an entry or a key. So its sender removes both, whatever the reply.
//   - Scripts for shares of a lock write the fencing counter last, and ignore errors there.
#pragma once

#include <string>
#include <string_view>

namespace redlock::redis {

class Script {
 public:
  explicit Script(std::string_view text);
  [[nodiscard]] std::string_view text() const { return text_; }
  // The hash for EVALSHA: 40 lowercase hexadecimal digits.
  [[nodiscard]] std::string_view sha1() const { return sha1_; }

 private:
  std::string_view text_;
  std::string sha1_;
};

// What most scripts return: "done", "there is no key", or "another token has the key". In the last case,
// `extend` returns -2 - PTTL, so that the client learns for how many ms the key still lives. If the key never
// expires, PTTL is -1, and the result is kHeldNoExpiry.
inline constexpr long long kDone = 1;
inline constexpr long long kMissing = 0;
inline constexpr long long kHeldNoExpiry = -1;

const Script& extend_script();
const Script& remove_script();
const Script& keep_script();
const Script& take_over_script();

// ---- fencing
//
// Each lock has a fencing counter in a key of its own. Its value is a decimal number, usually the time of the
// last grant in microseconds. The key expires an hour after its last use. Its name does not begin with the
// locks' prefix. Otherwise it could be the key of a lock, since a lock's name may contain any bytes.
inline constexpr std::string_view kFencePrefix = "redlock:fence:";
// If such a key holds anything but a counter, scripts do not change it: it may be a lock of clients with
// another prefix.

const Script& count_script();
const Script& raise_script();
const Script& extend_fenced_script();

// ---- the wait queue
//
// The wait queue of a lock is one string. It expires ten seconds after a client last entered. It has one
// record for each entry, with these fields:
//
//   arrival waiter token heartbeat ttl_ms ends_ms fenced message\n
//
// Records are sorted by arrival (in microseconds), then by waiter, the id of the client (16 hexadecimal
// digits). `heartbeat` is the number of the client's latest request to renew the entry. `ttl_ms` is how long
// the key lives after a hand-over. An entry is valid until the node's clock, in ms, reaches `ends_ms`.
// `fenced` is 1 if the client wants a fencing token. `message` says which hand-over message it wants
// (ARGV[10] of enter.lua). Numbers are padded with zeros, so that every record has kQueueRecord bytes.
//
// The first record is no entry: it names the client to which the key was last handed over, and its token. It
// is all dashes if there was no hand-over.
//
// This string has room for kQueueEntries entries. There may be kLaterEntries more, in keys of their own, and a
// list of them (later_waiters.lua). A client that gets no entry asks again some seconds later.
//
// If the key of a queue holds anything else, scripts do not change it. Clients then cannot wait in a queue
// for this lock.
inline constexpr std::string_view kQueuePrefix = "redlock:line:";  // also the prefix of the clients' channels
inline constexpr std::size_t kQueueRecord = 107;
inline constexpr int kQueueEntries = 64;
inline constexpr std::string_view kLaterPrefix = "redlock:queue2:";
inline constexpr int kLaterEntries = 1024;
inline constexpr std::size_t kLaterRecord = 67;

const Script& release_script();
const Script& release_batch_script();
const Script& enter_script();
const Script& look_script();

// ---- shared locks: readers, and permits
//
// The key of a shared lock has kSharedLock and then one record for each holder (scripts/parts/shared_lock.lua).
// Clients of versions without shared locks see a key that has another owner, and wait for it as usual.
inline constexpr std::string_view kSharedLock = "shared1\n";

const Script& join_script();
const Script& extend_share_script();

// ---- the agent's records (lock/core/messages/value.h). These scripts write several keys, the lock's own first.
const Script& value_read_script();
const Script& value_write_script();
const Script& value_release_script();
const Script& value_overdue_script();
const Script& value_index_script();
// Exists while an agent audits long locks. It is the KEYS[1] of the scripts that concern all of them.
inline constexpr std::string_view kAgentKey = "redlock:agent";

}  // namespace redlock::redis
