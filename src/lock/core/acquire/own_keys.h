// The list of the keys that are not locks, and the lock names that it rules out.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "lock/core/guard/guard_facts.h"

namespace redlock::core {

struct OwnKey {
  enum class Suffix : std::uint8_t {
    none,
    id,        // a token or a number
    lock_key,  // so every lock yields such a key
    digest,    // the SHA-224 of a key that MariaDB cannot store as it is
  };

  std::string_view name;  // follows kOwnKeys
  Suffix suffix = Suffix::none;

  // Whether kOwnKeys, followed by `text`, is such a key.
  [[nodiscard]] constexpr bool matches(std::string_view text) const {
    constexpr std::size_t kDigestChars = 56;
    if (suffix == Suffix::digest)
      return text.size() == kDigestChars && text.find_first_not_of("0123456789abcdef") == text.npos;
    return suffix == Suffix::none ? text == name : text.starts_with(name);
  }
};

// tests/cli/commands/test_reserved_keys.py compares this list with the keys in the sources.
inline constexpr auto kOwnKeyList = std::to_array<OwnKey>({
    {"", OwnKey::Suffix::digest},
    {"adoption:", OwnKey::Suffix::id},
    {"agent"},
    {"fence:", OwnKey::Suffix::lock_key},
    {"fence:redlock:floor"},
    {"fence:redlock:time"},
    {"guard"},
    {"holder:", OwnKey::Suffix::id},
    {"index1:", OwnKey::Suffix::id},
    {"line:", OwnKey::Suffix::lock_key},
    {"long1:", OwnKey::Suffix::id},
    {"note:", OwnKey::Suffix::id},
    {"queue2:", OwnKey::Suffix::lock_key},
    {"replicas"},
    {"settling"},
    {"share1:", OwnKey::Suffix::id},
    {"value1:", OwnKey::Suffix::id},
    {"value1:counter:", OwnKey::Suffix::lock_key},
    {"voters"},
    {"waiter2:", OwnKey::Suffix::id},
});

// Whether the lock with the key kOwnKeys + `rest` would have `own` as its counter or queue.
constexpr bool yields_own_key(std::string_view rest, const OwnKey& own) {
  return std::ranges::any_of(kOwnKeyList, [&](const OwnKey& derived) {
    if (derived.suffix != OwnKey::Suffix::lock_key || !own.name.starts_with(derived.name)) return false;
    const std::string_view key = own.name.substr(derived.name.size());
    return key.starts_with(kOwnKeys) && OwnKey{key.substr(kOwnKeys.size()), own.suffix}.matches(rest);
  });
}

// Whether a lock would use a key of the list. A prefix such as "redlock" supplies a part of it. Released
// programs may have such a prefix, so they are denied only the keys that exist.
constexpr bool is_own_key(std::string_view prefix, std::string_view name) {
  if (!kOwnKeys.starts_with(prefix) || !name.starts_with(kOwnKeys.substr(prefix.size()))) return false;
  name.remove_prefix(kOwnKeys.size() - prefix.size());
  return prefix.empty() || std::ranges::any_of(kOwnKeyList, [name](const OwnKey& own) {
           return own.matches(name) || yields_own_key(name, own);
         });
}

inline constexpr std::string_view kOwnKeyRefusal =
    "the prefix and the lock name form a key under 'redlock:' that is reserved for internal data";

}  // namespace redlock::core
