// The lock of a client's key. Its name on the nodes is the key, so that `redlock run KEY` knows it, too. Other databases
// than 0 put `db1:` and so on before the key. So does database 0 if a key itself begins like that, since two keys must
// never have the same lock.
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
