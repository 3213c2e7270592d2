#include "lock/redis/replication/replica_wire.h"

#include <algorithm>
#include <utility>

#include "lock/redis/codec.h"
#include "lock/redis/info.h"
#include "lock/redis/mark_text.h"

namespace redlock::redis {
namespace {

// Replicas acknowledge once a second, and the lag is a difference of whole seconds.
constexpr std::int64_t kMaxLag = 2;

// Reads a field of a line such as "slave0:ip=10.0.0.2,port=6379,state=online,offset=42,lag=0".
std::string_view link_field(std::string_view line, std::string_view name_and_sign, char separator = ',') {
  const auto at = line.find(name_and_sign);
  if (at == std::string_view::npos) return {};
  line.remove_prefix(at + name_and_sign.size());
  return line.substr(0, line.find(separator));
}

template <class Fn>
void each_link_line(std::string_view replication, Fn&& fn) {
  for (std::size_t number = 0;; ++number) {
    const auto line = info_field(replication, "slave" + std::to_string(number));
    if (line.empty()) return;
    replication.remove_prefix(static_cast<std::size_t>(line.data() - replication.data()));
    fn(line);
  }
}

// Tools such as `redis-cli --rdb` announce no port.
bool is_server(std::string_view line) {
  return link_field(line, "port=") != "0";
}

core::ReplicaLink read_link(std::string_view line) {
  return {.acknowledged = parse_number<std::int64_t>(link_field(line, ",offset=")).value_or(0),
          .is_online = is_server(line) && link_field(line, "state=") == "online",
          .is_recent = parse_number<std::int64_t>(link_field(line, ",lag=")).value_or(0) <= kMaxLag};
}

// The limit keeps sums and differences from overflowing.
std::optional<std::int64_t> read_count(std::string_view text) {
  const auto count = parse_number<std::int64_t>(text);
  return count && *count >= 0 && *count < INT64_MAX / 2 ? count : std::nullopt;
}

}  // namespace

std::string format_record(const core::ReplicaRecord& record) {
  return std::string(kWireVersion) + ' ' + std::to_string(record.replicas) + ' ' +
         format_server_id(record.server) + ' ' + format_server_id(record.history) + ' ' +
         std::to_string(record.syncs);
}

std::optional<core::ReplicaRecord> parse_record(std::string_view text) {
  const std::string_view whole = text;
  take_field(text);
  core::ReplicaRecord record;
  record.replicas = parse_number<std::uint16_t>(take_field(text)).value_or(0);
  record.server = parse_server_id(take_field(text));
  record.history = parse_server_id(take_field(text));
  record.syncs = parse_number<std::int64_t>(take_field(text)).value_or(-1);
  const bool fits =
      record.replicas > 0 && record.server.known() && record.history.known() && record.syncs >= 0;
  return fits && format_record(record) == whole ? std::optional(record) : std::nullopt;
}

void read_replication(std::string_view replication, std::string_view stats, core::Replication& shown) {
  each_link_line(replication, [&shown](std::string_view line) {
    if (!link_field(line, ",offset=").empty()) shown.links.push_back(read_link(line));
  });
  shown.offset = read_count(info_field(replication, "master_repl_offset"));
  const auto full = read_count(info_field(stats, "sync_full"));
  const auto partial = read_count(info_field(stats, "sync_partial_ok"));
  if (full && partial) shown.syncs = *full + *partial;
  // Before version 7, this line is missing, so a master that was only started as a replica would pass too.
  if (read_count(info_field(stats, "total_net_repl_input_bytes")) > 0)
    shown.inherited = parse_server_id(info_field(replication, "master_replid2"));
  const auto good = info_field(replication, "min_slaves_good_slaves");
  shown.has_minimum = !good.empty();
  shown.good = parse_number<std::uint16_t>(good).value_or(0);
}

// A replica that reconnects is listed twice until its old link times out. Several live links from one address
// are different replicas behind a proxy.
std::vector<std::string> replica_addresses(std::string_view replication) {
  std::vector<std::string> addresses;
  for (const bool follows : {true, false})
    each_link_line(replication, [&](std::string_view line) {
      if (!is_server(line) || read_link(line).follows() != follows) return;
      std::string address =
          std::string(link_field(line, "ip=")) + ':' + std::string(link_field(line, "port="));
      if (follows || std::ranges::count(addresses, address) == 0) addresses.push_back(std::move(address));
    });
  return addresses;
}

// The flag C marks the second channel of a synchronization, which INFO does not list.
std::vector<std::chrono::seconds> read_link_ages(std::string_view clients) {
  std::vector<std::chrono::seconds> ages;
  while (!clients.empty()) {
    const std::string_view line = take_field(clients, '\n');
    if (link_field(line, " flags=", ' ').find('C') == std::string_view::npos)
      ages.emplace_back(parse_number<std::uint32_t>(link_field(line, " age=", ' ')).value_or(0));
  }
  return ages;
}

}  // namespace redlock::redis
