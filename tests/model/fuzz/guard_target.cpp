// Reads a hostile server's replies to the guard, which checks whether a node has lost data. The input is
// decoded as RESP and read as the replies to such a check. The same bytes are also parsed as a mark,
// a replica record and a list of nodes, which clients store on the node.
#include <algorithm>
#include <string>
#include <vector>

#include "lock/core/guard/replica_group.h"
#include "lock/redis/guard_wire.h"
#include "lock/redis/replication/replica_wire.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {

namespace {

// Whatever the server shows, it confirms no offset without the links that it needs.
void check_group(core::Reading reading, const std::vector<std::chrono::seconds>& ages) {
  reading.replication.ages = ages;
  const core::ReplicaGroup group(reading, reading.mark.server, {});
  FUZZ_CHECK(2 * group.needed() >= group.size());
  FUZZ_CHECK(group.confirmed_offset() == 0 || std::ssize(reading.replication.links) >= group.needed());
  FUZZ_CHECK(!group.describe().empty());
}

}  // namespace

void guard(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto mark = redis::parse_mark(bytes)) {
    FUZZ_CHECK(mark->server.known() && mark->history.known());
    FUZZ_CHECK(redis::parse_mark(redis::format_mark(*mark)) == mark);
  }
  if (const auto record = core::parse_voters(bytes)) {
    FUZZ_CHECK(core::format_voters(*record) == bytes);
    FUZZ_CHECK(!record->place || *record->place < record->list.nodes.size());
    FUZZ_CHECK(record->list.nodes.size() <= core::kMaxNodes);
  }
  if (const auto record = redis::parse_record(bytes)) {
    FUZZ_CHECK(redis::format_record(*record) == bytes);
    FUZZ_CHECK(record->replicas > 0 && record->syncs >= 0);
  }
  const auto ages = redis::read_link_ages(bytes);
  redis::Decoder decoder;
  decoder.feed(bytes);
  std::vector<redis::Value> values;
  redis::Value value;
  while (values.size() < redis::kVerificationReplies && decoder.next(value) == redis::Decoder::Status::value)
    values.push_back(value);
  if (!values.empty()) (void)redis::read_order_result(values.front());
  values.resize(redis::kVerificationReplies);
  const auto found = redis::read_verification(values.data());
  FUZZ_CHECK(!found || redis::read_check(values.data(), redis::Sections::apart));
  for (const auto sections : {redis::Sections::apart, redis::Sections::joined}) {
    const auto reading = redis::read_check(values.data(), sections);
    if (!reading || reading->failed != Cause::none) continue;
    FUZZ_CHECK(reading->node_time >= core::Micros{0});
    FUZZ_CHECK(reading->settling_left >= core::Millis{0} && reading->lost >= 0);
    FUZZ_CHECK(reading->history.known());
    FUZZ_CHECK((reading->mark_state == core::MarkState::present) == (reading->mark.settings.nodes > 0));
    if (reading->master) check_group(*reading, ages);
  }
}

}  // namespace redlock::fuzz
