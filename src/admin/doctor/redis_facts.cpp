// Reads the facts that only Redis servers have: settings, permissions, and the TTLs of keys.
//
// Reading the facts takes a few round trips, each to all nodes at once. If a node refuses a command, the
// refusal is recorded as a fact. It is no error, since a Redis user that only needs locks may lack the
// permission.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "admin/access/ask.h"
#include "admin/access/redis_admin.h"
#include "admin/access/replica_view.h"
#include "admin/doctor/acl_rules.h"
#include "admin/doctor/doctor_facts.h"
#include "lock/config/redis_parameters.h"
#include "lock/core/messages/holder_note.h"
#include "lock/redis/codec.h"
#include "lock/redis/holder_note.h"
#include "lock/redis/info.h"
#include "lock/redis/replication/replica_wire.h"
#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock::admin {
namespace {

using Type = redis::Value::Type;

constexpr std::array<std::string_view, 7> kConfig = {"appendonly",
                                                     "appendfsync",
                                                     "repl-backlog-ttl",
                                                     "io-threads",
                                                     "maxclients",
                                                     "min-replicas-to-write",
                                                     "cluster-require-full-coverage"};
// `redlock doctor` reads the remaining TTL of at most this many keys per node. A problem usually affects many
// keys, so a sample finds it.
constexpr std::size_t kMaxKeys = 2000;

// A command that locks do not need. A client that may run it could harm the locks of others, or block the
// server.
struct Dangerous {
  std::vector<std::string_view> arguments;  // the command, with arguments that ACL DRYRUN accepts
  std::vector<std::string_view> categories;
};
const std::array<Dangerous, 3>& dangerous_commands() {
  static const auto& commands = *new std::array<Dangerous, 3>{{
      {{"flushall"}, {"keyspace", "write", "slow", "dangerous"}},
      {{"keys", "*"}, {"keyspace", "read", "slow", "dangerous"}},
      {{"debug", "sleep", "0"}, {"admin", "slow", "dangerous"}},
  }};
  return commands;
}

std::string refusal(const net::RawAnswer& answer, std::size_t at) {
  if (answer.cause != Cause::none) return message_of(answer.cause, redis::clean_text(answer.text));
  return redis::clean_text(answer.values[at].text);
}

void read_config(const net::RawAnswer& answer, NodeFacts& node) {
  for (std::size_t i = 0; i < kConfig.size(); ++i) {
    if (!has_reply(answer, Type::array, i)) {
      node.config_refusal = refusal(answer, i);
      return;
    }
    const auto& items = answer.values[i].items;  // empty if the server does not have this setting
    if (items.size() == 2) node.config[std::string(kConfig[i])] = items[1].text;
  }
}

void read_dry_runs(const net::RawAnswer& answer, NodeFacts& node) {
  std::vector<std::string> found;
  for (std::size_t i = 0; i < dangerous_commands().size(); ++i) {
    if (answer.cause != Cause::none || has_reply(answer, Type::error, i)) {
      node.acl_refusal = refusal(answer, i);
      return;
    }
    if (has_reply(answer, Type::status, i)) found.emplace_back(dangerous_commands()[i].arguments.front());
  }
  node.dangerous = std::move(found);
}

// Returns the rules for commands in a reply to ACL GETUSER. Servers before 7.0 need this, since they have no
// ACL DRYRUN.
std::optional<std::string_view> command_rules(const net::RawAnswer& answer, std::size_t at) {
  if (!has_reply(answer, Type::array, at)) return std::nullopt;
  const auto& items = answer.values[at].items;
  const auto name = std::ranges::find(items, "commands", &redis::Value::text);
  if (name == items.end() || name + 1 == items.end()) return std::nullopt;
  return (name + 1)->text;
}

void read_user(const net::RawAnswer& answer, NodeFacts& node) {
  const auto rules = command_rules(answer, 0);
  if (!rules) return;
  node.dangerous.emplace();
  for (const Dangerous& each : dangerous_commands())
    if (allowed_by_rules(*rules, each.arguments.front(), each.categories))
      node.dangerous->emplace_back(each.arguments.front());
}

// `command` is WAIT, or CLIENT for its subcommand LIST.
bool allows_proof_command(std::string_view rules, std::string_view command, const Product& product) {
  const bool is_before_7 = read_version(product.version) < Version{{7, 0, 0}};
  if (command == "WAIT")
    return allowed_by_rules(rules, "wait", {"slow", is_before_7 ? "keyspace" : "connection"});
  return allowed_by_rules(rules, "client|list", {}) ||
         allowed_by_rules(rules, "client", {"admin", "slow", "dangerous", "connection"});
}

bool is_refused_by_acl(const net::RawAnswer& answer, std::size_t at) {
  return has_reply(answer, Type::error, at) &&
         redis::cause_of_error(answer.values[at].text) == Cause::permission;
}

// A server reports an unknown command before it checks the user's permissions.
bool is_unknown_command(const net::RawAnswer& answer) {
  return has_reply(answer, Type::error) && redis::is_unknown_command(answer.values.front().text);
}

void add_dry_run(Question& question, std::string_view user, std::vector<std::string_view> command) {
  command.insert(command.begin(), {"ACL", "DRYRUN", user});
  question.add(command);
}

class Gathering {
 public:
  Gathering(const ClientOptions& options, OneShot& shot, std::vector<NodeFacts>& nodes)
      : options_(options), shot_(shot), nodes_(nodes) {
    for (const NodeFacts& node : nodes) asked_.push_back(node.probe.known() && !node.probe.database);
  }

  void run(const std::string& lock_user) {
    ask_ttls();
    ask_holders();
    ask_fencing_ceiling();
    ask_config();
    ask_default_user();
    ask_connections();
    ask_permissions(lock_user);
    lock_user.empty() ? ask_own_prefix_access() : ask_lock_permissions();
    // This WAIT returns at once.
    ask_proof_command({"WAIT", "0", "1"}, lock_user, &NodeFacts::wait_access);
    ask_proof_command({"CLIENT", "LIST", "TYPE", "replica"}, lock_user, &NodeFacts::client_list_access);
    check_open();
  }

 private:
  // Sends commands to each Redis server that answered probe_nodes(). For each node, `make` adds the commands
  // to a Question. Returns the nodes for which it added any, with their answers.
  template <class Make>
  std::vector<std::pair<NodeFacts&, net::RawAnswer>> ask_each(Make make) {
    std::vector<Question> questions(nodes_.size());
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      if (asked_[i]) make(nodes_[i], questions[i]);
    auto answers = ask(shot_, questions, options_.connect_timeout);
    std::vector<std::pair<NodeFacts&, net::RawAnswer>> asked;
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      if (!questions[i].commands.empty()) asked.emplace_back(nodes_[i], std::move(answers[i]));
    return asked;
  }
  auto ask_command(const std::vector<std::string_view>& command) {
    return ask_each([&](const NodeFacts&, Question& question) { question.add(command); });
  }

  void ask_ttls() {
    const auto ttls = [](NodeFacts& node, Question& question) {
      node.scan.cut = node.scan.cut || node.scan.keys.size() > kMaxKeys;
      node.scan.keys.resize(std::min(node.scan.keys.size(), kMaxKeys));
      for (const auto& key : node.scan.keys) question.add({"PTTL", key});
    };
    for (const auto& [node, answer] : ask_each(ttls))
      for (std::size_t k = 0; k < node.scan.keys.size(); ++k) {
        if (!has_reply(answer, Type::integer, k)) continue;
        const core::Millis ttl{answer.values[k].integer};
        if (ttl.count() == -2) continue;  // the key has expired since SCAN
        node.keys.push_back({node.scan.keys[k], ttl.count() < 0 ? std::nullopt : std::optional(ttl)});
      }
  }

  void ask_holders() {
    const auto owners = [](const NodeFacts& node, Question& question) {
      for (const KeyTtl& ttl : node.keys) question.add({"GET", ttl.key});
    };
    for (const auto& [node, answer] : ask_each(owners))
      for (std::size_t k = 0; answer.cause == Cause::none && k < node.keys.size(); ++k)
        node.keys[k].owner = Token::parse(answer.values[k].text).value_or(Token{});
    const auto notes = [](const NodeFacts& node, Question& question) {
      for (const KeyTtl& ttl : node.keys)
        question.add({"GET", redis::holder_note_key(ttl.owner.to_string())});
    };
    for (const auto& [node, answer] : ask_each(notes))
      for (std::size_t k = 0; answer.cause == Cause::none && k < node.keys.size(); ++k) {
        const auto holder = core::read_holder_text(answer.values[k].text);
        node.keys[k].of_agent = holder && holder->value;
        if (holder && holder->note == core::kWithoutEnd)
          node.keys[k].refreshed_for =
              std::chrono::floor<core::Millis>(std::chrono::system_clock::now() - holder->since);
      }
  }

  void ask_fencing_ceiling() {
    for (const auto& [node, answer] : ask_command({"GET", "redlock:fence:redlock:floor"})) {
      if (!has_reply(answer, Type::bulk)) continue;
      const std::string_view floor_and_ceiling = answer.values.front().text;
      node.fencing_ceiling =
          redis::parse_number<core::Fencing>(floor_and_ceiling.substr(floor_and_ceiling.find(' ') + 1))
              .value_or(core::kNoFencing);
    }
  }

  void ask_config() {
    const auto settings = [](const NodeFacts&, Question& question) {
      for (const auto name : kConfig) question.add({"CONFIG", "GET", name});
    };
    for (const auto& [node, answer] : ask_each(settings)) read_config(answer, node);
  }

  // The server replays transactions with the permissions of the default user, even if that user is disabled.
  void ask_default_user() {
    const auto write = [this](const NodeFacts& node, Question& question) {
      if (node.setting("appendonly") == "yes")
        add_dry_run(question, "default", {"SET", options_.prefix + "name", "value"});
    };
    // A bulk string is the reason for a denial.
    for (const auto& [node, answer] : ask_each(write))
      node.skips_transactions = has_reply(answer, Type::bulk);
  }

  void ask_connections() {
    for (const auto& [node, answer] : ask_command({"INFO", "clients"})) {
      if (!has_reply(answer, Type::bulk)) continue;
      const std::string_view info = answer.values.front().text;
      const auto number = [](std::string_view text) { return redis::parse_number<int>(text).value_or(0); };
      node.connections = number(redis::info_field(info, "connected_clients"));
      node.max_connections = number(redis::info_field(info, "maxclients"));
      if (node.max_connections == 0) node.max_connections = number(node.setting("maxclients"));  // before 6.2
    }
  }

  void ask_permissions(const std::string& lock_user) {
    for (const auto& [node, answer] : ask_command({"ACL", "WHOAMI"})) {
      node.user = lock_user.empty() && has_reply(answer, Type::bulk) ? answer.values.front().text : lock_user;
      if (node.user.empty()) node.acl_refusal = refusal(answer, 0);
    }
    const auto dry_runs = [](const NodeFacts& node, Question& question) {
      if (node.user.empty()) return;
      for (const Dangerous& command : dangerous_commands())
        add_dry_run(question, node.user, command.arguments);
    };
    for (const auto& [node, answer] : ask_each(dry_runs)) read_dry_runs(answer, node);
    const auto rules = [](const NodeFacts& node, Question& question) {
      if (!node.user.empty() && !node.dangerous) question.add({"ACL", "GETUSER", node.user});
    };
    for (const auto& [node, answer] : ask_each(rules)) read_user(answer, node);
    // The ACL still permits a command that rename-command has removed.
    const auto descriptions = [](const NodeFacts& node, Question& question) {
      if (!node.dangerous) return;
      for (const std::string& command : *node.dangerous) question.add({"COMMAND", "INFO", command});
    };
    for (const auto& [node, answer] : ask_each(descriptions))
      for (std::size_t i = node.dangerous->size(); i-- > 0;)
        if (has_reply(answer, Type::array, i) &&
            std::ranges::count(answer.values[i].items, Type::nil, &redis::Value::type) > 0)
          node.dangerous->erase(node.dangerous->begin() + static_cast<std::ptrdiff_t>(i));
  }

  [[nodiscard]] const NodeUrl& url_of(const NodeFacts& node) const {
    return shot_.engine().urls()[static_cast<std::size_t>(&node - nodes_.data())];
  }

  // Returns the key as a cluster slot stores it. The arguments of ACL DRYRUN get no hash tag by themselves.
  [[nodiscard]] std::string tagged(const NodeFacts& node, std::string_view key) const {
    const std::string& tag = url_of(node).tag;
    return (tag.empty() ? "" : '{' + tag + '}').append(key);
  }

  // check_writes() accepts a user who is limited to some lock names, or to none.
  void ask_own_prefix_access() {
    for (const auto& [node, answer] : ask_command({"PTTL", options_.prefix + "name"}))
      if (is_refused_by_acl(answer, 0)) node.limited_keys = tagged(node, options_.prefix) + "*";
    for (const auto& [node, answer] : ask_command({"PTTL", "redlock:adoption:0"}))
      node.lacks_adoption_keys = is_refused_by_acl(answer, 0);
  }

  // check_writes() only covers the user that doctor connects as. A command that is denied only for the lock's
  // key shows a user who is limited to other names.
  void ask_lock_permissions() {
    const auto dry_runs = [this](const NodeFacts& node, Question& question) {
      for (const std::string& key : {tagged(node, options_.prefix + "name"), tagged(node, "redlock:guard")})
        for (const auto& command : lock_commands(key)) add_dry_run(question, node.user, command);
      add_dry_run(question, node.user, {"PTTL", tagged(node, "redlock:adoption:0")});
      add_dry_run(question, node.user, {"SET", tagged(node, redis::kReplicasKey), ""});
    };
    const auto commands = lock_commands({});
    for (const auto& [node, answer] : ask_each(dry_runs)) {
      const std::string keys = tagged(node, options_.prefix) + "*";
      std::string denied;
      for (std::size_t i = 0; i < commands.size(); ++i) {
        if (!has_reply(answer, Type::bulk, i)) continue;  // a bulk string is the reason for a denial
        if (has_reply(answer, Type::bulk, commands.size() + i))
          denied.append(denied.empty() ? "" : ", ").append(commands[i].front());
        else
          node.limited_keys = keys;
      }
      node.lacks_adoption_keys = denied.empty() && has_reply(answer, Type::bulk, 2 * commands.size());
      if (!denied.empty())
        node.missing_grants =
            printable("allow the user " + node.user + " to run " + denied + " on the keys " + keys);
      else if (options_.guard.enabled && has_reply(answer, Type::bulk, 2 * commands.size() + 1))
        node.missing_grants = printable("add ~" + tagged(node, redis::kReplicasKey) +
                                        " to the permissions (ACL) of the user " + node.user);
    }
  }

  // Sends the command only where clients send it too, since a proxy may disconnect on it. Without
  // `lock_user`, a user who may not run scripts takes no locks, and so does not need the command.
  void ask_proof_command(const std::vector<std::string_view>& command, const std::string& lock_user,
                         CommandAccess NodeFacts::*access) {
    const auto make = [&](const NodeFacts& node, Question& question) {
      if (replica_proof_of(node.probe, options_).group().needed() == 0) return;
      question.add(command);
      if (lock_user.empty())
        question.add({"EVAL", "return 0", "0"});
      else if (node.acl_refusal.empty())  // ACL DRYRUN has worked
        add_dry_run(question, node.user, command);
      else
        question.add({"ACL", "GETUSER", node.user});
    };
    for (const auto& [node, answer] : ask_each(make)) {
      const auto rules = command_rules(answer, 1);
      const bool is_denied = lock_user.empty() ? is_refused_by_acl(answer, 0) && !is_refused_by_acl(answer, 1)
                             : rules ? !allows_proof_command(*rules, command.front(), node.probe.product)
                                     : has_reply(answer, Type::bulk, 1);
      if (is_denied) node.*access = CommandAccess::denied;
      if (is_unknown_command(answer)) node.*access = CommandAccess::missing;
    }
  }

  // Checks which nodes serve a client that has neither a password nor a TLS certificate. Unix sockets are not
  // checked, since file permissions protect them.
  void check_open() {
    ClientOptions anonymous = without_guard(options_);
    anonymous.nodes.clear();
    anonymous.user.reset();
    anonymous.password.reset();
    anonymous.password_file.reset();
    anonymous.credentials = {};
    anonymous.tls.certificate_file.clear();
    anonymous.tls.key_file.clear();
    anonymous.log = nullptr;
    std::vector<std::size_t> places;
    bool with_tls = false;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      const NodeUrl& url = shot_.engine().urls()[i];
      if (!asked_[i] || url.transport == NodeUrl::Transport::unix_socket) continue;
      with_tls = with_tls || url.tls;
      anonymous.nodes.push_back(options::without_login(options_.nodes[i]));
      places.push_back(i);
    }
    if (!with_tls) anonymous.tls = {};
    if (places.empty()) return;
    auto shot = OneShot::open(anonymous);
    if (!shot) return;
    const auto answers = ask_all(*shot, Question().add({"PING"}), options_.connect_timeout);
    for (std::size_t k = 0; k < places.size(); ++k)
      nodes_[places[k]].open = has_reply(answers[k], Type::status);
  }

  const ClientOptions& options_;
  OneShot& shot_;
  std::vector<NodeFacts>& nodes_;
  std::vector<bool> asked_;
};

}  // namespace

void add_redis_facts(const ClientOptions& options, OneShot& shot, const DoctorOptions& call,
                     std::vector<NodeFacts>& nodes) {
  Gathering(options, shot, nodes).run(call.lock_user);
}

}  // namespace redlock::admin
