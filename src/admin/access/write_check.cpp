// Redis decides whether to accept a write command before it looks at the key. So a conditional write to a key that
// does not exist meets the same obstacles as a lock: the ACL, MISCONF, NOREPLICAS, OOM and CLIENT PAUSE.
#include "admin/access/write_check.h"

#include <utility>

#include "admin/access/ask.h"
#include "admin/access/database_checks.h"
#include "admin/access/key_probe.h"
#include "lock/redis/info.h"
#include "lock/redis/scripts.h"

namespace redlock::admin {
namespace {

bool is_denied(const redis::Value& reply) {
  return reply.type == redis::Value::Type::error && redis::cause_of_error(reply.text) == Cause::permission;
}

// Positions in lock_commands().
constexpr std::size_t kSetReply = 0;
constexpr std::size_t kGetReply = 1;

bool denies(const net::RawAnswer& answer, std::size_t command) {
  return answer.cause == Cause::none && is_denied(answer.values[command]);
}

Question writes_to(std::string_view key) {
  Question writes;
  for (const auto& command : lock_commands(key)) writes.add(command);
  return writes;
}

WriteError first_write_error(const net::RawAnswer& answer) {
  if (answer.cause == Cause::timed_out)
    return {answer.cause,
            "the node is not responding to writes; it may be paused (CLIENT PAUSE) or overloaded"};
  if (answer.cause != Cause::none) return {answer.cause, redis::clean_text(answer.text)};
  for (const redis::Value& reply : answer.values)
    if (reply.type == redis::Value::Type::error && !reply.text.starts_with("NOSCRIPT"))
      return {redis::cause_of_error(reply.text), redis::clean_text(reply.text)};
  return {};
}

// What a user can ask who may write neither of the unused keys. Only the last command is a write: it tells such a user from
// one who merely lacks SET.
Question read_only_check(const std::string& unused_name) {
  return Question()
      .add({"INFO", "persistence"})
      .add({"INFO", "replication"})
      .add({"INFO", "clients"})
      .add({"CONFIG", "GET", "save"})
      .add({"CONFIG", "GET", "stop-writes-on-bgsave-error"})
      .add({"CONFIG", "GET", "min-replicas-to-write"})
      .add({"DEL", unused_name});
}

// Applies the server's own rules to the replies to read_only_check().
WriteError infer_write_error(const std::vector<redis::Value>& replies) {
  const std::string info = replies[0].text + '\n' + replies[1].text + '\n' + replies[2].text;
  const auto field = [&](std::string_view name) { return redis::info_field(info, name); };
  const auto setting = [&](std::size_t i) {
    return replies[i].items.size() == 2 ? replies[i].items[1].text : std::string();
  };
  if (field("aof_enabled") == "1" && field("aof_last_write_status") == "err")
    return {Cause::misconfigured,
            "the node refuses writes because it cannot write its append-only file (MISCONF)"};
  if (field("rdb_last_bgsave_status") == "err" && !setting(3).empty() && setting(4) == "yes")
    return {Cause::misconfigured, "the node refuses writes because it cannot save its snapshot (MISCONF)"};
  // This field exists only while the server requires replicas.
  const auto replicas = redis::parse_number<int>(field("min_slaves_good_slaves"));
  if (replicas && *replicas < redis::parse_number<int>(setting(5)).value_or(1))
    return {Cause::misconfigured, "the node refuses writes because it has too few replicas (NOREPLICAS)"};
  if (field("paused_actions") == "write")  // Valkey 8.1 and later
    return {Cause::timed_out, "writes are paused (CLIENT PAUSE)"};
  return {};
}

bool will_vote(GuardState state) {
  return state == GuardState::ready || state == GuardState::off || state == GuardState::settling ||
         state == GuardState::unmarked || state == GuardState::changed;
}

}  // namespace

std::vector<std::vector<std::string_view>> lock_commands(std::string_view key) {
  const redis::Script& extend = redis::kExtendScript;  // the same in a slot of a cluster
  return {{"SET", key, "", "XX", "PX", "1"},
          {"GET", key},
          {"PTTL", key},
          {"PEXPIRE", key, "1"},
          {"DEL", key},
          {"EVAL", extend.text(), "1", key, "", "1", "0", "0"},
          {"EVALSHA", extend.sha1(), "1", key, "", "1", "0", "0"}};
}

void check_writes(net::UvHost& host, core::Node node, const ClientOptions& options, CheckAs user,
                  std::function<void(WriteError)> done) {
  if (auto* database = dynamic_cast<sql::DatabaseNode*>(&host.link(node)))
    return check_table_writes(*database, std::move(done));
  // Random, so that no lock has this name. Constant, so that error messages that quote it do not change.
  static const std::string name = "redlock:line:check:" + host.random().token.to_string();
  const auto send = [&host, node, timeout = options.connect_timeout](const Question& question, auto then) {
    send_question(host, node, question, timeout, std::move(then));
  };
  // A user may be limited to some of the lock names, which it cannot look up. So try a key of redlock's own first.
  send(writes_to(name),
       [send, user, key = options.prefix + name, done = std::move(done)](const net::RawAnswer& own) {
         if (!denies(own, kSetReply)) return done(first_write_error(own));
         const bool hides_own_key = denies(own, kGetReply);
         send(writes_to(key), [=](const net::RawAnswer& answer) {
           const WriteError error = first_write_error(answer);
           const bool hides_both_keys = hides_own_key && denies(answer, kGetReply);
           if (!denies(answer, kSetReply) || (user == CheckAs::lock_client && !hides_both_keys))
             return done(error);
           send(read_only_check(name), [error, done](const net::RawAnswer& facts) {
             if (facts.cause != Cause::none) return done(first_write_error(facts));
             const bool can_infer = !is_denied(facts.values.front()) && is_denied(facts.values.back());
             done(can_infer ? infer_write_error(facts.values) : error);
           });
         });
       });
}

void check_privileges(net::UvHost& host, core::Node node, CheckAs user,
                      std::function<void(WriteError)> done) {
  auto* database = dynamic_cast<sql::DatabaseNode*>(&host.link(node));
  if (database == nullptr) return done({});
  check_table_privileges(*database, user, std::move(done));
}

void check_writes(OneShot& shot, const ClientOptions& options, core::NodeSet nodes,
                  std::vector<NodeProbe>& probes) {
  auto errors = shot.ask_all<WriteError>([&](std::size_t i, auto done) {
    const core::Node node = core::node_at(static_cast<int>(i));
    if (!nodes.has(node) || !will_vote(probes[i].state)) return done({});
    // The probe of a database has already checked for blocked writes.
    if (probes[i].database)
      return check_privileges(shot.engine().host(), node, CheckAs::operator_user, std::move(done));
    check_writes(shot.engine().host(), node, options, CheckAs::operator_user, std::move(done));
  });
  for (std::size_t i = 0; i < probes.size(); ++i) {
    WriteError& error = errors[i];
    if (error.cause == Cause::none) continue;
    if (error.cause != Cause::timed_out && state_without_answer(error.cause) == KeyState::unreachable) {
      probes[i].fail(error.cause, std::move(error.text));
    } else {
      probes[i].state = GuardState::refused;
      probes[i].write_error = std::move(error);
    }
  }
}

}  // namespace redlock::admin
