// AUTH and SELECT must succeed. The other commands may fail, since an ACL may forbid them, and managed
// servers may lack them. The client then uses the connection all the same, and logs what the server lacks.
//
// But the handshake ends with `refused` if a reply shows that locks cannot work on this server. Reasons are a
// failed login, too many clients, a server without scripts, and a server of another kind than its URL says.
#include "lock/net/discovery/handshake.h"

#include "lock/config/node_mode.h"
#include "lock/config/password_file.h"
#include "lock/redis/info.h"

namespace redlock::net {
namespace {

constexpr std::string_view kClientName = "redlock";
// No script has this hash. EVALSHA with it has no effect, but the error shows whether the server supports
// scripts.
constexpr std::string_view kNoScript = "0000000000000000000000000000000000000000";

// ElastiCache answers AUTH with one of these errors while IAM is throttled or down, and expects a retry.
bool is_temporary_login_error(std::string_view text) {
  return text.find("service is not available") != std::string_view::npos ||
         text.find("Exceeded limit of IAM Authentication requests") != std::string_view::npos;
}

bool has_mode(const NodeUrl& url) {
  return options::mode_of(url) != options::Mode::standard;
}

std::string cluster_url_advice(const NodeUrl& url) {
  std::string text = url.tls ? "use rediss+cluster://" : "use redis+cluster://";
  text += (url.host.empty() ? "host:port" : NodeUrl::Endpoint{url.host, url.port}.label()) + "/locks";
  if (has_mode(url)) text += options::mode_of(url) == options::Mode::development ? "?dev=true" : "?guard=off";
  return text + (url.has_password ? " with the same credentials" : " instead");
}

}  // namespace

std::string Identity::kill_command() const {
  std::string resp;
  redis::append_command(resp, {"CLIENT", "KILL", "ID", std::to_string(client_id)});
  return resp;
}

std::string Handshake::begin() {
  expected_.clear();
  at_ = 0;
  identity_ = {};
  replication_.clear();
  cause_ = Cause::none;
  complaint_.clear();
  shortcomings_.clear();
  std::string out;
  const auto add = [&](Command command, const std::vector<std::string_view>& args) {
    expected_.push_back(command);
    redis::append_command(out, args);
  };
  if (!url_.user.empty())
    add(Command::auth, {"AUTH", url_.user, url_.password});
  else if (url_.has_password)
    add(Command::auth, {"AUTH", url_.password});
  if (url_.database != 0) add(Command::select, {"SELECT", std::to_string(url_.database)});
  if (omits_client_) {
    add_shortcoming(shortcoming(Command::client_id) + " (the server disconnected during the handshake)");
  } else {
    add(Command::client_id, {"CLIENT", "ID"});
    add(Command::set_name, {"CLIENT", "SETNAME", kClientName});
  }
  add(Command::info, {"INFO", "server"});
  if (wants_replication_) add(Command::replication, {"INFO", "replication"});
  if (!url_.tag.empty() && !has_mode(url_)) add(Command::member, {"CLUSTER", "MYID"});
  // A proxy for several shards may claim to be standalone, but it refuses keys of different slots.
  if (has_mode(url_) && url_.transport == NodeUrl::Transport::tcp && !allows_cluster_member_)
    add(Command::slots, {"EVALSHA", kNoScript, "2", redis::kGuardKey, redis::kSettlingKey});
  add(Command::script, {"EVALSHA", kNoScript, "0"});
  facts_.clear();
  verifier_ = redis::Verifier(redis::Tag(url_.tag));
  if (guarded_) {
    expected_.push_back(Command::sections);
    redis::append_joined_info(out, {});
    expected_.insert(expected_.end(), redis::kVerificationReplies, Command::guard);
    out += verifier_.commands();
  }
  return out;
}

Handshake::Step Handshake::on_value(const redis::Value& value) {
  using Type = redis::Value::Type;
  const Command command = expected_[at_++];
  if (command == Command::guard) return on_fact(value);
  if (command == Command::sections) {
    sections_ = redis::sections_of(value);
    return Step::more;
  }
  if (command == Command::slots)
    return value.text.starts_with("CROSSSLOT")
               ? refuse("the server has several shards and needs a cluster URL; " + cluster_url_advice(url_))
               : Step::more;
  const bool is_info =
      command == Command::info || command == Command::replication || command == Command::member;
  const Type wanted = command == Command::client_id ? Type::integer
                      : is_info                     ? Type::bulk
                      : command == Command::script  ? Type::error
                                                    : Type::status;
  if (value.type != wanted && value.type != Type::error) return Step::protocol_error;
  Step step = Step::more;
  if (value.type == Type::error) {
    step = on_error(command, value.text);
  } else if (command == Command::client_id) {
    identity_.client_id = value.integer;
  } else if (command == Command::member) {
    member_ = redis::parse_server_id(value.text);
  } else if (command == Command::info) {
    step = on_info(value.text);
  } else if (command == Command::replication) {
    step = on_replication(value.text);
  }
  return step == Step::more && at_ == expected_.size() ? Step::ready : step;
}

// Takes a reply to one of the guard's commands. An error does not end the handshake. But the guard then
// ignores all votes of this node, and reports the error as the reason.
Handshake::Step Handshake::on_fact(const redis::Value& value) {
  facts_.push_back(value);
  if (at_ < expected_.size()) return Step::more;
  const auto found = verifier_.read(facts_.data());
  if (!found) return Step::protocol_error;
  if (verifier_.must_repeat()) {
    facts_.clear();
    expected_.insert(expected_.end(), redis::kVerificationReplies, Command::guard);
    return Step::again;
  }
  verification_ = *found;
  if (!found->missing.empty())
    add_shortcoming("votes do not count: " + core::describe_missing(found->missing) + "; " +
                    std::string(core::kMissingRemedy));
  return Step::ready;
}

Handshake::Step Handshake::on_info(std::string_view info) {
  identity_.run_id = redis::info_field(info, "run_id");
  const auto mode = redis::server_mode(info);
  if (url_.transport == NodeUrl::Transport::cluster) return on_member_info(info);
  if (mode == "cluster" && !allows_cluster_member_)
    return refuse("the server is a member of a Redis Cluster and needs a cluster URL; " +
                  cluster_url_advice(url_));
  if (mode == "sentinel")
    return refuse(
        "the server is a Sentinel, which stores no keys; specify the address of the master instead, or use "
        "redis+sentinel://host:26379/mymaster");
  return Step::more;
}

// Sharded messages, and INFO with several sections, came with Redis 7.
Handshake::Step Handshake::on_member_info(std::string_view info) {
  if (options::mode_of(url_) == options::Mode::unguarded) return Step::more;
  const auto mode = redis::server_mode(info);
  if (!mode.empty() && mode != "cluster" && !has_mode(url_))
    return refuse(
        "the server is not a member of a Redis Cluster; use redis:// or rediss:// without a hash tag");
  const auto version = redis::info_field(info, "redis_version");
  if (redis::parse_number<int>(version.substr(0, version.find('.'))).value_or(7) < 7)
    return refuse("the server runs Redis " + redis::clean_text(version) +
                  ", but cluster nodes require version 7 or later; upgrade it, or " +
                  std::string(core::kGuardOffAdvice));
  return Step::more;
}

Handshake::Step Handshake::on_replication(std::string_view info) {
  replication_ = info;
  const auto role = redis::info_field(info, "role");
  if (!wants_master_ || role.empty() || role == "master") return Step::more;
  return refuse("the Sentinels report this server as the master, but it is a replica", Cause::read_only);
}

Handshake::Step Handshake::refuse(std::string why, Cause cause) {
  cause_ = cause;
  complaint_ = std::move(why);
  return Step::refused;
}

Handshake::Step Handshake::on_error(Command command, std::string_view text) {
  // ElastiCache Serverless runs only scripts that have a key.
  const bool runs_scripts =
      text.starts_with("NOSCRIPT") || text.find("without any input keys") != std::string_view::npos;
  if (command == Command::script && runs_scripts) return Step::more;
  const std::string quoted = text_without(std::string(text), url_.password);
  Cause cause = redis::cause_of_error(text);
  // Unless it is temporary, any error in reply to AUTH means that the login is wrong, even "unknown command".
  if (command == Command::auth && cause == Cause::other && !is_temporary_login_error(text))
    cause = Cause::authentication;
  if (complaint_.empty()) {
    cause_ = cause;
    complaint_ = quoted;
    if (cause == Cause::authentication) complaint_ += options::doubt_about_password(url_.password);
  }
  if (command == Command::script && redis::is_unknown_command(std::string(text)))
    return refuse(
        "EVALSHA is unavailable (" + quoted +
        "), so locks cannot be released; use a Redis master or proxy that supports EVAL and EVALSHA");
  if (command == Command::member && cause == Cause::other)
    return refuse("the guard requires CLUSTER MYID; " + std::string(core::kMissingRemedy));
  if (const auto what = shortcoming(command); !what.empty()) add_shortcoming(what + " (" + quoted + ")");
  const bool must_succeed =
      command == Command::auth || command == Command::select || command == Command::member;
  const bool hopeless = cause == Cause::authentication || cause == Cause::max_clients;
  return must_succeed || hopeless ? Step::refused : Step::more;
}

void Handshake::add_shortcoming(const std::string& what) {
  (shortcomings_ += shortcomings_.empty() ? "" : "; ") += what;
}

std::string Handshake::shortcoming(Command command) {
  switch (command) {
    case Command::client_id:
      return "CLIENT ID is unavailable, so the client cannot ask the server to close a broken connection, "
             "and requests sent on it may be executed late";
    case Command::info:
      return "INFO is unavailable, so the client can neither detect cluster mode nor ask the server to close "
             "a broken connection; requests sent on such a connection may be executed late";
    case Command::replication:
      return "INFO is unavailable, so the client may be slow to notice if the server becomes a replica";
    case Command::script:
      return "EVALSHA is unavailable, so locks cannot be extended or released";
    default:
      return {};
  }
}

core::Reply Handshake::refusal() const {
  const bool definite =
      cause_ == Cause::authentication || cause_ == Cause::permission || cause_ == Cause::read_only;
  return {definite ? core::ReplyKind::failed : core::ReplyKind::unknown, cause_, core::kNoTimeLeft};
}

std::string text_without(std::string text, const std::string& password) {
  if (const auto at = text.find(", with args"); at != std::string::npos) text.resize(at);
  if (!password.empty())
    for (auto at = text.find(password); at != std::string::npos; at = text.find(password, at + 3))
      text.replace(at, password.size(), "***");
  return redis::clean_text(text);
}

}  // namespace redlock::net
