// Decodes the state of a Redis server, such as its mark, role, version and memory. Administration sends the
// same commands by which a client's guard verifies a node, so both see the same facts.
#include "admin/access/redis_admin.h"

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "admin/access/ask.h"
#include "lock/redis/info.h"
#include "lock/redis/replication/replica_wire.h"
#include "redlock/name.h"

namespace redlock::admin {
namespace {

using redis::info_field;

// Counts memory as the server does when it refuses a write: without the buffers for replicas and for the
// append-only file.
void read_memory(std::string_view info, NodeProbe& probe) {
  const auto bytes = [&](std::string_view name) {
    return redis::parse_number<std::int64_t>(info_field(info, name)).value_or(0);
  };
  const std::int64_t limit = bytes("maxmemory");
  const std::int64_t used = bytes("used_memory") - bytes("mem_not_counted_for_evict");
  if (limit == 0) return;
  probe.memory_usage = static_cast<double>(used) / static_cast<double>(limit);
  if (used <= limit || info_field(info, "maxmemory_policy") != "noeviction") return;
  probe.write_error = {Cause::out_of_memory, "the node is out of memory and cannot grant locks (maxmemory " +
                                                 std::to_string(limit >> 10U) + " KiB, used " +
                                                 std::to_string(used >> 10U) + " KiB)"};
}

void read(const net::RawAnswer& answer, redis::Verifier& verifier, bool guarded, NodeProbe& probe) {
  if (answer.cause != Cause::none) return probe.fail(answer.cause, redis::clean_text(answer.text));
  probe.answered = true;
  auto values = answer.values;
  // Redis 6 and some proxies refuse INFO with several sections, which only the guard of a slot needs.
  redis::Value& stats = values[redis::kCheckReplies - 1];
  if (!guarded && stats.type == redis::Value::Type::error) stats = {redis::Value::Type::bulk, 0, {}, {}};
  const auto found = verifier.read(values.data());
  if (!found) return probe.fail(Cause::protocol, "");
  probe.missing = found->missing;
  if (found->reading.failed != Cause::none && (guarded || probe.missing.empty())) {
    const auto error = std::find_if(values.begin(), values.end(), [](const redis::Value& value) {
      return value.type == redis::Value::Type::error;
    });
    probe.fail(found->reading.failed, error == values.end() ? "" : redis::clean_text(error->text));
    if (error == values.begin() && probe.cause == Cause::permission)  // Redis 7.0 does not name the key
      probe.text += "; the guard needs MGET on redlock:guard, redlock:settling and redlock:replicas";
    if (!probe.missing.empty())
      probe.text = core::describe_missing(probe.missing) + "; " + std::string(core::kMissingRemedy);
    return;
  }
  probe.found = *found;
  probe.mark = values[0].items[0].text;
  probe.mark_name = "key " + std::string(redis::kGuardKey);
  probe.replication = values[2].text;
  probe.server = values[redis::kCheckReplies].text;
  probe.run_id = printable(std::string(info_field(probe.server, "run_id").substr(0, 40)));
  if (const auto seconds = redis::parse_number<std::int64_t>(info_field(probe.server, "uptime_in_seconds")))
    probe.uptime = std::chrono::seconds{*seconds};
  probe.product = read_product(probe.server);
  read_memory(values[redis::kCheckReplies + 1].text, probe);
  if (!probe.missing.has(core::InfoLine::role))
    probe.role = probe.found.reading.master ? "master" : "replica";
}

}  // namespace

void probe_server(net::RedisNode& link, redis::Verifier verifier, bool guarded, core::Millis timeout,
                  std::function<void(NodeProbe)> done) {
  const std::string commands = verifier.commands();
  link.raw(commands, redis::kVerificationReplies, timeout,
           [&link, guarded, timeout, verifier = std::move(verifier),
            done = std::move(done)](const net::RawAnswer& answer) mutable {
             NodeProbe probe;
             read(answer, verifier, guarded, probe);
             if (probe.answered && verifier.must_repeat())
               return probe_server(link, verifier, guarded, timeout, done);
             done(std::move(probe));
           });
}

void add_link_ages(net::RedisNode& link, NodeProbe probe, core::Millis timeout,
                   std::function<void(NodeProbe)> done) {
  core::ReplicaProof proof({}, {}, probe.wants_replica_proof);  // the times do not matter for this question
  if (probe.known()) proof.verified(probe.found);
  if (!proof.group().needs_ages()) return done(std::move(probe));
  std::string resp;
  redis::append_command(resp, {"CLIENT", "LIST", "TYPE", "replica"});
  link.raw(resp, 1, timeout,
           [probe = std::move(probe), done = std::move(done)](const net::RawAnswer& answer) mutable {
             const bool is_listed = has_reply(answer, redis::Value::Type::bulk);
             probe.found.reading.replication.ages = redis::read_link_ages(
                 is_listed ? std::string_view(answer.values.front().text) : std::string_view());
             done(std::move(probe));
           });
}

}  // namespace redlock::admin
