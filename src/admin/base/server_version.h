// Reads which product a server is, and its version. Every server that speaks Redis' protocol reports a
// `redis_version`. For other products than Redis, that is only the Redis version with which they are
// compatible. So their own version is read from another field.
#pragma once

#include <array>
#include <compare>
#include <string>
#include <string_view>

namespace redlock::admin {

struct Version {
  std::array<int, 3> number{};
  friend auto operator<=>(const Version&, const Version&) = default;
};

// Reads a version such as "7.0.15". A part that is not a number counts as 0.
Version read_version(std::string_view text);

struct Product {
  std::string name;      // "redis", "valkey", "dragonfly", ...
  std::string version;   // the product's own version, as printable text
  bool preview = false;  // a release candidate or a development build

  // Returns a text such as "version 7.0.15" or "valkey 8.1.1".
  [[nodiscard]] std::string label() const { return (name == "redis" ? "version" : name) + " " + version; }
};

// `info` is the reply to INFO server.
Product read_product(std::string_view info);

}  // namespace redlock::admin
