// Infers whether a Redis server would store a lock, for `status` and `doctor`, which change no data.
//
// Redis decides whether to accept a write command before it looks at the key. So a conditional write to a key
// that does not exist meets the same obstacles as a lock: the ACL, MISCONF, NOREPLICAS, OOM and CLIENT PAUSE.
#include <string>
#include <utility>

#include "admin/access/ask.h"
#include "admin/access/redis_admin.h"
#include "lock/client/interface/trial_vote.h"
#include "lock/redis/info.h"
#include "lock/redis/scripts.h"

namespace redlock::admin {
namespace {

bool is_denied(const redis::Value& reply) {
  return reply.type == redis::Value::Type::error && redis::cause_of_error(reply.text) == Cause::permission;
}

// SET is the first of lock_commands().
bool denies_set(const net::RawAnswer& answer) {
  return answer.cause == Cause::none && is_denied(answer.values.front());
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

// What a user can ask who may write neither of the unused keys. Only the last command is a write: it tells
// such a user from one who merely lacks SET.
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

// Each step passes a copy of this object on to the next.
struct WriteCheck {
  net::UvHost& host;
  core::Node node;
  core::Millis timeout;
  std::string own_key;
  std::string lock_key;
  NodeAdmin::Done<WriteError> done;
  WriteError denial{};

  void send(const Question& question, void (WriteCheck::*next)(const net::RawAnswer&)) {
    send_question(host, node, question, timeout,
                  [self = *this, next](const net::RawAnswer& answer) mutable { (self.*next)(answer); });
  }

  void on_own_key(const net::RawAnswer& answer) {
    if (!denies_set(answer)) return done(first_write_error(answer));
    send(writes_to(lock_key), &WriteCheck::on_lock_key);
  }

  void on_lock_key(const net::RawAnswer& answer) {
    denial = first_write_error(answer);
    if (!denies_set(answer)) return done(denial);
    send(read_only_check(own_key), &WriteCheck::on_facts);
  }

  void on_facts(const net::RawAnswer& answer) {
    if (answer.cause != Cause::none) return done(first_write_error(answer));
    const bool can_infer = !is_denied(answer.values.front()) && is_denied(answer.values.back());
    done(can_infer ? infer_write_error(answer.values) : denial);
  }
};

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

void check_redis_writes(net::UvHost& host, core::Node node, const std::string& prefix, core::Millis timeout,
                        NodeAdmin::Done<WriteError> done) {
  // Random, so that no lock has this name. Constant, so that error messages that quote it do not change.
  static const std::string name = std::string(client::kTrialKeys) + host.random().token.to_string();
  // A user may be limited to some of the lock names, which it cannot look up. So try a key of redlock's own
  // first.
  WriteCheck{host, node, timeout, name, prefix + name, std::move(done)}.send(writes_to(name),
                                                                             &WriteCheck::on_own_key);
}

}  // namespace redlock::admin
