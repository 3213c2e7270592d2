// Reading the facts takes a few round trips, each to all nodes at once. If a node refuses a command, the refusal is
// recorded as a fact. It is no error, since a Redis user that only needs locks may lack the permission.
#include "admin/doctor/redis_facts.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "admin/access/ask.h"
#include "admin/access/write_check.h"
#include "admin/doctor/acl_rules.h"
#include "admin/doctor/lock_space.h"
#include "lock/config/redis_parameters.h"
#include "lock/core/messages/holder_note.h"
#include "lock/redis/codec.h"
#include "lock/redis/holder_note.h"
#include "lock/redis/info.h"
#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock::admin {
namespace {

using Type = redis::Value::Type;

constexpr std::array<std::string_view, 8> kConfig = {
    "min-replicas-to-write", "min-replicas-max-lag", "appendonly", "appendfsync",
    "repl-backlog-ttl",      "io-threads",           "maxclients", "cluster-require-full-coverage"};
// `redlock doctor` reads the remaining TTL of at most this many keys per node. A fault usually affects many
// keys, so a sample finds it.
constexpr std::size_t kMaxKeys = 2000;

// A command that locks do not need. A client that may run it could harm the locks of others, or block the
// server.
struct Dangerous {
  std::vector<std::string_view> words;  // the command, with arguments that ACL DRYRUN accepts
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

std::string refusal(const Answer& answer, std::size_t at) {
  if (!answer.whole()) return message_of(answer.raw.cause, redis::clean_text(answer.raw.text));
  return redis::clean_text(answer.raw.values[at].text);
}

void read_config(const Answer& answer, NodeFacts& node) {
  for (std::size_t i = 0; i < kConfig.size(); ++i) {
    if (!answer.whole() || answer.raw.values[i].type != Type::array) {
      node.config_refusal = refusal(answer, i);
      return;
    }
    const auto& items = answer.raw.values[i].items;  // empty if the server does not have this setting
    if (items.size() == 2) node.config[std::string(kConfig[i])] = items[1].text;
  }
}

void read_dry_runs(const Answer& answer, NodeFacts& node) {
  std::vector<std::string> found;
  for (std::size_t i = 0; i < dangerous_commands().size(); ++i) {
    if (!answer.whole() || answer.raw.values[i].type == Type::error) {
      node.rights_refusal = refusal(answer, i);
      return;
    }
    if (answer.raw.values[i].type == Type::status) found.emplace_back(dangerous_commands()[i].words.front());
  }
  node.dangerous = std::move(found);
}

// Reads the reply to ACL GETUSER, and finds the dangerous commands that the user may run. Servers before 7.0
// need this, since they have no ACL DRYRUN.
void read_user(const Answer& answer, NodeFacts& node) {
  if (!answer.whole() || answer.raw.values.front().type != Type::array) return;
  const auto& items = answer.raw.values.front().items;
  const auto name = std::find_if(items.begin(), items.end(),
                                 [](const redis::Value& value) { return value.text == "commands"; });
  if (name == items.end() || name + 1 == items.end()) return;
  node.dangerous.emplace();
  for (const Dangerous& each : dangerous_commands())
    if (allowed_by_rules((name + 1)->text, each.words.front(), each.categories))
      node.dangerous->emplace_back(each.words.front());
}

class Gathering {
 public:
  Gathering(const ClientOptions& options, OneShot& shot, std::vector<NodeFacts>& nodes)
      : options_(options), shot_(shot), nodes_(nodes) {
    for (const NodeFacts& node : nodes) asked_.push_back(node.probe.known() && !node.probe.database);
  }

  void run(const std::string& lock_user) {
    ask_lives();
    ask_owners();
    ask_notes();
    ask_config();
    ask_default_user();
    ask_connections();
    ask_rights(lock_user);
    lock_user.empty() ? ask_own_prefix_access() : ask_lock_permissions();
    check_open();
  }

 private:
  // Sends commands to each Redis server that answered probe_nodes(), and reads the replies. For each node, `make`
  // adds the commands to a Question, and `read` gets the Answer. If `make` adds no command, the node is
  // skipped.
  template <class Make, class Read>
  void each(Make&& make, Read&& read) {
    std::vector<Question> questions(nodes_.size());
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      if (asked_[i]) make(nodes_[i], questions[i]);
    const auto answers = ask(shot_, questions, options_.connect_timeout);
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      if (!questions[i].commands.empty()) read(nodes_[i], answers[i]);
  }

  void ask_lives() {
    each(
        [](NodeFacts& node, Question& question) {
          node.scan.cut = node.scan.cut || node.scan.keys.size() > kMaxKeys;
          node.scan.keys.resize(std::min(node.scan.keys.size(), kMaxKeys));
          for (const auto& key : node.scan.keys) question.add({"PTTL", key});
        },
        [](NodeFacts& node, const Answer& answer) {
          if (!answer.whole()) return;
          for (std::size_t k = 0; k < node.scan.keys.size(); ++k) {
            const redis::Value& ttl = answer.raw.values[k];
            if (ttl.type != Type::integer || ttl.integer == -2) continue;  // the key has expired since SCAN
            node.lives.push_back({node.scan.keys[k],
                                  ttl.integer < 0 ? std::nullopt : std::optional(core::Millis{ttl.integer})});
          }
        });
  }

  void ask_owners() {
    each(
        [](NodeFacts& node, Question& question) {
          for (const KeyTtl& ttl : node.lives) question.add({"GET", ttl.key});
        },
        [](NodeFacts& node, const Answer& answer) {
          for (std::size_t k = 0; answer.whole() && k < node.lives.size(); ++k)
            node.lives[k].owner = Token::parse(answer.raw.values[k].text).value_or(Token{});
        });
  }

  void ask_notes() {
    each(
        [](NodeFacts& node, Question& question) {
          for (const KeyTtl& ttl : node.lives)
            question.add({"GET", redis::holder_note_key(ttl.owner.to_string())});
        },
        [](NodeFacts& node, const Answer& answer) {
          for (std::size_t k = 0; answer.whole() && k < node.lives.size(); ++k) {
            const auto holder = core::read_holder_text(answer.raw.values[k].text);
            node.lives[k].of_agent = holder && holder->value;
            if (holder && holder->note == core::kWithoutEnd)
              node.lives[k].renewed_for =
                  std::chrono::floor<core::Millis>(std::chrono::system_clock::now() - holder->since);
          }
        });
  }

  void ask_config() {
    each(
        [](NodeFacts&, Question& question) {
          for (const auto name : kConfig) question.add({"CONFIG", "GET", name});
        },
        [](NodeFacts& node, const Answer& answer) { read_config(answer, node); });
  }

  // The server replays transactions with the permissions of the default user, even if that user is disabled.
  void ask_default_user() {
    each(
        [this](NodeFacts& node, Question& question) {
          if (node.setting("appendonly") == "yes")
            question.add({"ACL", "DRYRUN", "default", "SET", options_.prefix + "name", "value"});
        },
        [](NodeFacts& node, const Answer& answer) {  // a bulk string is the reason for a denial
          node.skips_transactions = answer.whole() && answer.raw.values.front().type == Type::bulk;
        });
  }

  void ask_connections() {
    each(
        [](NodeFacts&, Question& question) {
          question.add({"INFO", "clients"});
        },
        [](NodeFacts& node, const Answer& answer) {
          if (!answer.whole() || answer.raw.values.front().type != Type::bulk) return;
          const std::string_view info = answer.raw.values.front().text;
          const auto read = [&](std::string_view name) {
            return redis::parse_number<int>(redis::info_field(info, name)).value_or(0);
          };
          node.connections = read("connected_clients");
          node.most_connections = read("maxclients");
          if (node.most_connections == 0)  // before Redis 6.2
            node.most_connections = redis::parse_number<int>(node.config["maxclients"]).value_or(0);
        });
  }

  void ask_rights(const std::string& lock_user) {
    each(
        [](NodeFacts&, Question& question) {
          question.add({"ACL", "WHOAMI"});
        },
        [&](NodeFacts& node, const Answer& answer) {
          node.user = lock_user;
          const bool told = answer.whole() && answer.raw.values.front().type == Type::bulk;
          if (lock_user.empty() && told) node.user = answer.raw.values.front().text;
          if (node.user.empty()) node.rights_refusal = refusal(answer, 0);
        });
    each(
        [](NodeFacts& node, Question& question) {
          if (node.user.empty()) return;
          for (const Dangerous& command : dangerous_commands()) {
            std::vector<std::string_view> words = {"ACL", "DRYRUN", node.user};
            words.insert(words.end(), command.words.begin(), command.words.end());
            question.add(words);
          }
        },
        [](NodeFacts& node, const Answer& answer) { read_dry_runs(answer, node); });
    each(
        [](NodeFacts& node, Question& question) {
          if (!node.user.empty() && !node.dangerous) question.add({"ACL", "GETUSER", node.user});
        },
        [](NodeFacts& node, const Answer& answer) { read_user(answer, node); });
  }

  // Returns the key as a cluster slot stores it. The arguments of ACL DRYRUN get no hash tag by themselves.
  [[nodiscard]] std::string tagged(const NodeFacts& node, std::string_view key) const {
    const std::string& tag = shot_.engine().urls()[static_cast<std::size_t>(&node - nodes_.data())].tag;
    return (tag.empty() ? "" : '{' + tag + '}').append(key);
  }

  // check_writes() accepts a user who is limited to some lock names, or to none.
  void ask_own_prefix_access() {
    each(
        [this](NodeFacts&, Question& question) {
          question.add({"PTTL", options_.prefix + "name"});
        },
        [this](NodeFacts& node, const Answer& answer) {
          if (answer.whole() && answer.raw.values.front().type == Type::error &&
              redis::cause_of_error(answer.raw.values.front().text) == Cause::permission)
            node.limited_keys = tagged(node, options_.prefix) + "*";
        });
  }

  // check_writes() only covers the user that doctor connects as. A command that is denied only for the lock's key shows a
  // user who is limited to other names.
  void ask_lock_permissions() {
    each(
        [this](NodeFacts& node, Question& question) {
          for (const std::string& key :
               {tagged(node, options_.prefix + "name"), tagged(node, "redlock:guard")})
            for (auto& words : lock_commands(key)) {
              words.insert(words.begin(), {"ACL", "DRYRUN", node.user});
              question.add(words);
            }
        },
        [this](NodeFacts& node, const Answer& answer) {
          const auto commands = lock_commands({});
          const std::string keys = tagged(node, options_.prefix) + "*";
          // A bulk string is the reason for a denial.
          const auto is_denied = [&](std::size_t i) { return answer.raw.values[i].type == Type::bulk; };
          std::string denied;
          for (std::size_t i = 0; answer.whole() && i < commands.size(); ++i) {
            if (is_denied(i) && is_denied(commands.size() + i))
              denied.append(denied.empty() ? "" : ", ").append(commands[i].front());
            if (is_denied(i) && !is_denied(commands.size() + i)) node.limited_keys = keys;
          }
          if (!denied.empty())
            node.missing_grants =
                printable("allow the user " + node.user + " to run " + denied + " on the keys " + keys);
        });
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
      nodes_[places[k]].open = answers[k].whole() && answers[k].raw.values.front().type == Type::status;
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
  find_other_databases(options, shot, nodes);
}

}  // namespace redlock::admin
