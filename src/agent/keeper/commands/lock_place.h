// Maps a Redis database number and a key of an agent's client to the name of a lock. In database 0 the name
// is the key, so `redlock run KEY` uses the same lock. Other databases put `db1:` and so on before the key.
// Database 0 adds `db0:` if the key itself begins with such a prefix, since two keys must never have the same
// lock.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace redlock::keeper {

struct LockPlace {
  static constexpr std::uint32_t kDatabases = 16;

  std::uint32_t database = 0;
  std::string key{};

  [[nodiscard]] std::string name() const;
  // The reverse of name().
  static LockPlace of(std::string_view name);

  friend bool operator==(const LockPlace&, const LockPlace&) = default;
};

}  // namespace redlock::keeper
