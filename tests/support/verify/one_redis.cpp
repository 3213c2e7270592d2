// Follows all states that one Redis could be in. A command is only executed when its answer arrives, together
// with any others that are under way. If no state is left, the history is wrong.
#include "tests/support/verify/one_redis.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>

namespace redlock::verify {
namespace {

using Kind = Command::Kind;
using Answer = Command::Answer;

constexpr int kFree = 0;
constexpr int kLibrary = 1;

struct Key {
  int value = kFree;
  TrueTime sure{0};  // it does not expire before
  TrueTime born{0};  // when its take was sent
  friend auto operator<=>(const Key&, const Key&) = default;
};

struct State {
  Key key;
  Key ghost;  // a lock that may come back
  // The commands under way that are executed.
  std::set<std::size_t> writes{};
  std::set<std::size_t> reads{};
};

// Leaves out a state if another one differs only in that it has executed more reads.
class States {
 public:
  bool add(const State& state) {
    auto& known = reads_[{state.key, state.ghost, state.writes}];
    const auto covers = [](const auto& a, const auto& b) {
      return std::includes(a.begin(), a.end(), b.begin(), b.end());
    };
    if (std::any_of(known.begin(), known.end(),
                    [&](const auto& reads) { return covers(reads, state.reads); }))
      return false;
    std::erase_if(known, [&](const auto& reads) { return covers(state.reads, reads); });
    known.push_back(state.reads);
    return true;
  }

  [[nodiscard]] std::vector<State> all() const {
    std::vector<State> states;
    for (const auto& [rest, known] : reads_)
      for (const auto& reads : known)
        states.push_back({std::get<0>(rest), std::get<1>(rest), std::get<2>(rest), reads});
    return states;
  }

 private:
  std::map<std::tuple<Key, Key, std::set<std::size_t>>, std::vector<std::set<std::size_t>>> reads_;
};

struct Numbered : Command {
  int from = kFree;
  int to = kFree;
  bool met_holder = false;  // in some state that explains its answer
  [[nodiscard]] bool is_refusal() const {
    return answer == Answer::foreign || (kind == Kind::take && answer == Answer::no);
  }
  [[nodiscard]] bool only_reads() const { return kind == Kind::get || answer != Answer::yes; }
  [[nodiscard]] TrueTime end() const { return sent + ttl; }
};

class Model {
 public:
  Model(std::vector<Numbered> commands, bool has_ghosts)
      : commands_(std::move(commands)), has_ghosts_(has_ghosts) {}

  // Returns the first command whose answer cannot be explained.
  std::optional<std::size_t> check() {
    std::vector<std::tuple<TrueTime, bool, std::size_t>> events;
    for (std::size_t i = 0; i < commands_.size(); ++i) {
      events.emplace_back(commands_[i].sent, false, i);
      if (commands_[i].answer != Answer::unknown) events.emplace_back(commands_[i].answered, true, i);
    }
    std::sort(events.begin(), events.end());
    for (const auto& [at, is_answer, i] : events) {
      now_ = at;
      is_answer ? answer(i) : send(i);
      if (states_.empty()) return i;
    }
    return std::nullopt;
  }

  [[nodiscard]] std::size_t excused() const { return excused_; }

 private:
  void send(std::size_t i) {
    const Numbered& command = commands_[i];
    if (command.answer != Answer::unknown) {
      open_.insert(i);
    } else if (command.kind == Kind::take) {
      Key& key =
          doubtful_takes_.try_emplace(command.to, Key{command.to, command.end(), command.sent}).first->second;
      key.sure = std::min(key.sure, command.end());
    } else if (command.kind != Kind::get) {
      doubtful_.emplace(command.from, i);
    }
  }

  void answer(std::size_t i) {
    States seen;
    States after;
    std::vector<State> todo = std::move(states_);
    while (!todo.empty()) {
      State state = std::move(todo.back());
      todo.pop_back();
      // Times that have passed are all the same.
      for (Key* key : {&state.key, &state.ghost})
        if (key->value != kFree) key->sure = std::max(key->sure, now_);
      // A read changes nothing, so it is executed as soon as it fits.
      for (const std::size_t other : open_) {
        if (!commands_[other].only_reads() || !execute(commands_[other], state.key)) continue;
        state.reads.insert(other);
        if (state.key.value != kFree) commands_[other].met_holder = true;
      }
      if (!seen.add(state)) continue;
      if (state.reads.erase(i) + state.writes.erase(i) == 1) {
        after.add(state);
      } else {
        follow(state, todo);
      }
    }
    open_.erase(i);
    if (commands_[i].is_refusal() && !commands_[i].met_holder) ++excused_;
    states_ = after.all();
  }

  // Adds the states that one command, or the passing of time, makes of this one.
  void follow(const State& state, std::vector<State>& todo) const {
    const Key& key = state.key;
    const auto add = [&](Key next, Key ghost) { todo.push_back({next, ghost, state.writes, state.reads}); };
    for (const std::size_t i : open_) {
      if (commands_[i].only_reads() || state.writes.contains(i)) continue;
      if (const auto next = execute(commands_[i], key)) {
        add(*next, state.ghost);
        todo.back().writes.insert(i);
      }
    }
    if (key.value == kFree) {
      if (state.ghost.value != kFree) add(state.ghost, {});
      for (const auto& [value, taken] : doubtful_takes_)
        if (is_wanted(value)) add(taken, state.ghost);
      return;
    }
    if (key.sure <= now_) add({}, state.ghost);
    bool may_seem_free = false;
    std::map<int, TrueTime> soonest;  // by the new value. A key that may end sooner explains more
    for (auto [one, end] = doubtful_.equal_range(key.value); one != end; ++one) {
      const Numbered& command = commands_[one->second];
      if (key.born > command.answered) continue;  // it was about an earlier lock with this value
      const bool shortens = !command.never_shortens && command.ttl >= TrueTime{0} && command.end() < key.sure;
      may_seem_free = may_seem_free || command.kind == Kind::release || (shortens && command.end() <= now_);
      if (command.kind != Kind::extend) continue;
      TrueTime& sure = soonest.try_emplace(command.to, key.sure).first->second;
      if (shortens) sure = std::min(sure, command.end());
    }
    if (may_seem_free) add({}, has_ghosts_ ? key : Key{});
    for (const auto& [value, sure] : soonest) add({value, sure, key.born}, state.ghost);
  }

  // Whether a lock with this value could explain an answer that is under way.
  [[nodiscard]] bool is_wanted(int value) const {
    return doubtful_.contains(value) || std::any_of(open_.begin(), open_.end(), [&](std::size_t i) {
             return commands_[i].from == value ||
                    (commands_[i].kind == Kind::take && commands_[i].answer == Answer::no);
           });
  }

  // Returns the key after the command, if Redis would have given this answer.
  static std::optional<Key> execute(const Numbered& command, const Key& key) {
    const auto unchanged = [&](bool fits) { return fits ? std::optional(key) : std::nullopt; };
    const bool is_free = key.value == kFree;
    const bool is_yes = command.answer == Answer::yes;
    if (command.kind == Kind::take || command.kind == Kind::hold) {
      if (!is_yes) return unchanged(!is_free || command.meets_keys);
      return is_free ? std::optional(Key{command.to, command.end(), command.sent}) : std::nullopt;
    }
    if (command.answer == Answer::foreign)
      return unchanged(key.value == kLibrary || (is_free && command.meets_keys));
    if (command.kind == Kind::get) return unchanged(key.value == (is_yes ? command.from : kFree));
    if (!is_yes || key.value != command.from) return unchanged(!is_yes && key.value != command.from);
    if (command.kind == Kind::release) return Key{};
    if (command.never_shortens) return Key{command.to, std::max(key.sure, command.end()), key.born};
    return Key{command.to, command.ttl < TrueTime{0} ? key.sure : command.end(), key.born};
  }

  std::vector<Numbered> commands_;
  bool has_ghosts_;
  TrueTime now_{0};
  std::size_t excused_ = 0;
  std::vector<State> states_{State{}};
  std::set<std::size_t> open_;
  std::map<int, Key> doubtful_takes_;         // by value
  std::multimap<int, std::size_t> doubtful_;  // extensions and releases, by the value that they expect
};

// Numbers the values. Readers of the library may hold a lock together, so holds that overlap become one.
std::vector<Numbered> numbered(std::vector<Command> commands) {
  std::stable_sort(commands.begin(), commands.end(),
                   [](const auto& a, const auto& b) { return a.sent < b.sent; });
  std::map<std::string, int> numbers;
  const auto number = [&](const std::string& value) {
    return numbers.try_emplace(value, kLibrary + 1 + static_cast<int>(numbers.size())).first->second;
  };
  std::vector<Numbered> all;
  std::optional<std::size_t> hold;
  for (const Command& command : commands) {
    if (command.kind != Kind::hold) {
      const int value = number(command.value);
      all.push_back({command, command.kind == Kind::take ? kFree : value,
                     command.kind == Kind::extend ? number(command.next) : value});
    } else if (hold && command.sent <= all[*hold].end()) {
      all[*hold].ttl = std::max(all[*hold].ttl, command.sent + command.ttl - all[*hold].sent);
    } else {
      hold = all.size();
      all.push_back({command, kFree, kLibrary});
      all.back().answered = command.sent;
      all.back().answer = Answer::yes;
    }
  }
  return all;
}

std::string line_of(const Command& command) {
  constexpr const char* kKinds[] = {"take", "get", "extend", "release", "hold"};
  constexpr const char* kAnswers[] = {"yes", "no", "foreign", "unknown"};
  return "\n  " + seconds(command.sent) + " .. " + seconds(command.answered) + "  " + command.who + " " +
         kKinds[static_cast<int>(command.kind)] + " " + command.value +
         (command.kind == Kind::extend ? " -> " + command.next : "") +
         (command.ttl > TrueTime{0} ? " for " + seconds(command.ttl) : "") + ": " +
         kAnswers[static_cast<int>(command.answer)];
}

}  // namespace

std::vector<std::string> breaches(const std::vector<Command>& commands, Excused* excused) {
  constexpr std::size_t kShown = 14;
  std::map<std::string, std::vector<Command>> by_name;
  for (const Command& command : commands) by_name[command.name].push_back(command);
  std::vector<std::string> found;
  for (auto& [name, list] : by_name) {
    const std::vector<Numbered> all = numbered(std::move(list));
    Model model(all, false);
    auto wrong = model.check();
    const bool needs_ghosts = wrong.has_value();
    if (needs_ghosts) wrong = (model = Model(all, true)).check();
    if (excused != nullptr)
      *excused = {excused->refusals + model.excused(), excused->returns + (needs_ghosts && !wrong ? 1 : 0)};
    if (!wrong) continue;
    const Command& command = all[*wrong];
    const bool gets_it =
        (command.kind == Kind::take || command.kind == Kind::hold) && command.answer == Answer::yes;
    std::string text = (gets_it ? "A1: two clients have " : "A2: no Redis answers so about ") + name +
                       line_of(command) + "\nafter";
    for (std::size_t i = *wrong - std::min(*wrong, kShown); i < all.size() && all[i].sent <= command.answered;
         ++i)
      if (i != *wrong) text += line_of(all[i]);
    found.push_back(std::move(text));
  }
  return found;
}

}  // namespace redlock::verify
