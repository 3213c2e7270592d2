#include "agent/keeper/commands/lock_place.h"

#include <cstddef>
#include <optional>

#include "lock/core/base/fields.h"

namespace redlock::keeper {
namespace {

constexpr std::string_view kPrefix = "db";

struct Prefix {
  std::uint32_t database;
  std::size_t size;
};

// Finds `db1:` and the like at the beginning of a text.
std::optional<Prefix> prefix_of(std::string_view text) {
  const std::size_t end = text.find(':');
  if (!text.starts_with(kPrefix) || end == std::string_view::npos) return std::nullopt;
  const std::string_view digits = text.substr(kPrefix.size(), end - kPrefix.size());
  const auto database = core::parse_number<std::uint32_t>(digits);
  if (!database || *database >= LockPlace::kDatabases || std::to_string(*database) != digits)
    return std::nullopt;
  return Prefix{*database, end + 1};
}

}  // namespace

std::string LockPlace::name() const {
  if (database == 0 && !prefix_of(key)) return key;
  return std::string(kPrefix) + std::to_string(database) + ':' + key;
}

LockPlace LockPlace::of(std::string_view name) {
  const auto prefix = prefix_of(name);
  if (!prefix) return {0, std::string(name)};
  return {prefix->database, std::string(name.substr(prefix->size))};
}

}  // namespace redlock::keeper
