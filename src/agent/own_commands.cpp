#include "agent/own_commands.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "core/messages/holder_note.h"

namespace redlock::agent {
namespace {

std::optional<Millis> read_time(std::string_view text) {
  constexpr std::int64_t kLongest = 1'000'000'000'000;
  const auto value = read_number<std::int64_t>(text);
  if (!value || *value < 0 || *value > kLongest) return std::nullopt;
  return Millis{*value};
}

struct Wanted {
  AcquireOptions options;
  bool fenced = false;
};
expected<Wanted, std::string> read_wanted(const Words& words) {
  const auto ttl = read_time(words[2]);
  if (!ttl) return unexpected<std::string>("ERR the ttl is a number of milliseconds");
  Wanted wanted;
  wanted.options.ttl = *ttl;
  wanted.options.wait = Millis{0};
  for (std::size_t i = 3; i < words.size(); ++i) {
    const std::string option = upper(words[i]);
    if (option == "FENCE") {
      wanted.fenced = wanted.options.fencing = true;
    } else if (option == "WAIT" && i + 1 < words.size() && read_time(words[i + 1])) {
      wanted.options.wait = read_time(words[++i]);
    } else if (option == "NOTE" && i + 1 < words.size()) {
      wanted.options.note = words[++i];
    } else {
      return unexpected<std::string>(
          "ERR syntax error; REDLOCK.ACQUIRE name ttl [WAIT ms] [FENCE] [NOTE text]");
    }
  }
  return wanted;
}

}  // namespace

bool OwnCommands::waits(const Words& words) {
  if (words.size() < 3 || upper(words.front()) != "REDLOCK.ACQUIRE") return false;
  const auto wanted = read_wanted(words);
  return wanted && wanted->options.wait != Millis{0};
}

void OwnCommands::execute(Caller caller, const Words& words, Answer answer) {
  const std::string command = upper(words.front());
  if (command != "REDLOCK.ACQUIRE" && command != "REDLOCK.RELEASE" && command != "REDLOCK.INSPECT")
    return answer(Reply::error("ERR unknown command '" + words.front() +
                               "'; there are REDLOCK.ACQUIRE, REDLOCK.RELEASE and REDLOCK.INSPECT"));
  const bool fits = command == "REDLOCK.ACQUIRE" ? words.size() >= 3
                                                 : words.size() == (command == "REDLOCK.RELEASE" ? 3 : 2);
  if (!fits) return answer(wrong_number(words));
  const auto name = LockName::make(LockPlace{caller.database, words[1]}.name());
  if (!name) return answer(Reply::error(keeper::error_text(name.error())));
  if (command == "REDLOCK.ACQUIRE") return acquire(caller.client, *name, words, std::move(answer));
  command == "REDLOCK.RELEASE" ? release(*name, words[2], std::move(answer))
                               : inspect(*name, std::move(answer));
}

void OwnCommands::acquire(std::uint64_t client, const LockName& name, const Words& words, Answer answer) {
  if (old_server_)
    return answer(Reply::error(
        "ERR REDLOCK.ACQUIRE does not lock on the server of --also; use SET until all clients have "
        "moved, and the agent runs without --also"));
  auto wanted = read_wanted(words);
  if (!wanted) return answer(Reply::error(std::move(wanted.error())));
  if (const auto fault = validate(wanted->options, options_))
    return answer(Reply::error(keeper::error_text(*fault)));
  keeper_.leases.acquire(
      client, name, wanted->options,
      [answer = std::move(answer), fenced = wanted->fenced](const auto& lease) {
        if (!lease) return answer(Reply::error(lease.error()));
        if (!*lease) return answer(Reply::nil());
        Reply token = Reply::bulk((*lease)->token.to_string());
        answer(fenced ? Reply::array({std::move(token), Reply::integer((*lease)->fencing)}) : token);
      });
}

void OwnCommands::release(const LockName& name, const std::string& token, Answer answer) {
  const auto parsed = Token::parse(token);
  if (!parsed) return answer(Reply::error("ERR " + parsed.error()));
  keeper_.leases.release(name, *parsed, [answer = std::move(answer)](const expected<bool, std::string>& had) {
    answer(had ? Reply::integer(*had ? 1 : 0) : Reply::error(had.error()));
  });
}

void OwnCommands::inspect(const LockName& name, Answer answer) {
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
    const Millis left = seen->is_long ? state.left : seen->key_life;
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

void OwnCommands::publish_loss(const std::string& name, Token token) const {
  for (const auto& [client, hear] : hear_) hear(LockPlace::of(name).key + " " + token.to_string());
}

void OwnCommands::end(std::uint64_t client) {
  hear_.erase(client);
  keeper_.leases.end(client);
}

}  // namespace redlock::agent
