// The table of vulnerabilities in Redis and Valkey. Each entry has a name and the first fixed version of each
// release line, such as 7.2. A release line without a fixed version is affected if it is older than the
// newest fixed version.
//
// Some vulnerabilities are left out on purpose. To use them, an attacker needs a replica, or a command that
// docs/operate/acl.md grants to no user.
#include "admin/doctor/vulnerabilities.h"

#include <algorithm>
#include <array>

namespace redlock::admin {
namespace {

constexpr std::size_t kMaxLines = 8;
// The first version with the fix in each release line, in any order. Unused elements are 0.
using Fixes = std::array<Version, kMaxLines>;

struct Vulnerability {
  std::string_view name;
  std::string_view product;
  Via via;
  Fixes fixes;
};

constexpr Version v(int major, int minor, int patch) {
  return {{major, minor, patch}};
}

constexpr std::array<Vulnerability, 9> kVulnerabilities = {{
    {"CVE-2022-24834", "redis", Via::script, {v(6, 0, 20), v(6, 2, 13), v(7, 0, 12)}},
    {"CVE-2024-31449", "redis", Via::script, {v(6, 2, 16), v(7, 2, 6), v(7, 4, 1)}},
    {"CVE-2024-31449", "valkey", Via::script, {v(7, 2, 7), v(8, 0, 1)}},
    {"CVE-2024-46981", "redis", Via::script, {v(6, 2, 17), v(7, 2, 7), v(7, 4, 2)}},
    {"CVE-2024-46981", "valkey", Via::script, {v(7, 2, 8), v(8, 0, 2)}},
    {"CVE-2025-49844", "redis", Via::script, {v(6, 2, 20), v(7, 2, 11), v(7, 4, 6), v(8, 0, 4), v(8, 2, 2)}},
    {"CVE-2025-49844", "valkey", Via::script, {v(7, 2, 11), v(8, 0, 6), v(8, 1, 4)}},
    {"CVE-2026-81934",
     "redis",
     Via::tls,
     {v(6, 2, 24), v(7, 2, 16), v(7, 4, 11), v(8, 2, 9), v(8, 4, 6), v(8, 6, 6), v(8, 8, 2), v(8, 10, 1)}},
    {"CVE-2026-56684", "valkey", Via::tls, {v(7, 2, 14), v(8, 0, 10), v(8, 1, 9), v(9, 0, 5), v(9, 1, 1)}},
}};

// A version that Linux distributions ship, and in which they fix vulnerabilities without changing the version
// number.
struct Shipped {
  std::string_view product;
  Version version;
};
constexpr std::array<Shipped, 4> kShipped = {{
    {"redis", v(6, 0, 16)},  // Debian 11, Ubuntu 22.04
    {"redis", v(7, 0, 15)},  // Debian 12, Ubuntu 24.04
    {"redis", v(8, 0, 2)},   // Debian 13, Ubuntu 25.10
    {"valkey", v(8, 1, 1)},  // Debian 13
}};

bool is_affected(const Fixes& fixes, const Version& version) {
  const auto& [major, minor, patch] = version.number;
  for (const Version& fix : fixes)
    if (fix.number[0] == major && fix.number[1] == minor) return version < fix;
  return version < *std::max_element(fixes.begin(), fixes.end());
}

}  // namespace

std::vector<std::string_view> known_vulnerabilities(const Product& product, Via via) {
  const Version version = read_version(product.version);
  std::vector<std::string_view> found;
  for (const Vulnerability& vulnerability : kVulnerabilities)
    if (vulnerability.product == product.name && vulnerability.via == via &&
        is_affected(vulnerability.fixes, version))
      found.push_back(vulnerability.name);
  return found;
}

bool is_shipped_by_distributions(const Product& product) {
  const Version version = read_version(product.version);
  return std::any_of(kShipped.begin(), kShipped.end(), [&](const Shipped& each) {
    return each.product == product.name && each.version == version;
  });
}

}  // namespace redlock::admin
