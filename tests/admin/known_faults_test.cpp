// `redlock doctor` warns of servers whose version has known faults. The tests give it version numbers, and
// need no server. For some versions, the number does not tell whether the faults are fixed.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "admin/doctor/doctor_facts.h"
#include "redlock/guard_admin.h"
#include "redlock/node_url.h"

namespace redlock::test {
namespace {

using admin::Finding;

// The faults that doctor names for a server of this version: "warning CVE-..., CVE-...".
std::string faults(const std::string& info, const std::string& scheme = "redis") {
  ClientOptions options;
  options.nodes = {scheme + "://a"};
  std::vector<admin::NodeFacts> nodes(1);
  nodes[0].probe.node = parse_node_url(options.nodes[0])->label();
  nodes[0].probe.state = admin::GuardState::ready;
  nodes[0].probe.product = admin::read_product(info);
  std::string text;
  for (const Finding& each : admin::run_checks(options, nodes)) {
    if (each.id != "version-faulty") continue;
    const auto at = each.what.find('('), end = each.what.find(')');
    (text += text.empty() ? "" : "; ") += to_string(each.severity);
    if (at != std::string::npos) text += " " + each.what.substr(at + 1, end - at - 1);
  }
  return text;
}

TEST(KnownFaults, AreReportedForEachReleaseSeries) {
  const std::string a = "CVE-2022-24834", b = "CVE-2024-31449", c = "CVE-2024-46981", d = "CVE-2025-49844";
  const auto redis = [](const std::string& version) { return faults("redis_version:" + version + "\r\n"); };
  EXPECT_EQ(redis("5.0.7"), "warning " + a + ", " + b + ", " + c + ", " + d);
  EXPECT_EQ(redis("6.2.12"), "warning " + a + ", " + b + ", " + c + ", " + d);
  EXPECT_EQ(redis("6.2.13"), "warning " + b + ", " + c + ", " + d);
  EXPECT_EQ(redis("6.2.16"), "warning " + c + ", " + d);
  EXPECT_EQ(redis("6.2.17"), "warning " + d);
  EXPECT_EQ(redis("6.2.20"), "");
  EXPECT_EQ(redis("7.0.14"), "warning " + b + ", " + c + ", " + d) << "that line was given up before";
  EXPECT_EQ(redis("7.2.5"), "warning " + b + ", " + c + ", " + d);
  EXPECT_EQ(redis("7.2.11"), "");
  EXPECT_EQ(redis("7.4.1"), "warning " + c + ", " + d);
  EXPECT_EQ(redis("7.4.6"), "");
  EXPECT_EQ(redis("8.0.3"), "warning " + d);
  EXPECT_EQ(redis("8.0.4"), "");
  EXPECT_EQ(redis("8.2.1"), "warning " + d);
  EXPECT_EQ(redis("8.2.2"), "");
  EXPECT_EQ(redis("8.4.0"), "");
  const auto valkey = [](const std::string& version) {
    return faults("redis_version:7.2.4\r\nserver_name:valkey\r\nvalkey_version:" + version + "\r\n");
  };
  EXPECT_EQ(valkey("7.2.6"), "warning " + b + ", " + c + ", " + d);
  EXPECT_EQ(valkey("7.2.11"), "");
  EXPECT_EQ(valkey("8.0.1"), "warning " + c + ", " + d);
  EXPECT_EQ(valkey("8.0.6"), "");
  EXPECT_EQ(valkey("8.1.3"), "warning " + d);
  EXPECT_EQ(valkey("8.1.4"), "");
  EXPECT_EQ(valkey("9.0.0"), "");
}

TEST(KnownFaults, AreOnlyANoteWhereADistributionMayHaveFixedThem) {
  EXPECT_EQ(faults("redis_version:7.0.15\r\n"), "note CVE-2024-31449, CVE-2024-46981, CVE-2025-49844");
  EXPECT_EQ(faults("redis_version:8.0.2\r\n"), "note CVE-2025-49844");
  EXPECT_EQ(faults("redis_version:7.2.4\r\nvalkey_version:8.1.1\r\n"), "note CVE-2025-49844");
}

TEST(KnownFaults, TlsBugsAreReportedOnlyForTlsNodes) {
  EXPECT_EQ(faults("redis_version:8.2.8\r\n"), "");
  EXPECT_EQ(faults("redis_version:8.2.8\r\n", "rediss"), "warning CVE-2026-81934");
  EXPECT_EQ(faults("redis_version:8.2.9\r\n", "rediss"), "");
  EXPECT_EQ(faults("valkey_version:9.0.4\r\n", "rediss"), "warning CVE-2026-56684");
}

TEST(KnownFaults, PreviewsAreReportedAndOtherProductsAreNot) {
  EXPECT_EQ(faults("redis_version:8.3.240\r\n"), "warning");
  EXPECT_EQ(faults("redis_version:255.255.255\r\n"), "warning");
  EXPECT_EQ(faults("valkey_version:9.0.0\r\nvalkey_release_stage:rc2\r\n"), "warning");
  EXPECT_EQ(faults("valkey_version:9.0.0\r\nvalkey_release_stage:ga\r\n"), "");
  // Dragonfly has its own script engine, so the faults of Redis's engine do not affect it.
  EXPECT_EQ(faults("redis_version:7.4.0\r\ndragonfly_version:df-v1.34.0\r\n"), "");
}

TEST(KnownFaults, RepliesSentBeforeTheFileIsSyncedAreReported) {
  ClientOptions options;
  options.nodes = {"redis://a", "redis://b", "redis://c"};
  std::vector<admin::NodeFacts> nodes(3);
  nodes[0].probe.state = admin::GuardState::ready;
  nodes[0].probe.product = {"redis", "6.2.20"};
  nodes[0].config = {{"io-threads", "4"}, {"appendonly", "yes"}, {"appendfsync", "always"}};
  const auto has = [&] {
    const auto found = admin::run_checks(options, nodes);
    return std::any_of(found.begin(), found.end(),
                       [](const Finding& each) { return each.id == "version-faulty"; });
  };
  EXPECT_TRUE(has());
  nodes[0].config["io-threads"] = "1";
  EXPECT_FALSE(has());
}

}  // namespace
}  // namespace redlock::test
