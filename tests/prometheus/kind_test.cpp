// Which locks are of one kind.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "redlock/prometheus.h"

namespace redlock::prometheus {
namespace {

TEST(Kind, LeavesOutWhatDiffersFromLockToLock) {
  const std::vector<std::pair<std::string, std::string>> kinds = {
      {"order:stock:4711", "order:stock"},
      {"order:stock:apples", "order:stock"},
      {"stock:1", "stock"},
      {"nightly-report", "nightly-report"},
      {"nightly-report-2024-05-01", "nightly-report"},
      {"user:17:cart", "user:*:cart"},
      {"user:anna", "user"},
      {"17:cart", "*:cart"},
      {"import-3f2504e0-4f89-11d3-9a0c-0305e82c3301", "import"},
      {"user:3F2504E0-4F89-11D3-ABCD-ABCDEFABCDEF:cart", "user:*:cart"},
      {"session:01ARZ3NDEKTSV4RRFFQ69G5FAV", "session"},
      {"commit:9fceb02d0ae598e95dc970b74767f19372d61af8", "commit"},
      {"worker17", "worker"},
      {"shard3:import", "shard*:import"},
      {"backup-s3", "backup-s3"},
      {"/var/lock/4711", "/var/lock"},
      {"lock[17]", "lock"},
      {"größe:17", "größe"},
      {"report (daily)", "report (daily)"},
      {"a", "a"},
      {"4711", ""},
      {":", ""},
      {"", ""},
  };
  for (const auto& [name, kind] : kinds) EXPECT_EQ(kind_of(name), kind) << name;
}

TEST(Kind, IsStableWhateverTheIdLooksLike) {
  // Identifiers with the same form, some of them with few digits at unusual places.
  for (const char* id : {"00000000-0000-0000-0000-000000000000", "abcdefab-cdef-abcd-efab-cdefabcdefab",
                         "1bcdefab-2def-3bcd-4fab-5defabcdefa6"})
    EXPECT_EQ(kind_of(std::string("job:") + id + ":log"), "job:*:log");
}

}  // namespace
}  // namespace redlock::prometheus
