#include "agent/server/own_commands.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <utility>

#include "agent/keeper/commands/limits.h"
#include "agent/server/base/long_keys.h"
#include "agent/server/base/ticket_text.h"
#include "lock/core/api/lock_request.h"
#include "lock/core/messages/holder_note.h"
#include "redlock/duration.h"

namespace redlock::agent {
namespace {

constexpr std::size_t kMaxIdBytes = 256;  // also for the channel

// For Caller::times_out: the longest wait, and the latest grant that is sure to arrive in time.
Millis max_timed_wait(Millis timeout) {
  return timeout - std::min(timeout / 10, Millis{500});
}

Millis max_timed_grant(Millis timeout) {
  return timeout - std::min(timeout / 25, Millis{200});
}

Reply timed_out(Millis timeout) {
  return Reply::error("ERR no lock within " + format_duration(max_timed_wait(timeout)) +
                      ", and StackExchange.Redis is assumed to drop replies after " +
                      format_duration(timeout) +
                      "; use REDLOCK.REQUEST. If the clients' timeout is longer, start the agent with "
                      "--client-timeout, or connect with setlib=false");
}

std::optional<Millis> read_time(std::string_view text) {
  constexpr std::int64_t kMaxMillis = 1'000'000'000'000;
  const auto value = parse_number<std::int64_t>(text);
  if (!value || *value < 0 || *value > kMaxMillis) return std::nullopt;
  return Millis{*value};
}

// Returns the minimum size of the command, including its name; 0 if there is no such command.
std::size_t min_size_of(const std::string& command) {
  if (command == "REDLOCK.INSPECT" || command == "INCR") return 2;
  if (command == "REDLOCK.REQUEST") return 4;
  return command == "REDLOCK.ACQUIRE" || command == "REDLOCK.RELEASE" || command == "REDLOCK.FENCE" ||
                 command == "REDLOCK.CANCEL"
             ? 3
             : 0;
}

bool has_options(const std::string& command) {
  return command == "REDLOCK.ACQUIRE" || command == "REDLOCK.REQUEST";
}

keeper::Leases::Released reply_to_release(OnReply answer) {
  return [answer = std::move(answer)](const expected<bool, std::string>& had) {
    answer(had ? Reply::integer(*had ? 1 : 0) : Reply::error(had.error()));
  };
}

Reply reply_of(const keeper::Requests::Status& status) {
  constexpr std::array kStates{"waiting", "held", "timeout", "lost", "cancelled", "resuming"};
  Reply state = Reply::bulk(kStates.at(static_cast<std::size_t>(status.state)));
  if (status.state != keeper::Requests::State::held) return Reply::array({std::move(state)});
  return Reply::array({std::move(state), Reply::bulk(status.token.to_string()),
                       status.fencing == core::kNoFencing ? Reply::nil() : Reply::integer(status.fencing),
                       Reply::integer(status.valid_for.count())});
}

}  // namespace

struct OwnCommands::Wanted {
  AcquireOptions options{};
  Arguments keys{};
  bool shared = false;
  std::optional<int> permits{};
  std::optional<std::string> channel{};
  std::optional<std::string> ticket{};
};

// For REDLOCK.ACQUIRE and REDLOCK.REQUEST.
expected<OwnCommands::Wanted, std::string> OwnCommands::read_wanted(const Arguments& args) {
  using Wrong = unexpected<std::string>;
  const std::string command = upper(args.front());
  const std::size_t first_option = min_size_of(command);
  if (!has_options(command) || args.size() < first_option) return Wrong(wrong_number(args).text);
  const bool is_request = command == "REDLOCK.REQUEST";
  const auto ttl = read_time(args[first_option - 1]);
  if (!ttl) return Wrong("ERR the TTL must be a number of milliseconds");
  Wanted wanted;
  wanted.keys.push_back(args[1]);
  wanted.options.ttl = *ttl;
  wanted.options.wait = Millis{0};
  for (std::size_t i = first_option; i < args.size(); ++i) {
    const std::string option = upper(args[i]);
    const bool has_value = i + 1 < args.size();
    if (option == "FENCE") {
      wanted.options.fencing = true;
    } else if (option == "SHARED") {
      wanted.shared = true;
    } else if (option == "PERMITS" && has_value && parse_number<int>(args[i + 1])) {
      wanted.permits = parse_number<int>(args[++i]);
    } else if (option == "AND" && has_value) {
      wanted.keys.push_back(args[++i]);
    } else if (option == "WAIT" && has_value && read_time(args[i + 1])) {
      wanted.options.wait = read_time(args[++i]);
    } else if (option == "NOTE" && has_value) {
      wanted.options.note = args[++i];
    } else if (option == "NOTIFY" && has_value && is_request) {
      wanted.channel = args[++i];
    } else if (option == "RESUME" && has_value && is_request) {
      wanted.ticket = args[++i];
    } else {
      return Wrong("ERR syntax error; " + command +
                   (is_request ? " name id ttl [NOTIFY channel] [RESUME ticket]" : " name ttl") +
                   " [WAIT ms] [FENCE] [NOTE text] [SHARED | PERMITS n | AND name ...]");
    }
  }
  if (int{wanted.shared} + int{wanted.permits.has_value()} + int{wanted.keys.size() > 1} > 1)
    return Wrong("ERR use only one of these options: SHARED, PERMITS, AND");
  return wanted;
}

bool OwnCommands::waits(const Arguments& args) {
  if (args.size() < 3 || args.front().size() > 16) return false;
  const std::string command = upper(args.front());
  if (command != "REDLOCK.ACQUIRE") return command == "BLPOP" || command == "BRPOP";
  const auto wanted = read_wanted(args);
  return wanted && wanted->options.wait != Millis{0};
}

Arguments OwnCommands::keys_of(const Arguments& args) {
  if (auto wanted = read_wanted(args)) return std::move(wanted->keys);
  return {args[1]};
}

CommandOrder::Traits OwnCommands::traits_of(std::uint32_t database, const Arguments& args) const {
  const auto wanted = read_wanted(args);
  if (!wanted) return {};
  const std::string name = stored_name(LockPlace{database, args[1]}.name());
  if (upper(args.front()) == "REDLOCK.REQUEST")
    return {.acquires = wanted->ticket.value_or("").empty() && !requests_.knows(name, args[2])};
  const bool is_plain = wanted->keys.size() == 1 && !wanted->shared && !wanted->permits;
  return {.waits = wanted->options.wait != Millis{0}, .acquires = true, .queue = is_plain ? name : ""};
}

CommandOrder::Abort OwnCommands::execute(const Caller& caller, const Arguments& args, OnReply answer) {
  const std::string command = upper(args.front());
  const std::size_t min_size = min_size_of(command);
  if (min_size == 0) {
    answer(Reply::error("ERR unknown command '" + args.front() +
                        "'; expected REDLOCK.ACQUIRE, REDLOCK.RELEASE, REDLOCK.REQUEST, REDLOCK.CANCEL, "
                        "REDLOCK.FENCE or REDLOCK.INSPECT"));
  } else if (args.size() < min_size || (args.size() > min_size && !has_options(command))) {
    answer(wrong_number(args));
  } else if (auto refusal =
                 keeper::refusal_of_size(std::ranges::max(keys_of(args), {}, &std::string::size))) {
    answer(Reply::error(std::move(*refusal)));
  } else if (!has_options(command)) {
    on_one_lock(caller, command, args, std::move(answer));
  } else if (old_server_) {
    answer(Reply::error("ERR " + command +
                        " is not available with --also; use SET until all clients have "
                        "migrated, then restart the agent without --also"));
  } else if (command == "REDLOCK.REQUEST") {
    answer(request(caller, args));
  } else {
    return acquire(caller, args, answer);
  }
  return {};
}

void OwnCommands::on_one_lock(const Caller& caller, const std::string& command, const Arguments& args,
                              OnReply answer) {
  const auto name = LockName::make(stored_name(LockPlace{caller.database, args[1]}.name()));
  if (!name) return answer(Reply::error(keeper::error_text(name.error())));
  if (command == "REDLOCK.RELEASE") return release(*name, args[2], std::move(answer));
  if (command == "REDLOCK.CANCEL")
    return requests_.cancel(*name, args[2], reply_to_release(std::move(answer)));
  command == "REDLOCK.INSPECT" ? inspect(*name, std::move(answer)) : fence(*name, args, answer);
}

expected<keeper::Leases::Request, std::string> OwnCommands::lease_for(const Wanted& wanted,
                                                                      const Caller& caller) const {
  using Wrong = unexpected<std::string>;
  Arguments keys = wanted.keys;
  for (std::string& key : keys) key = stored_name(LockPlace{caller.database, key}.name());
  if (const auto first = LockName::make(keys.front()); !first)
    return Wrong(keeper::error_text(first.error()));
  if (auto refusal = keeper::refusal_of_ttl(keeper_.nodes.config(), keys.front(), wanted.options.ttl.value()))
    return Wrong(std::move(*refusal));
  if (const auto error = validate(wanted.options, options_)) return Wrong(keeper::error_text(*error));
  auto names = core::distinct_names(keys);
  const auto sharing = core::sharing_of(wanted.shared, wanted.permits);
  if (!names || !sharing) return Wrong(keeper::error_text(names ? sharing.error() : names.error()));
  return keeper::Leases::Request{std::move(*names), wanted.options, *sharing, {}, caller.holder};
}

// The agent cannot tell a client that has timed out from one that holds the lock in silence, so it must never
// end such a lease. Instead it grants none that may come too late.
CommandOrder::Abort OwnCommands::acquire(const Caller& caller, const Arguments& args, const OnReply& answer) {
  auto request = read_wanted(args).and_then([&](const Wanted& wanted) { return lease_for(wanted, caller); });
  if (!request) {
    answer(Reply::error(std::move(request.error())));
    return {};
  }
  const auto age = [this, arrived = caller.arrived] {
    return std::chrono::floor<Millis>(core::elapsed(arrived, keeper_.nodes.now()));
  };
  const Millis wait = request->options.wait.value_or(Millis{0});
  request->options.wait =
      std::max((caller.times_out ? std::min(wait, max_timed_wait(client_timeout)) : wait) - age(), Millis{0});
  // Earlier commands of the connection may have used up the wait. A free lock is still granted, but a stall
  // is not ridden out.
  if (wait > Millis{0}) request->options.try_timeout = options_.min_node_timeout;
  const auto done = [=, this, name = request->names.front(),
                     fenced = request->options.fencing](const auto& lease) {
    if (!lease) return answer(Reply::error(lease.error()));
    if (!*lease)
      return answer(caller.times_out && wait > client_timeout ? timed_out(client_timeout) : Reply::nil());
    if (caller.times_out && age() > max_timed_grant(client_timeout)) {
      keeper_.leases.release(name, (*lease)->token, [](const auto&) {});
      return answer(timed_out(client_timeout));
    }
    Reply token = Reply::bulk((*lease)->token.to_string());
    answer(fenced ? Reply::array({std::move(token), Reply::integer((*lease)->fencing)}) : token);
  };
  const std::uint64_t call = keeper_.leases.acquire(caller.client, std::move(*request), done);
  return [this, client = caller.client, call] { keeper_.leases.cancel(client, call); };
}

Reply OwnCommands::request(const Caller& caller, const Arguments& args) {
  const auto wanted = read_wanted(args);
  if (!wanted) return Reply::error(wanted.error());
  const std::string& id = args[2];
  if (id.empty() || id.size() > kMaxIdBytes)
    return Reply::error("ERR the request ID has " + std::to_string(id.size()) +
                        " bytes; use a unique string of 1 to " + std::to_string(kMaxIdBytes) +
                        " bytes, such as a UUID");
  if (wanted->channel && wanted->channel->size() > kMaxIdBytes)
    return Reply::error("ERR the channel after NOTIFY has " + std::to_string(wanted->channel->size()) +
                        " bytes; the maximum is " + std::to_string(kMaxIdBytes));
  auto lease = lease_for(*wanted, caller);
  if (!lease) return Reply::error(std::move(lease.error()));
  const auto ticket = wanted->ticket ? read_ticket(*wanted->ticket, id, *lease) : std::nullopt;
  if (wanted->ticket && !ticket)
    return Reply::error(
        "ERR the ticket after RESUME is not for this name, ID and kind of lock; pass an empty string at "
        "first, and then the last element of the 'held' reply");
  std::function<void()> notify;
  if (wanted->channel)
    notify = [this, message = keeper::Message{*wanted->channel, id}] { publish_(message); };
  const auto status = requests_.ask(caller.client, id, *lease, std::move(notify), ticket);
  if (!status) return Reply::error(status.error());
  Reply reply = reply_of(*status);
  if (ticket && status->state == keeper::Requests::State::held)
    reply.parts.push_back(Reply::bulk(ticket_text(status->ticket.value(), id, *lease)));
  return reply;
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
  keeper_.leases.release(name, *parsed, reply_to_release(std::move(answer)));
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
    const Millis left = std::max(state.left, seen->key_ttl);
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
