#include "tests/model/sim/agents/agent_crowd.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "lock/core/vote/validity.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;

namespace {

constexpr std::uint64_t kFirstConnection = 2000;  // the other workloads use smaller numbers
constexpr int kTurns = 8;

}  // namespace

AgentCrowd::AgentCrowd(World& world, LibraryHistory& history, Process& process, keeper::Keeper& keeper)
    : world_(world),
      history_(history),
      process_(process),
      keeper_(keeper),
      dice_(world.dice_for(World::Luck::sharing,
                           kFirstConnection + static_cast<std::uint64_t>(process.id()))) {}

void AgentCrowd::start() {
  process_.on_send = [this](const core::Request& request) { on_send(request); };
  for (std::uint64_t left = 2 + dice_.below(4); left > 0; --left) think(kFirstConnection + left, 0);
}

// After a long pause, the connections start again at about the same time.
void AgentCrowd::think(std::uint64_t connection, int turn) {
  const Micros period = std::max<Micros>(world_.swarm.faults_stop / 4, 1ms);
  const Micros pause = turn % 4 == 3 ? period - process_.truth() % period : 0us;
  process_.post(process_.truth() + pause + dice_.skewed(1ms), [=, this] {
    if (world_.calm() || turn == kTurns) return;
    ++busy_;
    world_.swarm.in_order() && dice_.coin() ? count(connection, turn) : acquire(connection, turn);
  });
}

void AgentCrowd::report(const std::string& violation) {
  history_.broken_bounds.push_back(process_.name() + " " + violation);
}

// ---- INCR

// Each turn has its own counter, since only the first marker of a counter can be missed.
void AgentCrowd::count(std::uint64_t connection, int turn) {
  const std::string name = "c" + std::to_string(turn);
  const Micros asked = process_.truth();
  const auto looked = [=, this](const expected<keeper::KeyState, std::string>& state) {
    // Only data loss on a majority can remove the marker, and those nodes then settle for max_ttl.
    const bool is_recent = process_.truth() < asked + Micros{world_.swarm.max_ttl} / 2;
    if (state && !state->is_counter && is_recent) history_.missed_counts.push_back(process_.name());
    --busy_;
    think(connection, turn + 1);
  };
  keeper_.leases.count(*LockName::make(name), [=, this](const expected<core::Fencing, std::string>& number) {
    world_.trace(process_.truth(), process_.name(), "COUNT", name, number.value_or(-1));
    if (!number) return looked(unexpected<std::string>(number.error()));
    history_.sections.push_back({name, process_.name(), asked, process_.truth(), 0us, *number});
    keeper_.nodes.later([=, this] { keeper_.locks.look(name, looked); });
  });
}

// ---- REDLOCK.ACQUIRE

void AgentCrowd::acquire(std::uint64_t connection, int turn) {
  const Swarm& swarm = world_.swarm;
  // The lease of a counter may also pass to such a call, if it has the same TTL.
  const bool meets_counts = dice_.chance(150000);
  const LockName name = *LockName::make(meets_counts ? "c" + std::to_string(turn) : "h");
  AcquireOptions options;
  options.ttl = meets_counts ? std::min(Millis{2s}, swarm.max_ttl) : std::max(swarm.ttl_high, 60ms);
  options.wait = Millis{dice_.chance(200000) ? dice_.between(0, 100) : 2000};
  options.fencing = swarm.in_order() && dice_.coin();
  const auto granted = [=, this, call = ++calls_, asked = process_.truth()](const auto& lease) {
    if (!lease || !*lease) {
      --busy_;
      return think(connection, turn + 1);
    }
    const Token token = (*lease)->token;
    world_.trace(process_.truth(), process_.name(), "LEASE", name.str(), token.high, token.low);
    if (!meets_counts) join_cohort(call, token);
    // A frozen machine does not know how much time has passed.
    const core::Instant sure = (*lease)->valid_until - core::kSignalMargin;
    const Micros until = world_.swarm.freeze_every == 0us ? process_.clocks().when(sure) : 0us;
    history_.sections.push_back(
        {name.str(), process_.name(), asked, process_.truth(), until, (*lease)->fencing});
    process_.post(process_.truth() + dice_.skewed(30ms), [=, this, section = history_.sections.size() - 1] {
      // A client that loses its connection works on until its lease ends.
      if (dice_.chance(30000)) {
        keeper_.leases.end(connection);
      } else {
        history_.sections[section].until = std::min(until, process_.truth());
        release(name, token);
      }
      --busy_;
      think(connection, turn + 1);
    });
  };
  keeper_.leases.acquire(connection, {{name}, options}, granted);
}

// The agent has forgotten the lease when the release is repeated, so it acts as any other agent would.
void AgentCrowd::release(const LockName& name, Token token) {
  if (const auto holder = holders_.find(token); holder != holders_.end())
    holder->second.released = process_.now();
  const auto send = [=, this] { keeper_.leases.release(name, token, [](const auto&) {}); };
  send();
  if (dice_.chance(200000)) process_.post(process_.truth() + dice_.skewed(5ms), send);
}

void AgentCrowd::join_cohort(std::uint64_t call, Token token) {
  const auto successor = successors_.extract(token);
  const Cohort& cohort = holders_[token] = successor ? successor.mapped() : Cohort{calls_, process_.now()};
  if (call > cohort.last_member) report("preferred a call that began after its cohort had formed");
}

void AgentCrowd::on_send(const core::Request& request) {
  if (const auto* attempt = std::get_if<core::AcquireRequest>(&request); attempt != nullptr && continued_)
    successors_[attempt->token] = *std::exchange(continued_, std::nullopt);
  // An attempt only reads the key on nodes that settle.
  if (const auto* attempt = std::get_if<core::LookRequest>(&request); attempt != nullptr && continued_)
    successors_[attempt->token] = *std::exchange(continued_, std::nullopt);
  const auto release = core::value_request(request);
  if (!release || release->step != core::ValueRequest::Step::release) return;
  const auto holder = holders_.extract(release->token);
  if (!holder || release->hand_over != core::HandOver::nobody) return;
  continued_ = holder.mapped();
  if (core::passed(continued_->formed + Micros{20ms}, continued_->released))
    report("kept a lock for its cohort for more than 20 ms");
  process_.post(process_.truth(), [this] {
    if (std::exchange(continued_, std::nullopt)) report("neither handed a lock over nor tried to take it");
  });
}

}  // namespace redlock::sim
