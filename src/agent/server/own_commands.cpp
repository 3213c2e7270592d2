#include "agent/server/own_commands.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "lock/core/api/lock_request.h"
#include "lock/core/messages/holder_note.h"

namespace redlock::agent {
namespace {

std::optional<Millis> read_time(std::string_view text) {
  constexpr std::int64_t kMaxMillis = 1'000'000'000'000;
  const auto value = read_number<std::int64_t>(text);
  if (!value || *value < 0 || *value > kMaxMillis) return std::nullopt;
  return Millis{*value};
}

struct Wanted {
  AcquireOptions options{};
  Arguments keys{};
  bool shared = false;
  std::optional<int> permits{};
};

expected<Wanted, std::string> read_wanted(const Arguments& args) {
  using Wrong = unexpected<std::string>;
  const auto ttl = read_time(args[2]);
  if (!ttl) return Wrong("ERR the TTL must be a number of milliseconds");
  Wanted wanted;
  wanted.keys.push_back(args[1]);
  wanted.options.ttl = *ttl;
  wanted.options.wait = Millis{0};
  for (std::size_t i = 3; i < args.size(); ++i) {
    const std::string option = upper(args[i]);
    const bool has_value = i + 1 < args.size();
    if (option == "FENCE") {
      wanted.options.fencing = true;
    } else if (option == "SHARED") {
      wanted.shared = true;
    } else if (option == "PERMITS" && has_value && read_number<int>(args[i + 1])) {
      wanted.permits = read_number<int>(args[++i]);
    } else if (option == "AND" && has_value) {
      wanted.keys.push_back(args[++i]);
    } else if (option == "WAIT" && has_value && read_time(args[i + 1])) {
      wanted.options.wait = read_time(args[++i]);
    } else if (option == "NOTE" && has_value) {
      wanted.options.note = args[++i];
    } else {
      return Wrong(
          "ERR syntax error; REDLOCK.ACQUIRE name ttl [WAIT ms] [FENCE] [NOTE text] [SHARED | PERMITS n | "
          "AND name ...]");
    }
  }
  if (int{wanted.shared} + int{wanted.permits.has_value()} + int{wanted.keys.size() > 1} > 1)
    return Wrong("ERR use only one of these options: SHARED, PERMITS, AND");
  return wanted;
}

// Returns the minimum size of the command, including its name; 0 if there is no such command.
std::size_t min_size_of(const std::string& command) {
  if (command == "REDLOCK.INSPECT" || command == "INCR") return 2;
  return command == "REDLOCK.ACQUIRE" || command == "REDLOCK.RELEASE" || command == "REDLOCK.FENCE" ? 3 : 0;
}

}  // namespace

bool OwnCommands::waits(const Arguments& args) {
  if (args.size() < 3 || args.front().size() > 16) return false;
  const std::string command = upper(args.front());
  if (command != "REDLOCK.ACQUIRE") return command == "BLPOP" || command == "BRPOP";
  const auto wanted = read_wanted(args);
  return wanted && wanted->options.wait != Millis{0};
}

Arguments OwnCommands::keys_of(const Arguments& args) {
  if (args.size() > 3 && upper(args.front()) == "REDLOCK.ACQUIRE")
    if (auto wanted = read_wanted(args)) return std::move(wanted->keys);
  return {args[1]};
}

void OwnCommands::execute(Caller caller, const Arguments& args, OnReply answer) {
  const std::string command = upper(args.front());
  const std::size_t min_size = min_size_of(command);
  if (min_size == 0)
    return answer(
        Reply::error("ERR unknown command '" + args.front() +
                     "'; expected REDLOCK.ACQUIRE, REDLOCK.RELEASE, REDLOCK.FENCE or REDLOCK.INSPECT"));
  if (args.size() < min_size || (args.size() > min_size && command != "REDLOCK.ACQUIRE"))
    return answer(wrong_number(args));
  const auto name = LockName::make(LockPlace{caller.database, args[1]}.name());
  if (!name) return answer(Reply::error(keeper::error_text(name.error())));
  if (command == "REDLOCK.ACQUIRE") return acquire(caller, args, std::move(answer));
  if (command == "REDLOCK.RELEASE") return release(*name, args[2], std::move(answer));
  command == "REDLOCK.INSPECT" ? inspect(*name, std::move(answer)) : fence(*name, args, answer);
}

void OwnCommands::acquire(Caller caller, const Arguments& args, OnReply answer) {
  if (old_server_)
    return answer(
        Reply::error("ERR REDLOCK.ACQUIRE is not available with --also; use SET until all clients have "
                     "migrated, then restart the agent without --also"));
  auto wanted = read_wanted(args);
  if (!wanted) return answer(Reply::error(std::move(wanted.error())));
  if (const auto error = validate(wanted->options, options_))
    return answer(Reply::error(keeper::error_text(*error)));
  for (std::string& key : wanted->keys) key = LockPlace{caller.database, key}.name();
  auto names = core::distinct_names(wanted->keys);
  const auto sharing = core::sharing_of(wanted->shared, wanted->permits);
  if (!names || !sharing)
    return answer(Reply::error(keeper::error_text(names ? sharing.error() : names.error())));
  keeper_.leases.acquire(
      caller.client, {std::move(*names), wanted->options, *sharing},
      [answer = std::move(answer), fenced = wanted->options.fencing](const auto& lease) {
        if (!lease) return answer(Reply::error(lease.error()));
        if (!*lease) return answer(Reply::nil());
        Reply token = Reply::bulk((*lease)->token.to_string());
        answer(fenced ? Reply::array({std::move(token), Reply::integer((*lease)->fencing)}) : token);
      });
}

// For REDLOCK.FENCE, and for INCR, which has no owner argument.
void OwnCommands::fence(const LockName& name, const Arguments& args, const OnReply& answer) {
  if (old_server_)
    return answer(Reply::error(
        "ERR fencing tokens are not available with --also, because the old server issues its own tokens"));
  const auto done = [answer](const expected<core::Fencing, std::string>& fencing) {
    if (!fencing) return answer(Reply::error(fencing.error()));
    answer(*fencing == core::kNoFencing ? Reply::nil() : Reply::integer(*fencing));
  };
  if (args.size() == 2) return keeper_.leases.count(name, done);
  keeper_.nodes.later([this, name, owner = args[2], done] { keeper_.locks.fence(name.str(), owner, done); });
}

void OwnCommands::release(const LockName& name, const std::string& token, OnReply answer) {
  const auto parsed = Token::parse(token);
  if (!parsed) return answer(Reply::error("ERR " + parsed.error()));
  keeper_.leases.release(name, *parsed, [answer = std::move(answer)](const expected<bool, std::string>& had) {
    answer(had ? Reply::integer(*had ? 1 : 0) : Reply::error(had.error()));
  });
}

void OwnCommands::inspect(const LockName& name, OnReply answer) {
  const auto show = [answer = std::move(answer)](const expected<keeper::Seen, std::string>& seen) {
    if (!seen) return answer(Reply::error(seen.error()));
    const KeyState& state = seen->state;
    if (state.kind != KeyState::Kind::held) return answer(Reply::nil());
    std::vector<Reply> facts;
    const auto add = [&](const char* fact, Reply value) {
      facts.push_back(Reply::bulk(fact));
      facts.push_back(std::move(value));
    };
    add("token", Reply::bulk(state.token == core::kOtherOwner ? "" : state.token.to_string()));
    const Millis left = seen->is_long ? state.left : seen->key_ttl;
    add("time_left", Reply::integer(left == keeper::kEndless ? -1 : left.count()));
    add("waiting", Reply::integer(seen->waiting));
    if (const auto holder = core::read_holder_text(seen->note)) {
      add("host", Reply::bulk(holder->host));
      add("program", Reply::bulk(holder->program));
      add("note", Reply::bulk(holder->note));
      add("since", Reply::integer(std::chrono::floor<Millis>(holder->since.time_since_epoch()).count()));
    }
    answer(Reply::map(std::move(facts)));
  };
  keeper_.nodes.later([this, name, show] { keeper_.locks.read(name.str(), show); });
}

}  // namespace redlock::agent
