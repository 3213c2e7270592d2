#include "admin/base/server_version.h"

#include "lock/redis/info.h"
#include "redlock/name.h"

namespace redlock::admin {
namespace {

using redis::info_field;

constexpr std::array<std::string_view, 5> kOthers = {"valkey", "redict", "dragonfly", "kvrocks", "garnet"};

std::string clean(std::string_view text) {
  return printable(std::string(text.substr(0, 40)));
}

}  // namespace

Version read_version(std::string_view text) {
  return {redis::version_numbers(text)};
}

Product read_product(std::string_view info) {
  Product product{"redis", clean(info_field(info, "redis_version")), false};
  for (const std::string_view name : kOthers) {
    const auto version = info_field(info, std::string(name) + "_version");
    if (!version.empty()) product = {std::string(name), clean(version), false};
  }
  // Redis and Valkey number a release candidate of 8.0 as 7.9.224 and up, and development builds as
  // 255.255.255. So a third number of 100 or more means that this is no release.
  constexpr int kMinOfPreviews = 100;
  const auto stage = info_field(info, "valkey_release_stage");
  const bool numbered = product.name == "redis" || product.name == "valkey";
  product.preview = (!stage.empty() && stage != "ga") ||
                    (numbered && read_version(product.version).number[2] >= kMinOfPreviews);
  return product;
}

}  // namespace redlock::admin
