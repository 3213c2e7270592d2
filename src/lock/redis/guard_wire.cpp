// The server is not trusted, so every field is checked. If a field in a guard check is wrong, the votes that
// came with the check do not count.
#include "lock/redis/guard_wire.h"

#include <algorithm>
#include <array>

#include "lock/redis/info.h"

namespace redlock::redis {
namespace {

// The error code that order.lua returns as a receipt. The number of the lock space follows.
constexpr std::string_view kReceipt = "REDLOCK_WATCH_";
// A node's clock may be set back by this much without hiding a reset from error_list.lua.
constexpr std::string_view kClockStepMicros = "1000000";
// The secondary replication id of a server that was never promoted. One comparison is faster than a search.
constexpr std::string_view kNoHistory = "0000000000000000000000000000000000000000";

// Returns the value of one line of INFO. `name` is "\n", the line's name and ":". `place` remembers where the
// line was in this server's last reply, and it is nearly always still there. Otherwise the search begins a
// little earlier, since the text before the line may be shorter now.
std::string_view info_line(std::string_view info, std::string_view name, std::size_t& place) {
  constexpr std::size_t kSlack = 40;
  const bool is_in_place = place < info.size() && info.substr(place).starts_with(name);
  auto at = is_in_place ? place : info.find(name, place - std::min(place, kSlack));
  if (at == std::string_view::npos) at = info.find(name);
  place = at == std::string_view::npos ? 0 : at;
  if (at == std::string_view::npos)
    return info_field(info, name.substr(1, name.size() - 2));  // the first line has no line feed before it
  const auto value = info.substr(at + name.size());
  return value.substr(0, std::min(value.find('\r'), value.find('\n')));
}

// Reads a line such as "errorstat_IOERR:count=3,...". A server leaves it out while the number is 0.
std::int64_t first_count(std::string_view stats, std::string_view name) {
  std::string_view line = info_field(stats, name);
  line.remove_prefix(line.find('=') + 1);
  return std::max(parse_number<std::int64_t>(line.substr(0, line.find(','))).value_or(0), std::int64_t{0});
}

// Only a slot of a cluster is asked for these sections. A server that has seen too many kinds of
// errors stops counting them, so that a failure would not show.
void read_migrations(std::string_view stats, std::size_t& place, core::Migrations& migrations) {
  if (stats.find("# Commandstats") != std::string_view::npos)
    migrations.calls = first_count(stats, "cmdstat_migrate");
  const auto errors = stats.find("# Errorstats");
  if (errors == std::string_view::npos) return;
  migrations.failures = first_count(stats.substr(errors), "errorstat_IOERR");
  migrations.connected = info_line(stats, "\nmigrate_cached_sockets:", place) != "0" ||
                         stats.find("errorstat_ERRORSTATS_", errors) != std::string_view::npos;
}

// Azure Cache for Redis shows the real server, but no more than its role of the replication. Proxies that
// answer for a server, and so hide its failovers, lack the replication id too, but have other lines.
bool shows_only_role(std::string_view info) {
  constexpr std::string_view kHead = "# Replication\r\nrole:";
  const auto head = info.find(kHead);
  if (head == std::string_view::npos) return false;
  const auto end = info.find('\n', head + kHead.size());
  return end != std::string_view::npos && (end + 1 == info.size() || info[end + 1] == '\r');
}

void read_role(std::string_view replication, std::string_view stats, CheckMemory& memory,
               core::Reading& reading) {
  auto& places = memory.places;
  const auto role = info_line(replication, "\nrole:", places[0]);
  reading.master = role == "master";
  const auto replicas = info_line(replication, "\nconnected_slaves:", places[1]);
  reading.replicas = parse_number<std::uint16_t>(replicas).value_or(1);
  reading.history = memory.history.of(info_line(replication, "\nmaster_replid:", places[2]), parse_server_id);
  if (!reading.history.known() && shows_only_role(replication)) reading.history = core::kHiddenHistory;
  // Redis lists its replicas between these two lines, so a server without replicas costs a short search.
  const bool is_in_order = places[1] > 0 && places[1] < places[2];
  const auto lines = is_in_order ? replication.substr(places[1], places[2] - places[1]) : replication;
  if (reading.shows_group() || lines.find("\nmin_slaves_good_slaves:") != std::string_view::npos)
    read_replication(replication, stats, reading.replication);
  if (role.empty() || !reading.history.known()) reading.failed = Cause::unverified;
}

void read_facts(std::string_view replication, std::string_view stats, CheckMemory& memory,
                core::Reading& reading) {
  read_role(replication, stats, memory, reading);
  auto& places = memory.places;
  const auto second = info_line(replication, "\nmaster_replid2:", places[3]);
  reading.was_replica = second != kNoHistory && second.find_first_not_of('0') != std::string_view::npos;
  reading.from_snapshot = reading.was_replica && info_field(stats, "total_net_repl_input_bytes") == "0";
  const auto evicted = parse_number<std::int64_t>(info_line(stats, "\nevicted_keys:", places[4]));
  if (!evicted || *evicted < 0) reading.failed = Cause::unverified;
  reading.lost = evicted.value_or(0);
  if (memory.may_be_slot) read_migrations(stats, places[5], reading.migrations);
}

void read_mark(const Value& value, CheckMemory& memory, core::Reading& reading) {
  if (value.type == Value::Type::nil) return;
  const auto& mark = memory.mark.of(value.text, parse_mark);
  reading.mark_state = mark ? core::MarkState::present : core::MarkState::garbled;
  if (mark) reading.mark = *mark;
}

bool is_error(const Value& value) {
  return value.type == Value::Type::error;
}

bool text_or_nil(const Value& value) {
  return value.type == Value::Type::bulk || value.type == Value::Type::nil;
}

// For a server with a `volatile-*` policy. Before version 7, the errors of scripts are not counted. Later
// versions stop at 128 error codes: Redis then forgets them all, while Valkey keeps those that it has.
void read_receipts(std::string_view server, std::string_view errors, core::Verification& found) {
  const bool keeps_receipts =
      version_numbers(info_field(server, "redis_version"))[0] >= 7 && errors.starts_with("# Errorstats");
  const bool at_limit = errors.find("errorstat_ERRORSTATS_") != std::string_view::npos;
  found.receipted_spaces = receipted_spaces(errors);
  if (found.reading.history == core::kHiddenHistory && (!keeps_receipts || at_limit)) {
    found.eviction = core::Eviction::counted;
    found.evicts = false;
  } else if (keeps_receipts) {
    found.eviction = core::Eviction::watched;
    found.evicts = found.at_error_limit = at_limit;
  }
}

std::string format_receipt(const std::optional<core::Receipt>& receipt) {
  if (!receipt) return {};
  return std::string(kReceipt) + std::to_string(receipt->space) + ' ' + std::to_string(receipt->evicted);
}

// `arguments` are those of order.lua before the record.
void append_order_script(std::string& out, const Tag& tag, std::initializer_list<std::string_view> arguments,
                         const std::optional<core::RecordChange>& record) {
  const auto text = [](const auto& one) { return one ? format_record(*one) : std::string(); };
  const std::array keys{tag.key(kGuardKey), tag.key(kSettlingKey), tag.key(kReplicasKey)};
  const core::RecordChange change = record.value_or(core::RecordChange{});
  const std::string expected =
      change.reason == core::RecordChange::Reason::by_operator ? "*" : text(change.expected);
  const std::string next = text(change.next);
  std::vector<std::string_view> command{"EVAL", kOrderScript.for_node(tag).text(), record ? "3" : "2"};
  command.insert(command.end(), keys.begin(), keys.end() - (record ? 0 : 1));
  command.insert(command.end(), arguments);
  if (record) command.insert(command.end(), {expected, next});
  append_command(out, command);
}

}  // namespace

// A slot is also asked about MIGRATE, here and in check_commands().
void append_joined_info(std::string& out, const Tag& tag) {
  tag.empty() ? append_command(out, {"INFO", "replication", "stats"})
              : append_command(out, {"INFO", "replication", "stats", "errorstats"});
}

Sections sections_of(const Value& answer) {
  const bool both = answer.type == Value::Type::bulk && !info_field(answer.text, "role").empty() &&
                    !info_field(answer.text, "evicted_keys").empty();
  return both ? Sections::joined : Sections::apart;
}

std::string check_commands(Sections sections, const Tag& tag, ErrorList list) {
  std::string out;
  append_command(out, {"MGET", tag.key(kGuardKey), tag.key(kSettlingKey), tag.key(kReplicasKey)});
  append_command(out, {"TIME"});
  if (sections == Sections::joined) {
    append_joined_info(out, tag);
    return out;
  }
  append_command(out, {"INFO", "replication"});
  std::vector<std::string_view> stats{"INFO", "stats"};
  if (!tag.empty()) stats.emplace_back("commandstats");
  if (!tag.empty() && list == ErrorList::whole) stats.emplace_back("errorstats");
  append_command(out, stats);
  return out;
}

bool has_volatile_policy(std::string_view memory) {
  return info_field(memory, "maxmemory_policy").starts_with("volatile-") &&
         info_field(memory, "maxmemory") != "0";
}

std::string verification_commands(const Tag& tag, ErrorList list, core::Micros receipts_seen_at) {
  std::string out = check_commands(Sections::apart, tag, list);
  append_command(out, {"INFO", "server"});
  append_command(out, {"INFO", "memory"});
  append_command(out, {"GET", tag.key(kVotersKey)});
  if (list == ErrorList::whole) append_command(out, {"INFO", "errorstats"});
  if (list == ErrorList::abridged)
    append_command(out, {"EVAL", kErrorListScript.text(), "0", std::to_string(kShortErrorList),
                         std::to_string(receipts_seen_at.count()), kClockStepMicros});
  if (list == ErrorList::skipped) append_command(out, {"TIME"});  // keeps the other replies in their places
  append_command(out, {"GET", tag.key(kSettlingKey)});
  append_command(out, {"GET", tag.key(kGuardKey)});
  return out;
}

std::optional<core::Micros> read_time(const Value& value) {
  if (value.type != Value::Type::array || value.items.size() != 2) return std::nullopt;
  const auto seconds = parse_number<std::int64_t>(value.items[0].text);
  const auto micros = parse_number<std::int64_t>(value.items[1].text);
  constexpr std::int64_t kMaxSeconds = 1LL << 40U;
  if (!seconds || !micros || *seconds < 0 || *seconds > kMaxSeconds || *micros < 0 || *micros >= 1000000)
    return std::nullopt;
  return core::Micros{*seconds * 1000000 + *micros};
}

// Reads the replies to a check. If the node is settling, the key `redlock:settling` contains the time at
// which that ends, in ms on the node's clock.
std::optional<core::Reading> read_check(const Value* values, Sections sections, CheckMemory& memory) {
  std::optional<core::Reading> found(std::in_place);  // it is large, so every path returns it without a copy
  core::Reading& reading = *found;
  const int replies = check_replies(sections);
  for (int i = 0; i < replies && reading.failed == Cause::none; ++i)
    if (is_error(values[i])) reading.failed = cause_of_error(values[i].text);
  const auto& keys = values[0];
  const auto& time = values[1];
  const auto& info = values[2];
  const auto& stats = values[replies - 1];
  const auto fits = [](const Value& value, bool as_asked) { return as_asked || is_error(value); };
  const bool all_fit = fits(keys, keys.type == Value::Type::array && keys.items.size() == memory.keys &&
                                      std::ranges::all_of(keys.items, text_or_nil)) &&
                       fits(time, time.type == Value::Type::array && time.items.size() == 2) &&
                       fits(info, info.type == Value::Type::bulk) &&
                       fits(stats, stats.type == Value::Type::bulk);
  const auto node_time = read_time(time);
  if (!all_fit || (reading.failed == Cause::none && !node_time)) found.reset();
  if (!found || !node_time || reading.failed != Cause::none) return found;
  reading.node_time = *node_time;
  read_mark(keys.items[0], memory, reading);
  reading.settling = keys.items[1].type == Value::Type::bulk;
  if (reading.settling) {
    const auto end = core::Millis{parse_number<std::int64_t>(keys.items[1].text).value_or(0)};
    reading.settles_at = end;
    const auto now = std::chrono::floor<core::Millis>(reading.node_time);
    reading.settling_left = end > now ? std::min(end - now, kMaxDuration) : core::Millis{0};
  }
  if (memory.keys > 2 && keys.items[2].type == Value::Type::bulk) {
    reading.replication.record = memory.record.of(keys.items[2].text, parse_record);
    reading.replication.is_record_corrupt = !reading.replication.record;
  }
  read_facts(info.text, stats.text, memory, reading);
  return found;
}

std::optional<core::Reading> read_check(const Value* values, Sections sections) {
  CheckMemory none;
  return read_check(values, sections, none);
}

std::vector<std::uint32_t> receipted_spaces(std::string_view errors) {
  std::vector<std::uint32_t> spaces;
  for (auto at = errors.find(kReceipt); at != std::string_view::npos; at = errors.find(kReceipt)) {
    errors.remove_prefix(at + kReceipt.size());
    if (const auto space = parse_number<std::uint32_t>(errors.substr(0, errors.find(':'))))
      spaces.push_back(*space);
  }
  return spaces;
}

namespace {

std::optional<core::Verification> read_served(const Value* values) {
  const auto reading = read_check(values, Sections::apart);
  if (!reading) return std::nullopt;
  core::Verification found;
  found.reading = *reading;
  const Value* const end = values + kCheckReplies + 2;  // the commands from here on may fail
  for (const Value* value = values + kCheckReplies; value != end; ++value)
    if (!is_error(*value) && value->type != Value::Type::bulk) return std::nullopt;
  found.voters = read_voters(*end);
  // A client that cannot read the list would count the votes of any node (S11). A slot has no list, and may
  // answer with a redirection.
  const Value* const needed = is_error(*end) && lacks_command(end->text) ? end + 1 : end;
  if (const Value* const refusal = std::find_if(values, needed, is_error); refusal != needed) {
    found.reading.failed = cause_of_error(refusal->text);
    return found;
  }
  found.server = parse_server_id(info_field(values[kCheckReplies].text, "run_id"));
  if (reading->settling && reading->replicas == 1) {
    for (std::string& address : replica_addresses(values[2].text)) found.only_replica = std::move(address);
    found.promoted_from = parse_server_id(info_field(values[2].text, "master_replid2"));
  }
  const std::string_view memory = values[kCheckReplies + 1].text;
  const auto policy = info_field(memory, "maxmemory_policy");
  const auto bound = parse_number<std::uint64_t>(info_field(memory, "maxmemory"));
  found.evicts = policy != "noeviction" && bound.value_or(1) != 0;
  const auto evicted = parse_number<std::int64_t>(info_field(values[3].text, "evicted_keys"));
  if (found.evicts && has_volatile_policy(memory) && text_or_nil(end[2])) {
    read_receipts(values[kCheckReplies].text, end[1].text, found);
    found.receipt.evicted = evicted.value_or(0);
    // The receipt may be that of a settling which began after the check.
    if (end[2].type == Value::Type::bulk) found.reading.settling = true;
  }
  const std::array<bool, core::kInfoLines.size()> is_there = {!info_field(values[2].text, "role").empty(),
                                                              reading->history.known(),
                                                              evicted.value_or(-1) >= 0,
                                                              found.server.known(),
                                                              bound.has_value(),
                                                              !policy.empty()};
  for (std::size_t i = 0; i < is_there.size(); ++i)
    if (!is_there[i]) found.missing.add(static_cast<core::InfoLine>(i));
  if (!found.missing.empty()) found.reading.failed = Cause::unverified;
  return found;
}

}  // namespace

// A slot that is migrating redirects MGET, because it lacks one of the keys. But it serves a GET for the mark
// until that has moved.
std::optional<core::Verification> read_verification(const Value* values) {
  auto found = read_served(values);
  if (!found || found->reading.failed != Cause::no_owner) return found;
  std::vector<Value> replies(values, values + kVerificationReplies);
  const Value mark = replies.back().type == Value::Type::bulk ? replies.back() : Value{};
  replies.front() = {Value::Type::array, 0, {}, {mark, Value{}, Value{}}};
  auto facts = read_served(replies.data());
  if (!facts || facts->reading.failed != Cause::none) return found;
  facts->reading.failed = Cause::no_owner;
  return facts;
}

void append_order(std::string& out, const Tag& tag, const core::GuardOrder& order, bool reconfigure) {
  const std::string mark = format_mark(order.mark);
  const std::string nodes = std::to_string(order.mark.settings.nodes);
  const std::string max_ttl = std::to_string(order.mark.settings.max_ttl.count());
  const std::string grace = std::to_string(order.grace.count());
  const std::string expected = order.expected == core::Mark{} ? "" : format_mark(order.expected);
  const std::string_view what = reconfigure                       ? "reconfigure"
                                : !order.settle                   ? "remark"
                                : order.why == core::Why::again   ? "again"
                                : order.why == core::Why::endless ? "endless"
                                : order.why == core::Why::reclaim ? "reclaim"
                                                                  : "settle";
  append_order_script(out, tag,
                      {mark, what, nodes, max_ttl, order.mark.settings.deployment.view(), grace, expected,
                       order.voters, format_receipt(order.receipt)},
                      order.record);
}

void append_voters(std::string& out, const Tag& tag, const core::Voters::Write& write) {
  append_command(out, {"EVAL", kVotersScript.for_node(tag).text(), "1", tag.key(kVotersKey), write.expected,
                       write.text});
}

std::optional<std::string> read_voters(const Value& value) {
  if (!text_or_nil(value)) return std::nullopt;
  return value.text;
}

void append_trim(std::string& out, const Tag& tag, std::string_view key,
                 const core::DeploymentSettings& ours) {
  append_command(out, {"EVAL", kTrimScript.for_node(tag).text(), "1", tag.key(key),
                       std::to_string(core::max_key_lifetime(ours.max_ttl).count()), format_settings(ours)});
}

void append_init(std::string& out, const Tag& tag, const core::Mark& mark, std::string_view instead_of,
                 const std::optional<core::Receipt>& receipt,
                 const std::optional<core::RecordChange>& record) {
  append_order_script(
      out, tag, {format_mark(mark), "init", "", "", "", "", instead_of, "", format_receipt(receipt)}, record);
}

std::optional<core::OrderResult> read_order_result(const Value& value) {
  if (is_error(value))
    return value.text.starts_with(kReceipt) ? core::OrderResult::done : core::OrderResult::failed;
  if (value.type != Value::Type::integer) return std::nullopt;
  switch (value.integer) {
    case 1:
      return core::OrderResult::done;
    case 0:
      return core::OrderResult::unneeded;
    case -1:
      return core::OrderResult::mismatched;
    default:
      return std::nullopt;
  }
}

}  // namespace redlock::redis
