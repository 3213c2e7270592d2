// Runs the state machine of `redlock run` through every sequence of up to five events, in a model of the
// processes, the warden and the terminal. Each promise() states something that docs/use/run.md or the man
// page guarantees.
#include "cli/run/supervision.h"

#include <gtest/gtest.h>

#include <set>

namespace redlock::cli {
namespace {

using namespace std::chrono_literals;
using Millis = Supervision::Millis;
using Kind = Supervision::Action::Kind;
using Foreground = Supervision::Foreground;

constexpr Millis kTtl = 10s;
constexpr EndPlan kPlan{.grace = 1s, .kill_margin = 500ms};

// The command has a worker in its process group, and a daemon in a session of its own. They survive
// every signal but SIGKILL, and exit only in events of their own. An event returns false if it cannot happen
// in the current state.
class World {
 public:
  World(const Supervision::Limits& limits, Foreground foreground)
      : limits_(limits),
        state_(limits, 0ms),
        foreground_(foreground),
        may_have_terminal_(limits.wants_terminal) {
    execute(state_.on_start(facts()));
    react();
  }

  bool signal(int number) {
    if (number == SIGCONT && std::exchange(suspended_, false) && std::exchange(suspended_itself_, false))
      execute(state_.on_resumed(facts()));
    pending_.insert(number);
    return true;
  }
  bool command_exits() { return exit_by(0); }
  bool command_dies_of_last_signal() { return last_signal_ != 0 && exit_by(last_signal_); }
  bool command_crashes() { return exit_by(SIGKILL); }
  bool command_stops(int number) {
    if (!command_ || stopped_ || (number == SIGTTIN && foreground_ == Foreground::command)) return false;
    stopped_ = true;
    may_have_terminal_ = may_have_terminal_ || number == SIGTTIN;
    change_ = {.stopped = true, .signal = number};
    return true;
  }
  bool worker_exits() { return std::exchange(worker_, false); }
  bool daemon_exits() { return std::exchange(daemon_, false); }
  bool group_changes_user() { return group_lives() && !std::exchange(foreign_, true); }
  bool run_is_suspended() { return !std::exchange(suspended_, true); }
  bool shell_moves_terminal() {
    foreground_ = foreground_ == Foreground::other ? Foreground::supervisor : Foreground::other;
    return true;
  }
  bool lease_lasts(Millis time) {
    if (suspended_ || expiry_ <= now_ || expiry_ == now_ + time) return false;
    expiry_ = now_ + time;
    return true;
  }
  // Time passes without an extension. The supervisor and the warden wake up only when they have asked to.
  bool only_left(Millis rest) {
    const Millis until = deadline() - rest;
    if (until <= now_) return false;
    while (now_ < until && !finished()) {
      const Millis wake = suspended_ ? Millis::max() : now_ + std::max(state_.next_check(facts()), 1ms);
      const Millis term = warden_.term || warden_.kill ? Millis::max() : timers_.term.value_or(Millis::max());
      const Millis kill = warden_.kill ? Millis::max() : timers_.kill;
      now_ = std::max(now_, std::min({until, wake, term, kill}));
      warden_.term = warden_.term || now_ >= term;
      warden_.kill = warden_.kill || now_ >= kill;
      if ((group_lives() || daemon_) && (now_ >= term || now_ >= kill))
        terminate(now_ >= kill ? SIGKILL : SIGTERM);
      if (now_ >= wake) react();
      check_deadlines();
    }
    return true;
  }

  // One round of the loop in Supervisor::run(), and another for each SIGCHLD that it causes.
  void react() {
    if (suspended_ || finished()) return;
    for (const int number : std::exchange(pending_, {})) deliver(number);
    for (bool again = true; again && !finished();) {
      if (const auto change = std::exchange(change_, std::nullopt))
        execute(change->stopped ? state_.on_stopped(change->signal, facts())
                                : state_.on_exited(*change, facts()));
      if (suspended_) return;
      const bool lived = group_lives() || daemon_;
      was_late_ = was_late_ || (works() && deadline() - now_ <= kPlan.term_at());
      execute(state_.on_check(facts()));
      has_waited_ = has_waited_ || (!command_ && !is_abnormal() && works());
      again = lived != (group_lives() || daemon_);
    }
    timers_ = state_.warden_deadlines(facts());
    check_deadlines();
    check_release();
  }

  [[nodiscard]] bool finished() const { return state_.finished(); }
  [[nodiscard]] const char* violation() const { return violation_; }

 private:
  void promise(bool kept, const char* text) {
    if (!kept && violation_ == nullptr) violation_ = text;
  }
  [[nodiscard]] bool group_lives() const { return command_ || worker_; }
  [[nodiscard]] bool is_abnormal() const { return !command_ && (exit_code_ > 128 || asked_ || hung_up_); }
  [[nodiscard]] Millis deadline() const {
    return std::min(expiry_, limits_.max_hold.value_or(Millis::max()));
  }
  [[nodiscard]] Supervision::Facts facts() const {
    using enum Supervision::Group;
    const auto group = !group_lives() && !change_ ? gone : foreign_ ? another_user : alive;
    return {now_,
            std::max(expiry_ - now_, 0ms),
            group,
            group != gone || daemon_,
            foreground_,
            warden_,
            group == gone && daemon_,
            false,
            group != gone};
  }

  bool exit_by(int number) {
    if (!std::exchange(command_, false)) return false;
    exit_code_ = number == 0 ? 3 : 128 + number;
    change_ = {.signal = number, .exit_code = exit_code_};
    asked_ = asked_ || (number != 0 && number != SIGKILL);
    return true;
  }

  void deliver(int number) {
    const auto actions = state_.on_signal(number, false, facts());
    if (number == SIGCONT) return execute(actions);
    promise(!actions.empty() && actions[0].kind == Kind::signal_group && actions[0].signal == number,
            "signals are forwarded to the group");
    asked_ =
        asked_ || number == SIGTERM || number == SIGINT || (number == SIGHUP && !group_lives() && !change_);
    last_signal_ = number;
    hung_up_ = hung_up_ || number == SIGHUP;
  }

  void terminate(int number) {
    promise(told_at_ || killed_ || is_abnormal() || deadline() - now_ <= kPlan.term_at(),
            "a command with a healthy lease is not terminated");
    if (number == SIGTERM) {
      promise(!told_at_, "an expiring lease causes only one SIGTERM");
      told_at_ = now_;
      return;
    }
    promise(
        killed_ || deadline() - now_ <= kPlan.kill_margin || (told_at_ && now_ >= *told_at_ + kPlan.grace),
        "the grace period lasts as long as the lease allows");
    killed_ = true;
    daemon_ = false;
    if (foreign_) return;
    worker_ = false;
    exit_by(SIGKILL);
  }

  void execute(const Supervision::Actions& actions) {
    for (const auto& [kind, number] : actions) {
      if ((kind == Kind::signal_group || kind == Kind::signal_all) && number == SIGCONT) {
        promise(now_ < deadline(), "a stopped command does not continue without a lease");
        stopped_ = false;
      } else if (kind == Kind::signal_all) {
        terminate(number);
      } else if (kind == Kind::give_terminal) {
        promise(may_have_terminal_ && foreground_ == Foreground::supervisor,
                "a background job leaves the terminal alone");
        foreground_ = Foreground::command;
      } else if (kind == Kind::take_terminal) {
        promise(foreground_ == Foreground::command, "the terminal is never taken from the user's shell");
        foreground_ = Foreground::supervisor;
      } else if (kind == Kind::suspend_self || kind == Kind::suspend_job) {
        promise(stopped_ && foreground_ != Foreground::command,
                "run stops only with its command, and returns the terminal");
        suspended_ = suspended_itself_ = true;
      }
    }
  }

  void check_deadlines() {
    if (!(group_lives() || daemon_) || finished()) return;
    promise(killed_ || deadline() - now_ > kPlan.kill_margin,
            "the group gets SIGKILL before the lease expires");
    promise(killed_ || told_at_ || deadline() - now_ > kPlan.grace, "the group gets SIGTERM first");
    promise(killed_ || !told_at_ || now_ <= *told_at_ + kPlan.grace || (suspended_ && !is_terminated()),
            "SIGKILL follows after the grace period");
  }

  [[nodiscard]] bool is_terminated() const { return was_late_ || warden_.term || warden_.kill; }
  [[nodiscard]] bool works() const {
    const bool needs_all = is_abnormal() || is_terminated() || now_ >= deadline() || limits_.background;
    return command_ || worker_ || (daemon_ && needs_all);
  }

  void check_release() {
    const auto& outcome = state_.outcome();
    const bool terminated = is_terminated();
    const bool works = this->works();
    if (!finished()) return promise(works, "run releases its lock once the work is over");
    promise(!works || (foreign_ && now_ >= expiry_ && outcome.survived),
            "run keeps its lock until the work is over");
    promise(outcome.lost == (terminated || now_ >= deadline()), "exit code 76 means that run lost its lock");
    promise(
        outcome.lost || (limits_.background && asked_) ||
            (has_waited_ && asked_ ? outcome.change.exit_code > 128 : outcome.change.exit_code == exit_code_),
        "run returns the command's exit code, unless a signal has ended the remaining work");
    promise((outcome.asked_to_end != 0) == asked_, "only a request to terminate cancels --at-least");
    promise(outcome.interrupt == 0, "a signal from kill() does not interrupt the script around run");
    promise(foreground_ != Foreground::command, "the terminal is returned");
  }

  Supervision::Limits limits_;
  Supervision state_;
  Foreground foreground_;
  bool may_have_terminal_;
  Millis now_{0}, expiry_ = kTtl;
  bool command_ = true, worker_ = true, daemon_ = true;
  bool stopped_ = false, foreign_ = false, suspended_ = false, suspended_itself_ = false;
  std::set<int> pending_;
  std::optional<Child::Change> change_;  // what waitpid() would report
  Supervision::Deadlines timers_;
  Warden::Sent warden_;
  std::optional<Millis> told_at_;
  bool killed_ = false, asked_ = false, was_late_ = false, hung_up_ = false, has_waited_ = false;
  int last_signal_ = 0, exit_code_ = 0;
  const char* violation_ = nullptr;
};

const std::pair<const char*, bool (*)(World&)> kEvents[] = {
    {"SIGTERM", [](World& w) { return w.signal(SIGTERM); }},
    {"SIGHUP", [](World& w) { return w.signal(SIGHUP); }},
    {"SIGINT", [](World& w) { return w.signal(SIGINT); }},
    {"SIGUSR1", [](World& w) { return w.signal(SIGUSR1); }},
    {"SIGCONT", [](World& w) { return w.signal(SIGCONT); }},
    {"SIGSTOP", [](World& w) { return w.run_is_suspended(); }},
    {"command exits", [](World& w) { return w.command_exits(); }},
    {"command dies of the signal", [](World& w) { return w.command_dies_of_last_signal(); }},
    {"command crashes", [](World& w) { return w.command_crashes(); }},
    {"^Z", [](World& w) { return w.command_stops(SIGTSTP); }},
    {"command reads the terminal", [](World& w) { return w.command_stops(SIGTTIN); }},
    {"command gets SIGSTOP", [](World& w) { return w.command_stops(SIGSTOP); }},
    {"worker exits", [](World& w) { return w.worker_exits(); }},
    {"daemon exits", [](World& w) { return w.daemon_exits(); }},
    {"sudo", [](World& w) { return w.group_changes_user(); }},
    {"shell moves the terminal", [](World& w) { return w.shell_moves_terminal(); }},
    {"lease is extended", [](World& w) { return w.lease_lasts(kTtl); }},
    {"lease is broken", [](World& w) { return w.lease_lasts(0ms); }},
    {"lease nearly expires", [](World& w) { return w.only_left(800ms); }},
    {"lease expires", [](World& w) { return w.only_left(0ms); }},
};

// Returns the first sequence that violates a promise, or an empty string.
std::string explore(const World& world, int depth, long& sequences) {
  ++sequences;
  if (world.violation() != nullptr) return std::string("violates: ") + world.violation();
  if (depth == 0 || world.finished()) return {};
  for (const auto& [name, happen] : kEvents) {
    World next = world;
    if (!happen(next)) continue;
    next.react();
    if (const auto found = explore(next, depth - 1, sequences); !found.empty()) return name + (", " + found);
  }
  return {};
}

TEST(Supervision, KeepsItsPromisesInEverySequenceOfFiveEvents) {
  long sequences = 0;
  for (const bool background : {false, true})
    for (const bool wants_terminal : {false, true})
      for (const auto max_hold : {std::optional<Millis>(), std::optional<Millis>(8s)})
        for (const auto foreground : {Foreground::supervisor, Foreground::other})
          ASSERT_EQ(explore(World({kPlan, max_hold, background, wants_terminal}, foreground), 5, sequences),
                    "")
              << "background " << background << ", terminal " << wants_terminal << ", max_hold "
              << max_hold.has_value();
  RecordProperty("sequences", std::to_string(sequences));
  EXPECT_GT(sequences, 1'000'000);
}

}  // namespace
}  // namespace redlock::cli
