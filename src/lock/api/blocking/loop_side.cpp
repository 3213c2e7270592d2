// Executes the commands of the program's threads. `waiting_` lists the calls that have no answer yet. When
// the client ends, each of them gets `closed` or `unknown`. So no thread waits for ever.
#include "lock/api/blocking/loop_side.h"

#include <algorithm>
#include <string>
#include <utility>

#include "lock/api/blocking/block_pool.h"
#include "lock/os/clocks.h"
#include "redlock/node_url.h"

namespace redlock::detail {
namespace {

// A client lends its loop only after this many quick calls. One that seldom needs a lock would gain nothing:
// the loop thread would have to wake once more after each call.
constexpr int kQuickCalls = 4;

// A deadline counts from the call, but a short one must not pass while the loop thread merely starts or wakes
// up. The call would fail without having asked a node.
void allow_for_wakeup(std::optional<core::Instant>& called_at, std::optional<core::Millis> timeout) {
  constexpr core::Millis kSlowWakeup{100};
  if (!called_at || !timeout || *timeout >= kSlowWakeup) return;
  called_at = core::within_both(*called_at + (kSlowWakeup - *timeout), os::read_clocks());
}

// Whether threads of the program may ever run the loop. They may not in these cases:
// - The log level is trace. Passing each line to the loop thread would wake it more often than a call does.
// - A node is a database. Their client libraries are not made to be used by changing threads.
// - A node uses TLS. That clears OpenSSL's error queue of the calling thread, which the program may still
//   need.
// - min_node_timeout is short. While nobody runs the loop, answers are read up to kPause late. A node's
//   timeout is four times its measured round trip, so this delay would raise it above that minimum.
bool can_lend(const ClientOptions& options) {
  const bool logs_steps = options.log && options.log_level == LogLevel::trace;
  const bool plain = std::all_of(options.nodes.begin(), options.nodes.end(), [](const std::string& node) {
    const auto url = parse_node_url(node);
    return url && !url->is_database() && !url->tls;
  });
  return os::kCanLendLoop && !logs_steps && plain && options.min_node_timeout > 4 * LoopTurns::kPause;
}

}  // namespace

LoopSide::LoopSide(std::unique_ptr<net::Engine> engine, LoopCore& manager)
    : engine_(std::move(engine)),
      client_(engine_->host().client()),
      manager_(manager),
      lends_(can_lend(manager.options())),
      warnings_(warnings(manager.options())),
      leases_(manager.options()) {}

LoopSide::~LoopSide() {
  manager_.has_commands_.unwatch();
  engine_.reset();  // this still runs the loop, which uses the other members
}

int LoopSide::watch_commands() {
  return manager_.has_commands_.watch<&LoopSide::on_commands>(engine_->loop(), *this);
}

void LoopSide::on_commands() {
  if (closing() || only_sends_) return;
  manager_.has_commands_.clear();
  // The loop polls between batches of commands, so that replies do not wait behind a flood of calls.
  constexpr int kMaxCommands = 4096;
  const bool is_behind = unread_ != nullptr;
  if (!is_behind) unread_ = manager_.commands_.take();
  for (int executed = 0; unread_ != nullptr && (executed < kMaxCommands || closing()); ++executed)
    execute_one(*std::exchange(unread_, unread_->next));
  if (!closing() && (is_behind || unread_ != nullptr)) manager_.has_commands_.signal();
}

void LoopSide::run() {
  engine_->host().start(warnings_);
  while (!closing()) {
    engine_->run_until([this] {
      wakeups_.wake();
      return closing() || may_lend();
    });
    if (closing()) break;
    turns_.lend(engine_->rests_for());
    quick_calls_ = std::min(quick_calls_, kQuickCalls - 1);  // if nobody calls any more, do not lend it again
  }
  manager_.has_commands_.unwatch();
  engine_->finish();
}

// ---- who runs the loop -----------------------------------------------------------------------------------

// A thread of the program may run the loop only if no other thread waits for an answer or holds a lease.
// Otherwise the other threads would depend on how much CPU time this one gets.
bool LoopSide::is_alone() const {
  return !has_non_blocking_work() && waiting_.has_only(here_) && leases_.list().has_only(here_lease_);
}

// A single lease does not prevent lending: its holder will probably make the next call, to release it. A
// disconnected node does. The loop thread must reconnect, since a thread of the program may have fewer
// permissions, or another network namespace.
bool LoopSide::may_lend() const {
  return lends_ && quick_calls_ >= kQuickCalls && !has_non_blocking_work() && waiting_.first() == nullptr &&
         leases_.list().has_only(leases_.list().first()) && engine_->host().connected();
}

void LoopSide::give_back() {
  const bool needed = closing() || !may_lend();
  here_ = nullptr;
  here_lease_ = nullptr;
  turns_.give_back(needed, engine_->rests_for());  // the loop thread may destroy this object from now on
}

bool LoopSide::start_here(Command& command) noexcept {
  here_lease_ = command.lease.get();
  if (closing() || !manager_.commands_.empty() || !is_alone()) {
    quick_calls_ = 0;
    give_back();
    return false;
  }
  here_ = command.call;
  execute_one(command);
  return true;
}

bool LoopSide::answer_here() noexcept {
  engine_->run_until(
      [this] {
        wakeups_.wake();
        return here_ == nullptr || closing() || !is_alone();
      },
      LoopTurns::kPause);
  const bool answered = here_ == nullptr;
  give_back();
  return answered;
}

// Executes no commands of other threads. If one of them ended the manager, this thread would have to wait for
// the callbacks that report lost leases. But this thread is in a destructor, which must not wait.
void LoopSide::send_here() noexcept {
  only_sends_ = true;
  engine_->run_now();
  only_sends_ = false;
  wakeups_.wake();
  give_back();
}

// ---- commands --------------------------------------------------------------------------------------------

void LoopSide::execute(Command* oldest) {
  while (oldest != nullptr) {
    Command* const next = oldest->next;  // read it first: executing the command may free it
    execute_one(*oldest);
    oldest = next;
  }
}

void LoopSide::execute_one(Command& command) {
  if (command.kind == Command::Kind::submit) return submit(static_cast<QueuedAcquire&>(command));
  if (command.kind == Command::Kind::withdraw)
    return client_.cancel(std::unique_ptr<Withdrawal>(static_cast<Withdrawal*>(&command))->id);
  // The command may be a part of the lease. So keep the lease until this function has executed the command.
  const std::shared_ptr<LeaseState> lease =
      command.kind == Command::Kind::acquire ? command.lease : std::move(command.lease);
  ThreadCall* const call = command.call;
  if (call != nullptr) waiting_.add(*call);
  if (closing()) {
    if (call != nullptr) fail(*call, closed_error());
    return;
  }
  switch (command.kind) {
    case Command::Kind::acquire:
      acquire(*call, lease);
      break;
    case Command::Kind::cancel:
      // Commands are executed in the order of their arrival, so the acquire came before this cancel. If the
      // acquire has already ended, the cancel has no effect.
      client_.cancel(lease->call);
      break;
    case Command::Kind::extend:
      extend(*call, lease);
      break;
    case Command::Kind::release:
      release(call, *lease);
      break;
    case Command::Kind::detach:
      leases_.remove(*lease);
      if (call == nullptr) return client_.detach(lease->call);
      client_.detach(lease->call, [this, call](Released, const client::Reports&) { answer(*call); });
      break;
    case Command::Kind::shut_down:
      shut_down();
      break;
    case Command::Kind::submit:
    case Command::Kind::withdraw:
      break;
  }
}

void LoopSide::acquire(ThreadCall& call, const std::shared_ptr<LeaseState>& lease) {
  const auto done = [this, &call](expected<client::Granted, Error> result) {
    if (!result) return fail(call, std::move(result.error()));
    leases_.add(*call.command.lease, std::move(*result));
    answer(call);
  };
  const AcquireOptions& options = call.request->options;
  allow_for_wakeup(call.request->called_at,
                   options.wait == core::Millis{0} ? options.try_timeout : options.wait);
  auto started = client_.acquire(*call.request, done, events_for(lease));
  if (!started) return fail(call, std::move(started.error()));
  lease->call = *started;
}

client::LeaseEvents LoopSide::events_for(const std::shared_ptr<LeaseState>& lease) {
  return leases_.events_for(lease, [this](const std::shared_ptr<LeaseState>& lost) {
    wakeups_.wake();  // a waiting thread may have locked what the callbacks need
    turns_.run_on_own_thread([lost] { lost->tell_holder(); });
  });
}

void LoopSide::submit(QueuedAcquire& call) {
  std::unique_ptr<client::Ticket> owned(&call);
  call.side = this;
  ++tickets_;
  if (closing()) return call.answer(std::move(owned), unexpected<Error>(closed_error()));
  allow_for_wakeup(call.called_at, call.timeout());
  auto id = client_.submit(owned);
  if (!id) return call.answer(std::move(owned), unexpected<Error>(std::move(id.error())));
  if (call.is_stopped()) return client_.cancel(*id);
  call.on_stop([&manager = manager_, id = *id] { manager.withdraw(id); });
}

client::LeaseEvents QueuedAcquire::start(const core::LockRequest& request) {
  lease = make_pooled<LeaseState>(side->manager_.shared_from_this(), request.name);
  return side->events_for(lease);
}

void QueuedAcquire::answer(std::unique_ptr<Ticket> self, expected<client::Granted, Error>&& result) {
  --side->tickets_;
  std::atomic<std::size_t>& answered = side->manager_.answered_;
  if (!is_excess) answered.store(answered.load(std::memory_order_relaxed) + 1, std::memory_order_release);
  if (result) side->leases_.add(*lease, std::move(*result));
  auto error = result ? std::nullopt : std::optional(std::move(result.error()));
  side->before_callback();
  if (side->turns_.on_own_thread()) return finish(std::move(error));
  side->turns_.run_on_own_thread(
      [this, kept = std::shared_ptr<Ticket>(std::move(self)), error]() mutable { finish(std::move(error)); });
}

void LoopSide::extend(ThreadCall& call, const std::shared_ptr<LeaseState>& lease) {
  if (lease->loss) return fail(call, *lease->loss);
  auto started =
      client_.extend(lease->call, call.ttl, [this, &call, lease](expected<core::Instant, Error> result) {
        auto until = HeldLeases::extend(*lease, std::move(result));
        if (!until) return fail(call, std::move(until.error()));
        answer(call);
      });
  if (!started) fail(call, std::move(started.error()));
}

void LoopSide::release(ThreadCall* call, LeaseState& lease) {
  leases_.remove(lease);
  client::ReleaseCallback done;
  if (call != nullptr) {
    done = [this, call](Released result, const client::Reports&) {
      call->released = result;
      answer(*call);
    };
  }
  client_.release(lease.call, std::move(done), lease.frees_at_once, lease.token_is(),
                  lease.is_unlocked ? client::ReleaseWait::node_timeout : client::ReleaseWait::result);
}

// The steps are listed in lock/net/uv_host.h.
void LoopSide::shut_down() {
  wakeups_.wake();  // a waiting thread may have locked what the holders' callbacks need
  leases_.close();
  const auto fail_all = [this] {
    while (ThreadCall* const call = waiting_.first()) fail(*call, closed_error());
  };
  engine_->host().drain({.unanswered = fail_all, .closed = {}});
  execute(manager_.commands_.close());
}

void LoopSide::answer(ThreadCall& call) {
  waiting_.remove(call);
  if (call.on_answer != nullptr) {
    before_callback();
    return turns_.run_on_own_thread([&call] { call.on_answer(call); });
  }
  const std::uint64_t now = uv_now(engine_->loop());
  const bool quick = waiting_.first() == nullptr && now - last_answer_ < LoopTurns::kPause.count();
  quick_calls_ = quick ? std::min(quick_calls_ + 1, kQuickCalls) : 0;
  last_answer_ = now;
  if (&call == here_) {
    here_ = nullptr;
    return;
  }
  wakeups_.note(call.answered);
  if (closing()) wakeups_.wake();  // run() no longer wakes threads once the manager is closing
}

void LoopSide::before_callback() {
  quick_calls_ = 0;  // this caller will not run the loop
  wakeups_.wake();   // a waiting thread may have locked what the callback needs
}

void LoopSide::fail(ThreadCall& call, Error error) {
  call.error = std::move(error);
  answer(call);
}

}  // namespace redlock::detail
