#include "agent/server/session.h"

#include <map>
#include <string_view>
#include <utility>

#include "agent/server/base/digest.h"
#include "agent/server/request_parser.h"
#include "redlock/version.h"

namespace redlock::agent {
namespace {

// Clients choose their commands by the version of the server.
constexpr const char* kRedisVersion = "7.2.0";
// StackExchange.Redis reads this key to find the master. Nobody ever writes there.
constexpr const char* kTieBreaker = "__Booksleeve_TieBreak";

std::string info() {
  return std::string("# Server\r\nredis_version:") + kRedisVersion +
         "\r\nredis_mode:standalone\r\narch_bits:64\r\nredlock_version:" +
         REDLOCK_VERSION
         "\r\n# Clients\r\n# Persistence\r\nloading:0\r\n# "
         "Replication\r\nrole:master\r\nconnected_slaves:0\r\n# Cluster\r\ncluster_enabled:0\r\n";
}

}  // namespace

Session::Session(Shared& shared, std::function<void(Reply)> push)
    : shared_(shared),
      push_(std::move(push)),
      id_(++shared.clients),
      logged_in_(shared.password.empty()),
      order_(std::make_shared<CommandOrder>(shared.nodes, shared.operations)),
      multi_(shared.keys, shared.scripts.budget(), [this](Program program, Respond answer) {
        program.client = id_;
        program.holder = holder_;
        order_->run(std::move(program), std::move(answer));
      }) {}

Session::~Session() {
  shared_.channels.end(id_);
  shared_.leases.end(id_);
  shared_.own.end(id_);
  shared_.signals.end(id_);
}

void Session::on_accepted(uv_stream_t* connection) {
  peer_ = Peer::of(connection, shared_.nodes.config().machine);
  rename({});
}

void Session::rename(std::string name) {
  name_ = std::move(name);
  holder_ = peer_.identity(name_);
}

void Session::execute(Arguments args, Respond answer) {
  // This is how redis-py and others send INCR.
  if (args.size() == 3 && args[2] == "1" && upper(args[0]) == "INCRBY") args = {"INCR", args[1]};
  const std::string name = upper(args.front());
  if (!logged_in_ && name != "AUTH" && name != "HELLO" && name != "QUIT" && name != "RESET")
    return answer(Reply::error("NOAUTH Authentication required."), {});
  if (!multi_.is_watching())
    shared_.keys.warn_of_misuse(name, args);  // WATCH makes a plain write conditional
  if (name == "EXEC") return multi_.execute(database_, std::move(answer));
  if (multi_.is_queuing() && name != "DISCARD" && name != "MULTI" && name != "WATCH" && name != "RESET" &&
      name != "QUIT")
    return answer(multi_.queue(std::move(args), std::bind_front(&Session::program_of, this)), {});
  if (name == "WATCH") return multi_.watch(args, database_, std::move(answer));
  if (auto reply = answer_at_once(name, args)) return answer(std::move(*reply), {});
  if (shared_.allows_flush && (name == "FLUSHALL" || name == "FLUSHDB"))
    return flush(name, args, std::move(answer));
  if (auto refusal = shared_.keys.refusal(args)) return answer(Reply::error(std::move(*refusal)), {});
  if (name.starts_with("REDLOCK.") || name == "INCR" || name == "BLPOP" || name == "BRPOP")
    return execute_own(name, args, std::move(answer));
  if (name == "PUBLISH" && args.size() == 3 && args[1].size() + args[2].size() <= keeper::Message::kMaxBytes)
    return order_->after_programs([this, args = std::move(args), answer = std::move(answer)] {
      answer(Reply::integer(static_cast<std::int64_t>(shared_.channels.publish({args[1], args[2]}))), {});
    });
  if (name == "SCAN")
    return order_->after_programs([&shared = shared_, database = database_, args, answer] {
      shared.scans.execute(args, database, shared.keys,
                           [answer](Reply reply) { answer(std::move(reply), {}); });
    });
  const std::size_t bytes = cost_of(args);
  const bool reads = keeper::only_reads(args);
  auto program = program_of(std::move(args));
  if (!program) return answer(std::move(program.error()), {});
  if (reads) program->use = multi_.is_watching() ? Program::Use::watches : Program::Use::reads;
  program->client = id_;
  program->holder = holder_;
  if (program->script.id == nullptr) program->bytes = bytes;
  order_->run(std::move(*program), std::move(answer));
}

// It counts as a command that waits, so that a lock which the client requests next survives it.
void Session::flush(const std::string& name, const Arguments& args, Respond answer) {
  const std::string how = args.size() > 1 ? upper(args[1]) : "SYNC";
  if (args.size() > 2 || (how != "SYNC" && how != "ASYNC"))
    return answer(Reply::error("ERR syntax error; expected " + name + " [ASYNC | SYNC]"), {});

  const auto database = name == "FLUSHDB" ? std::optional(database_) : std::nullopt;
  const auto start = [this, database](const OnReply& done) {
    order_->after_programs([&shared = shared_, database, done] {
      shared.nodes.later([&shared, database, done] {
        shared.leases.revoke_if([database](const std::string& lock) {
          return !database || LockPlace::of(lock).database == database;
        });
        shared.scans.flush(database, done);
      });
    });
    return CommandOrder::Abort();
  };
  order_->run({.waits = true}, start,
              [answer = std::move(answer)](Reply reply) { answer(std::move(reply), {}); });
}

void Session::execute_own(const std::string& name, const Arguments& args, Respond answer) {
  OnReply reply_to = [answer = std::move(answer)](Reply reply) { answer(std::move(reply), {}); };
  if (name == "BLPOP" || name == "BRPOP") {
    const auto wait = [&shared = shared_, id = id_, database = database_, args](OnReply done) {
      shared.signals.wait(id, database, args, std::move(done));
      return [&shared, id] { shared.signals.end(id); };
    };
    return order_->run({.waits = true}, wait, std::move(reply_to));
  }
  const OwnCommands::Caller caller{id_, database_, shared_.nodes.now(), times_out_, holder_};
  auto start = [&own = shared_.own, caller, args](OnReply done) {
    return own.execute(caller, args, std::move(done));
  };
  // A fencing token must come after the take that the client has sent before.
  if (name == "INCR" && args.size() == 2)
    return order_->count(args[1], std::move(start), std::move(reply_to));
  if (name == "REDLOCK.FENCE") return order_->after_programs([start, reply_to] { start(reply_to); });
  order_->run(shared_.own.traits_of(database_, args), std::move(start), std::move(reply_to));
}

expected<Program, Reply> Session::program_of(Arguments args) {
  const std::string name = upper(args.front());
  if (name == "EVAL" || name == "EVAL_RO" || name == "EVALSHA" || name == "EVALSHA_RO")
    return shared_.scripts.program_of(
        std::move(args), database_, pause_,
        [&policy = shared_.keys](const Arguments& command) { return policy.refusal(command); });
  // These come here only from inside a transaction.
  if (name == "PING" || name == "ECHO" || name == "UNWATCH") {
    Reply reply = name == "UNWATCH" ? Reply::ok() : *answer_at_once(name, args);
    return Program{{}, database_, [reply = std::move(reply)](Transaction&) { return reply; }};
  }
  Arguments keys = keeper::keys_of(args);
  return Program{
      std::move(keys), database_, [args = std::move(args)](Transaction& transaction) {
        transaction.reveal_by([&args](const std::string& noted) { return value_among(args, noted); });
        return transaction.execute(args);
      }};
}

// ---- commands that need no lock

std::optional<Reply> Session::answer_at_once(const std::string& name, const Arguments& args) {
  const std::size_t size = args.size();
  if (name == "PING" && protocol_ == 2 && shared_.channels.has(id_) && !multi_.is_queuing())
    return Reply::array({Reply::bulk("pong"), Reply::bulk(size > 1 ? args[1] : "")});
  if (name == "PING") return size > 1 ? Reply::bulk(args[1]) : Reply::status("PONG");
  if (name == "ECHO") return size == 2 ? Reply::bulk(args[1]) : wrong_number(args);
  if (name == "HELLO") return hello(args);
  if (name == "AUTH") return size == 2 || size == 3 ? log_in(args, 1) : wrong_number(args);
  if (name == "SELECT") return select(args);
  if (name == "CLIENT") return client(args);
  if (name == "CONFIG") return config(args);
  if (name == "INFO") return Reply::bulk(info());
  if (name == "COMMAND") return Reply::array({});
  if (name == "SCRIPT") return shared_.scripts.manage(args);
  if (name.ends_with("SUBSCRIBE")) return subscribe(name, args);
  if (name == "CLUSTER") return Reply::error("ERR This instance has cluster support disabled");
  if (name == "READONLY" || name == "READWRITE") return Reply::ok();
  if (name == "GET" && size == 2 && args[1] == kTieBreaker) return Reply::nil();
  if (name == "MULTI") return multi_.begin();
  if (name == "DISCARD")
    return multi_.is_queuing() ? multi_.clear() : Reply::error("ERR DISCARD without MULTI");
  if (name == "UNWATCH") return multi_.clear();
  if (name == "RESET") return reset();
  if (name == "QUIT") {
    over_ = true;
    return Reply::ok();
  }
  return std::nullopt;
}

Reply Session::reset() {
  multi_.clear();
  database_ = 0;
  rename({});
  shared_.channels.end(id_);
  protocol_ = 2;
  logged_in_ = shared_.password.empty();
  return Reply::status("RESET");
}

Reply Session::hello(const Arguments& args) {
  int protocol = protocol_;
  std::size_t at = 1;
  if (at < args.size()) {
    if (args[at] != "2" && args[at] != "3") return Reply::error("NOPROTO unsupported protocol version");
    protocol = args[at++] == "2" ? 2 : 3;
  }
  for (; at < args.size(); ++at) {
    const std::string option = upper(args[at]);
    if (option == "AUTH" && at + 2 < args.size()) {
      if (Reply refused = log_in(args, at + 1); refused.is_error()) return refused;
      at += 2;
    } else if (option == "SETNAME" && at + 1 < args.size()) {
      rename(args[++at]);
    } else {
      return Reply::error("ERR Syntax error in HELLO option '" + args[at].substr(0, 40) + "'");
    }
  }
  if (!logged_in_) return Reply::error("NOAUTH HELLO must be called with the client already authenticated");
  protocol_ = protocol;
  return Reply::map({Reply::bulk("server"), Reply::bulk("redis"), Reply::bulk("version"),
                     Reply::bulk(kRedisVersion), Reply::bulk("proto"), Reply::integer(protocol),
                     Reply::bulk("id"), Reply::integer(static_cast<std::int64_t>(id_)), Reply::bulk("mode"),
                     Reply::bulk("standalone"), Reply::bulk("role"), Reply::bulk("master"),
                     Reply::bulk("modules"), Reply::array({})});
}

// The arguments from `at` on are a password, or the name `default` and a password.
Reply Session::log_in(const Arguments& args, std::size_t at) {
  if (shared_.password.empty())
    return Reply::error(
        "ERR Client sent AUTH, but no password is set. This redlock agent does not require one");
  const bool has_user = args.size() > at + 1;
  const std::string& password = args[has_user ? at + 1 : at];
  // Compares all bytes, so that the time does not tell how many are right.
  unsigned difference = password.size() == shared_.password.size() ? 0 : 1;
  for (std::size_t i = 0; i < password.size(); ++i)
    difference |= static_cast<unsigned char>(password[i] ^ shared_.password[i % shared_.password.size()]);
  if (difference != 0 || (has_user && args[at] != "default"))
    return Reply::error("WRONGPASS invalid username-password pair or user is disabled.");
  logged_in_ = true;
  return Reply::ok();
}

Reply Session::client(const Arguments& args) {
  const std::string what = args.size() > 1 ? upper(args[1]) : "";
  if (what == "SETNAME" && args.size() == 3) {
    rename(args[2]);
    return Reply::ok();
  }
  if (what == "GETNAME") return name_.empty() ? Reply::nil() : Reply::bulk(name_);
  if (what == "ID") return Reply::integer(static_cast<std::int64_t>(id_));
  if (what == "INFO") return Reply::bulk("id=" + std::to_string(id_) + " name=" + name_ + "\n");
  if (what == "SETINFO" && args.size() == 4 && upper(args[2]) == "LIB-NAME")
    times_out_ = args[3].starts_with("SE.Redis");
  if (what == "SETINFO" || what == "NO-EVICT" || what == "NO-TOUCH") return Reply::ok();
  return Reply::error("ERR Unknown subcommand or wrong number of arguments for 'client'");
}

Reply Session::config(const Arguments& args) const {
  if (args.size() < 3 || upper(args[1]) != "GET")
    return Reply::error("ERR redlock agent supports only CONFIG GET <parameter>");
  const std::map<std::string, std::string> settings{{"databases", std::to_string(LockPlace::kDatabases)},
                                                    {"slave-read-only", "yes"},
                                                    {"replica-read-only", "yes"},
                                                    {"timeout", "0"},
                                                    {"save", ""}};
  std::vector<Reply> found;
  for (std::size_t i = 2; i < args.size(); ++i)
    if (const auto one = settings.find(args[i]); one != settings.end())
      found.insert(found.end(), {Reply::bulk(one->first), Reply::bulk(one->second)});
  return Reply::map(std::move(found));
}

Reply Session::select(const Arguments& args) {
  if (args.size() != 2) return wrong_number(args);
  const auto number = parse_number<std::uint32_t>(args[1]);
  if (!number || *number >= LockPlace::kDatabases) return Reply::error("ERR DB index is out of range");
  database_ = *number;
  return Reply::ok();
}

std::optional<Reply> Session::subscribe(const std::string& name, const Arguments& args) {
  const auto by = name.front() == 'P' ? Channels::By::pattern : Channels::By::name;
  if (name == "SUBSCRIBE" || name == "PSUBSCRIBE") return shared_.channels.subscribe(id_, by, args, push_);
  if (name == "UNSUBSCRIBE" || name == "PUNSUBSCRIBE") return shared_.channels.unsubscribe(id_, by, args);
  return std::nullopt;
}

}  // namespace redlock::agent
