// Executes the commands of the program's threads. `waiting_` lists the calls that have no answer yet. When the client
// ends, each of them gets `closed` or `unknown`. So no thread waits for ever.
#include "lock/api/blocking/loop_side.h"

#include <algorithm>
#include <string>
#include <utility>

#include "redlock/node_url.h"

namespace redlock::detail {
namespace {

template <class T>
void link(T*& head, T& item) {
  item.previous = nullptr;
  item.following = head;
  if (head != nullptr) head->previous = &item;
  head = &item;
}

template <class T>
void unlink(T*& head, T& item) {
  (item.previous != nullptr ? item.previous->following : head) = item.following;
  if (item.following != nullptr) item.following->previous = item.previous;
}

// A client lends its loop only after this many quick calls. One that seldom needs a lock would gain nothing: the
// loop thread would have to wake once more after each call.
constexpr int kQuickCalls = 4;

// Whether threads of the program may ever run the loop. They may not in these cases:
// - The log level is trace. Passing each line to the loop thread would wake it more often than a call does.
// - A node is a database. Their client libraries are not made to be used by changing threads.
// - A node uses TLS. That clears OpenSSL's error queue of the calling thread, which the program may still need.
// - min_node_timeout is short. While nobody runs the loop, answers are read up to kPause late. A node's timeout is four
//   times its measured round trip, so this delay would raise it above that minimum.
bool can_lend(const ClientOptions& options) {
  const bool logs_steps = options.log && options.log_level == LogLevel::trace;
  const bool plain = std::all_of(options.nodes.begin(), options.nodes.end(), [](const std::string& node) {
    const auto url = parse_node_url(node);
    return url && !url->is_database() && !url->tls;
  });
  return !logs_steps && plain && options.min_node_timeout > 4 * LoopTurns::kPause;
}

}  // namespace

Error closed_error() {
  return Error{ErrorCode::closed, "the lock manager was destroyed or belongs to another process", {}, {}};
}

LoopSide::LoopSide(std::unique_ptr<net::Engine> engine, Mailbox& mailbox, Wakeups& wakeups, LoopTurns& turns,
                   const ClientOptions& options)
    : engine_(std::move(engine)),
      mailbox_(mailbox),
      wakeups_(wakeups),
      turns_(turns),
      lends_(can_lend(options)),
      warnings_(warnings(options)) {}

LoopSide::~LoopSide() {
  unwatch_mailbox();
  engine_.reset();  // before poll_ is destroyed, since this still runs the loop
}

int LoopSide::watch_mailbox() {
  const int status = uv_poll_init(engine_->loop(), &poll_, mailbox_.descriptor());
  if (status != 0) return status;
  poll_.data = this;
  watching_ = true;
  return uv_poll_start(&poll_, UV_READABLE, [](uv_poll_t* poll, int, int) noexcept {
    auto* self = static_cast<LoopSide*>(poll->data);
    if (!self->closing_ && !self->only_sends_) self->execute(self->mailbox_.take());
  });
}

void LoopSide::unwatch_mailbox() {
  if (!watching_) return;
  watching_ = false;
  uv_close(reinterpret_cast<uv_handle_t*>(&poll_), nullptr);
}

void LoopSide::run() {
  if (engine_->log()) {
    for (const auto& line : warnings_) engine_->log()(LogLevel::warning, line);
  }
  engine_->start();
  while (!closing_) {
    engine_->run_until([this] {
      wakeups_.wake();
      return closing_ || may_lend();
    });
    if (closing_) break;
    turns_.lend(engine_->rests_for());
    quick_calls_ = std::min(quick_calls_, kQuickCalls - 1);  // if nobody calls any more, do not lend it again
  }
  unwatch_mailbox();
  engine_->finish();
}

// ---- who runs the loop -----------------------------------------------------------------------------------

// A thread of the program may run the loop only if no other thread waits for an answer or holds a lease. Otherwise the
// other threads would depend on how much processor time this one gets.
bool LoopSide::is_alone() const {
  const bool waits_alone = waiting_ == nullptr || (waiting_ == here_ && waiting_->following == nullptr);
  const bool holds_alone = leases_ == nullptr || (leases_ == here_lease_ && leases_->following == nullptr);
  return waits_alone && holds_alone;
}

// A single lease does not prevent lending: its holder will probably make the next call, to release it. A
// disconnected node does. The loop thread must reconnect, since a thread of the program may have fewer rights, or
// another network namespace.
bool LoopSide::may_lend() const {
  return lends_ && quick_calls_ >= kQuickCalls && waiting_ == nullptr &&
         (leases_ == nullptr || leases_->following == nullptr) && engine_->host().connected();
}

void LoopSide::give_back() {
  const bool needed = closing_ || !may_lend();
  here_ = nullptr;
  here_lease_ = nullptr;
  turns_.give_back(needed, engine_->rests_for());  // the loop thread may destroy this object from now on
}

bool LoopSide::start_here(Command& command) noexcept {
  here_lease_ = command.lease.get();
  if (closing_ || mailbox_.has_commands() || !is_alone()) {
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
        return here_ == nullptr || closing_ || !is_alone();
      },
      LoopTurns::kPause);
  const bool answered = here_ == nullptr;
  give_back();
  return answered;
}

// Executes no commands of other threads. If one of them ended the manager, this thread would have to wait for the
// callbacks that report lost leases. But this thread is in a destructor, which must not wait.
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
  // The command may be a part of the lease. So keep the lease until this function has executed the command.
  const std::shared_ptr<LeaseState> lease =
      command.kind == Command::Kind::acquire ? command.lease : std::move(command.lease);
  Call* const call = command.call;
  if (call != nullptr) expect(*call);
  if (closing_) {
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
      engine_->client().cancel(lease->call);
      break;
    case Command::Kind::extend:
      extend(*call, lease);
      break;
    case Command::Kind::release:
      release(call, *lease);
      break;
    case Command::Kind::detach:
      let_go(*lease);
      engine_->client().detach(lease->call);
      break;
    case Command::Kind::shut_down:
      shut_down();
      break;
  }
}

void LoopSide::acquire(Call& call, const std::shared_ptr<LeaseState>& lease) {
  client::LeaseEvents events;
  events.keys = {lease, &lease->keys};
  events.extended = [lease](core::Instant until) { lease->set_valid_until(until); };
  events.lost = [this, lease](Error why) {
    lease->loss = std::move(why);
    let_go(*lease);
    lease->end();
    wakeups_.wake();  // a waiting thread may have locked what the callbacks need
    turns_.run_on_own_thread([lease] { lease->tell_holder(); });
  };
  if (call.names != nullptr) return acquire_all(call, lease, std::move(events));
  auto done = [this, &call](expected<client::Granted, Error> result) {
    granted(call, *call.command.lease, std::move(result));
  };
  client::Client& client = engine_->client();
  auto started = call.adopted ? client.adopt(lease->name, call.adopted->token,
                                             client::to_fencing(call.adopted->fencing_token), *call.options,
                                             std::move(done), std::move(events))
                              : client.acquire(lease->name, *call.options, std::move(done), std::move(events),
                                               call.sharing, call.patient);
  if (started) {
    lease->call = *started;
  } else {
    fail(call, std::move(started.error()));
  }
}

void LoopSide::acquire_all(Call& call, const std::shared_ptr<LeaseState>& lease, client::LeaseEvents events) {
  auto done = [this, &call](expected<client::MultiGranted, Error> result) {
    if (!result) return fail(call, std::move(result.error()));
    call.tokens = std::move(result->tokens);
    granted(call, *call.command.lease,
            client::Granted{result->call, call.tokens.front(), result->valid_until, result->fencing,
                            std::move(result->nodes)});
  };
  auto started =
      engine_->client().acquire_all(*call.names, *call.options, std::move(done), std::move(events));
  if (started) {
    lease->call = *started;
  } else {
    fail(call, std::move(started.error()));
  }
}

void LoopSide::granted(Call& call, LeaseState& lease, expected<client::Granted, Error> result) {
  if (!result) return fail(call, std::move(result.error()));
  lease.call = result->call;
  lease.token = result->token;
  lease.fencing = client::from_fencing(result->fencing);
  lease.reports = std::move(result->nodes);
  lease.set_valid_until(result->valid_until);
  // If the manager began to end after this lock was granted, the lease is lost at once. The client releases
  // the lock.
  if (closing_) {
    lease.end();
    lease.tell_holder();
  } else {
    hold(lease);
  }
  answer(call);
}

void LoopSide::extend(Call& call, const std::shared_ptr<LeaseState>& lease) {
  if (lease->loss) return fail(call, *lease->loss);
  auto started = engine_->client().extend(lease->call, call.ttl,
                                          [this, &call, lease](expected<core::Instant, Error> until) {
                                            if (until && lease->is_over())
                                              until = unexpected<Error>(Error{ErrorCode::lost, "", {}, {}});
                                            if (!until) return fail(call, std::move(until.error()));
                                            lease->set_valid_until(*until);
                                            call.valid_until = *until;
                                            answer(call);
                                          });
  if (!started) fail(call, std::move(started.error()));
}

void LoopSide::release(Call* call, LeaseState& lease) {
  let_go(lease);
  client::ReleaseCallback done;
  if (call != nullptr) {
    done = [this, call](Released result, const client::Reports&) {
      call->released = result;
      answer(*call);
    };
  }
  engine_->client().release(lease.call, std::move(done), lease.frees_at_once);
}

// Ends all leases first, so that their holders learn of the loss. Then ends the client, in the steps that
// lock/net/hosted_client.h lists.
void LoopSide::shut_down() {
  closing_ = true;
  while (leases_ != nullptr) {
    LeaseState& lease = *leases_;
    let_go(lease);
    lease.end();
    wakeups_.wake();
    lease.tell_holder();
  }
  engine_->drain({.unanswered =
                      [this] {
                        while (waiting_ != nullptr) fail(*waiting_, closed_error());
                      },
                  .closed = {}});
  execute(mailbox_.close());
}

void LoopSide::expect(Call& call) {
  link(waiting_, call);
}

void LoopSide::answer(Call& call) {
  unlink(waiting_, call);
  if (call.on_answer != nullptr) {
    quick_calls_ = 0;  // this caller will not run the loop
    wakeups_.wake();   // a waiting thread may have locked what the callback needs
    return turns_.run_on_own_thread([&call] { call.on_answer(call); });
  }
  const std::uint64_t now = uv_now(engine_->loop());
  const bool quick = waiting_ == nullptr && now - last_answer_ < LoopTurns::kPause.count();
  quick_calls_ = quick ? std::min(quick_calls_ + 1, kQuickCalls) : 0;
  last_answer_ = now;
  if (&call == here_) {
    here_ = nullptr;
    return;
  }
  wakeups_.note(call.answered);
  if (closing_) wakeups_.wake();  // run() no longer wakes threads once closing_ is set
}

void LoopSide::fail(Call& call, Error error) {
  call.error = std::move(error);
  answer(call);
}

void LoopSide::hold(LeaseState& lease) {
  lease.held = true;
  link(leases_, lease);
}

void LoopSide::let_go(LeaseState& lease) {
  if (!lease.held) return;
  lease.held = false;
  unlink(leases_, lease);
}

}  // namespace redlock::detail
