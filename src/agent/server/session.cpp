#include "agent/server/session.h"

#include <algorithm>
#include <string_view>
#include <utility>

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
    : shared_(shared), push_(std::move(push)), id_(++shared.clients), logged_in_(shared.password.empty()) {}

Session::~Session() {
  shared_.own.end(id_);
  shared_.channels.end(id_);
  shared_.signals.end(id_);
}

std::size_t cost_of(const Words& words) {
  constexpr std::size_t kOfACommand = 1024;
  constexpr std::size_t kOfAWord = 96;
  constexpr std::size_t kOfAScript = 32U << 10U;
  std::size_t bytes = 0;
  for (const std::string& word : words) bytes += kOfAWord + 2 * word.size();
  const bool has_script = words.size() > 2 && words[0].size() <= 7 &&
                          upper(words[0].substr(0, 4)) == "EVAL" && words[1].size() != 40;
  return kOfACommand + bytes + (has_script ? kOfAScript + 8 * words[1].size() : 0);
}

void Session::execute(Words words, Answer answer) {
  // This is how redis-py and others send INCR.
  if (words.size() == 3 && words[2] == "1" && upper(words[0]) == "INCRBY") words = {"INCR", words[1]};
  const std::string name = upper(words.front());
  if (!logged_in_ && name != "AUTH" && name != "HELLO" && name != "QUIT" && name != "RESET")
    return answer(Reply::error("NOAUTH Authentication required."), {});
  if (!watched_) shared_.keys.warn_of_misuse(name, words);  // WATCH makes a plain write conditional
  if (name == "EXEC") return execute_queue(std::move(answer));
  if (queued_ && name != "DISCARD" && name != "MULTI" && name != "WATCH" && name != "RESET" && name != "QUIT")
    return answer(queue(std::move(words)), {});
  if (name == "WATCH") return watch(words, std::move(answer));
  if (auto reply = answer_at_once(name, words)) return answer(std::move(*reply), {});
  if (auto refusal = shared_.keys.refusal(words)) return answer(Reply::error(std::move(*refusal)), {});
  if (name.starts_with("REDLOCK.") || name == "INCR" || name == "BLPOP" || name == "BRPOP")
    return execute_own(name, words, std::move(answer));
  if (name == "PUBLISH" && words.size() == 3 &&
      words[1].size() + words[2].size() <= keeper::Message::kMaxBytes)
    return after_programs([this, words = std::move(words), answer = std::move(answer)] {
      answer(Reply::integer(static_cast<std::int64_t>(shared_.channels.publish({words[1], words[2]}))), {});
    });
  auto program = program_of(std::move(words), false);
  if (!program) return answer(std::move(program.error()), {});
  run(std::move(*program), std::move(answer));
}

void Session::execute_own(const std::string& name, const Words& words, Answer answer) {
  const bool counts = name == "INCR" && words.size() == 2;
  const std::uint64_t number = counts || OwnCommands::waits(words) ? *waiting_.insert(++waits_).first : 0;
  if (counts) counting_.emplace(number, words[1]);
  const auto answered = [weak = weak_from_this(), number, answer = std::move(answer)](Reply reply) {
    answer(std::move(reply), {});
    const auto self = weak.lock();
    if (!self || self->waiting_.erase(number) == 0) return;
    self->counting_.erase(number);
    auto& deferred = self->deferred_;
    for (; !deferred.empty() && self->waiting_.begin() == self->waiting_.upper_bound(deferred.front().behind);
         deferred.pop_front())
      self->shared_.operations.start(std::move(deferred.front().program), std::move(deferred.front().answer));
  };
  if (name == "BLPOP" || name == "BRPOP") return shared_.signals.wait(id_, database_, words, answered);
  const OwnCommands::Caller caller{id_, database_};
  // A fencing token must come after the take that the client has sent before.
  if (name == "INCR" || name == "REDLOCK.FENCE")
    return after_programs([=, this] { shared_.own.execute(caller, words, answered); });
  shared_.own.execute(caller, words, answered);
}

void Session::after_programs(std::function<void()> work) {
  running_.empty() ? work() : void(following_.emplace_back(programs_, std::move(work)));
}

void Session::on_program_ended(std::uint64_t number) {
  running_.erase(number);
  while (!following_.empty() && (running_.empty() || *running_.begin() > following_.front().first)) {
    const auto work = std::move(following_.front().second);
    following_.pop_front();
    work();
  }
}

// Answers are sent in order. So if an earlier command still waits for a lock, a lock taken now could expire before
// the client gets the answer. Therefore postpone a program that would take a lock, and all later programs on its
// keys. Programs that extend or release other locks run at once. A program on the key of an earlier INCR is postponed
// too, since it must find the counter.
void Session::run(Program program, Answer answer) {
  running_.insert(++programs_);
  answer = [weak = weak_from_this(), number = programs_, inner = std::move(answer)](Reply reply,
                                                                                    auto good_until) {
    inner(std::move(reply), good_until);
    if (const auto self = weak.lock()) self->on_program_ended(number);
  };
  const auto shares_a_key = [&](const Deferred& other) {
    return std::ranges::find_first_of(program.keys, other.program.keys) != program.keys.end();
  };
  const auto is_counted = [&](const auto& count) {
    return std::ranges::find(program.keys, count.second) != program.keys.end();
  };
  if (std::ranges::any_of(deferred_, shares_a_key) || std::ranges::any_of(counting_, is_counted) ||
      (waiting_.size() > counting_.size() && shared_.operations.would_take(program)))
    return deferred_.push_back({waits_, std::move(program), std::move(answer)});
  shared_.operations.start(std::move(program), std::move(answer));
}

// ---- commands that need no lock

std::optional<Reply> Session::answer_at_once(const std::string& name, const Words& words) {
  const std::size_t size = words.size();
  if (name == "PING" && protocol_ == 2 && shared_.channels.has(id_) && !queued_)
    return Reply::array({Reply::bulk("pong"), Reply::bulk(size > 1 ? words[1] : "")});
  if (name == "PING") return size > 1 ? Reply::bulk(words[1]) : Reply::status("PONG");
  if (name == "ECHO") return size == 2 ? Reply::bulk(words[1]) : wrong_number(words);
  if (name == "HELLO") return hello(words);
  if (name == "AUTH") return size == 2 || size == 3 ? log_in(words, 1) : wrong_number(words);
  if (name == "SELECT") return select(words);
  if (name == "CLIENT") return client(words);
  if (name == "CONFIG") return config(words);
  if (name == "INFO") return Reply::bulk(info());
  if (name == "COMMAND") return Reply::array({});
  if (name == "SCRIPT") return script(words);
  if (name.ends_with("SUBSCRIBE")) return subscribe(name, words);
  if (name == "CLUSTER") return Reply::error("ERR This instance has cluster support disabled");
  if (name == "READONLY" || name == "READWRITE") return Reply::ok();
  if (name == "GET" && size == 2 && words[1] == kTieBreaker) return Reply::nil();
  if (name == "MULTI") {
    if (queued_) return Reply::error("ERR MULTI calls can not be nested");
    queued_.emplace();
    queue_is_broken_ = false;
    return Reply::ok();
  }
  if (name == "DISCARD") {
    if (!queued_) return Reply::error("ERR DISCARD without MULTI");
    end_transaction();
    return Reply::ok();
  }
  if (name == "UNWATCH") {
    end_transaction();
    return Reply::ok();
  }
  if (name == "RESET") {
    reset();
    return Reply::status("RESET");
  }
  if (name == "QUIT") {
    over_ = true;
    return Reply::ok();
  }
  return std::nullopt;
}

void Session::reset() {
  end_transaction();
  database_ = 0;
  name_.clear();
  shared_.channels.end(id_);
  protocol_ = 2;
  logged_in_ = shared_.password.empty();
}

Reply Session::hello(const Words& words) {
  int protocol = protocol_;
  std::size_t at = 1;
  if (at < words.size()) {
    if (words[at] != "2" && words[at] != "3") return Reply::error("NOPROTO unsupported protocol version");
    protocol = words[at++] == "2" ? 2 : 3;
  }
  for (; at < words.size(); ++at) {
    const std::string option = upper(words[at]);
    if (option == "AUTH" && at + 2 < words.size()) {
      if (Reply refused = log_in(words, at + 1); refused.is_error()) return refused;
      at += 2;
    } else if (option == "SETNAME" && at + 1 < words.size()) {
      name_ = words[++at];
    } else {
      return Reply::error("ERR Syntax error in HELLO option '" + words[at].substr(0, 40) + "'");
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

// The words from `at` on are a password, or the name `default` and a password.
Reply Session::log_in(const Words& words, std::size_t at) {
  if (shared_.password.empty())
    return Reply::error(
        "ERR Client sent AUTH, but no password is set. This redlock agent does not require one");
  const bool has_user = words.size() > at + 1;
  const std::string& password = words[has_user ? at + 1 : at];
  // Compares all bytes, so that the time does not tell how many are right.
  unsigned difference = password.size() == shared_.password.size() ? 0 : 1;
  for (std::size_t i = 0; i < password.size(); ++i)
    difference |= static_cast<unsigned char>(password[i] ^ shared_.password[i % shared_.password.size()]);
  if (difference != 0 || (has_user && words[at] != "default"))
    return Reply::error("WRONGPASS invalid username-password pair or user is disabled.");
  logged_in_ = true;
  return Reply::ok();
}

Reply Session::client(const Words& words) {
  const std::string what = words.size() > 1 ? upper(words[1]) : "";
  if (what == "SETNAME" && words.size() == 3) {
    name_ = words[2];
    return Reply::ok();
  }
  if (what == "GETNAME") return name_.empty() ? Reply::nil() : Reply::bulk(name_);
  if (what == "ID") return Reply::integer(static_cast<std::int64_t>(id_));
  if (what == "INFO") return Reply::bulk("id=" + std::to_string(id_) + " name=" + name_ + "\n");
  if (what == "SETINFO" || what == "NO-EVICT" || what == "NO-TOUCH") return Reply::ok();
  return Reply::error("ERR Unknown subcommand or wrong number of arguments for 'client'");
}

Reply Session::config(const Words& words) const {
  if (words.size() < 3 || upper(words[1]) != "GET")
    return Reply::error("ERR redlock agent supports only CONFIG GET <parameter>");
  const std::map<std::string, std::string> settings{{"databases", std::to_string(LockPlace::kDatabases)},
                                                    {"slave-read-only", "yes"},
                                                    {"replica-read-only", "yes"},
                                                    {"timeout", "0"},
                                                    {"save", ""}};
  std::vector<Reply> found;
  for (std::size_t i = 2; i < words.size(); ++i)
    if (const auto one = settings.find(words[i]); one != settings.end())
      found.insert(found.end(), {Reply::bulk(one->first), Reply::bulk(one->second)});
  return Reply::map(std::move(found));
}

Reply Session::select(const Words& words) {
  if (words.size() != 2) return wrong_number(words);
  const auto number = read_number<std::uint32_t>(words[1]);
  if (!number || *number >= LockPlace::kDatabases) return Reply::error("ERR DB index is out of range");
  database_ = *number;
  return Reply::ok();
}

Reply Session::script(const Words& words) {
  const std::string what = words.size() > 1 ? upper(words[1]) : "";
  if (what == "LOAD" && words.size() == 3) {
    auto added = shared_.scripts.add(words[2]);
    return added ? Reply::bulk(std::move(added->sha)) : Reply::error(std::move(added.error()));
  }
  if (what == "EXISTS" && words.size() > 2) {
    std::vector<Reply> known;
    for (std::size_t i = 2; i < words.size(); ++i)
      known.push_back(Reply::integer(shared_.scripts.find(words[i]) ? 1 : 0));
    return Reply::array(std::move(known));
  }
  if (what == "FLUSH") {
    shared_.scripts.clear();
    return Reply::ok();
  }
  return Reply::error("ERR Unknown subcommand or wrong number of arguments for 'script'");
}

std::optional<Reply> Session::subscribe(const std::string& name, const Words& words) {
  const auto by = name.front() == 'P' ? Channels::By::pattern : Channels::By::name;
  if (name == "SUBSCRIBE" || name == "PSUBSCRIBE") return shared_.channels.subscribe(id_, by, words, push_);
  if (name == "UNSUBSCRIBE" || name == "PUNSUBSCRIBE") return shared_.channels.unsubscribe(id_, by, words);
  return std::nullopt;
}

}  // namespace redlock::agent
