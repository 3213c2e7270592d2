#include "agent/locks.h"

#include <algorithm>
#include <utility>

#include "agent/digest.h"
#include "redlock/admin.h"
#include "redlock/duration.h"

namespace redlock::agent {
namespace {

constexpr Millis kCleanEvery{250};
constexpr Millis kFresh{100};  // for how long the answer to look() counts

// The library's leases end a little before the nodes' keys do, since clocks drift, and requests take time. A client
// relies on the whole time that it asked for.
constexpr Millis kMargin{52};
constexpr Millis kMostMargin{2000};  // for nodes that are far away
Millis life_of(Millis ttl) {
  return std::max(ttl * 99 / 100 - kMargin, Millis{1});
}

KeyState state_of(const admin::Inspection& lock) {
  KeyState state;
  if (lock.verdict != admin::Verdict::held) {
    state.kind = KeyState::Kind::missing;  // if it is split, nobody has it
    return state;
  }
  state.kind = KeyState::Kind::held;
  state.token = Token::parse(lock.owner).value_or(Token{});
  if (lock.info) state.value = lock.info->value;
  state.left = life_of(lock.time_left.value_or(Millis{0}));
  return state;
}

}  // namespace

std::string error_text(const Error& error) {
  const char* const code =
      error.code == ErrorCode::invalid || error.code == ErrorCode::overloaded ? "ERR " : "NOQUORUM ";
  return code + error.message();
}

// Administration blocks, so a thread of libuv's pool does it.
struct Locks::Look {
  uv_work_t work{};
  ClientOptions options;
  std::vector<LockName> names;
  expected<std::vector<admin::Inspection>, Error> found{};
  States states;
  Looked done;
  std::function<void(expected<admin::Inspection, std::string>)> inspected;  // instead of `done`

  static void run(uv_work_t* work) {
    auto& look = *static_cast<Look*>(work->data);
    look.found = admin::inspect(look.options, look.names);
  }
  static void end(uv_work_t* work, int /*status*/) {
    const std::unique_ptr<Look> look(static_cast<Look*>(work->data));
    if (look->inspected) {
      if (!look->found) return look->inspected(unexpected<std::string>(error_text(look->found.error())));
      return look->inspected(std::move(look->found->front()));
    }
    if (!look->found) return look->done(unexpected<std::string>(error_text(look->found.error())));
    for (const auto& lock : *look->found) {
      if (lock.verdict == admin::Verdict::uncertain)
        return look->done(unexpected<std::string>("NOQUORUM too few nodes answered to say who holds '" +
                                                  printable(lock.name) + "'"));
      look->states[lock.name] = state_of(lock);
    }
    look->done(std::move(look->states));
  }
};

expected<std::unique_ptr<Locks>, Error> Locks::create(uv_loop_t* loop, ClientOptions options,
                                                      bool long_locks) {
  auto client = AsyncClient::create(loop, options);
  if (!client) return unexpected<Error>(std::move(client.error()));
  return std::unique_ptr<Locks>(new Locks(loop, std::move(options), std::move(*client), long_locks));
}

Locks::Locks(uv_loop_t* loop, ClientOptions options, AsyncClient client, bool long_locks)
    : loop_(loop),
      options_(std::move(options)),
      long_locks_(long_locks),
      margin_(kMargin),
      client_(std::move(client)),
      waits_(*client_, options_.max_ttl) {
  uv_timer_init(loop, &timer_);
  timer_.data = this;
  uv_timer_start(
      &timer_, [](uv_timer_t* timer) { static_cast<Locks*>(timer->data)->clean_up(); },
      static_cast<std::uint64_t>(kCleanEvery.count()), static_cast<std::uint64_t>(kCleanEvery.count()));
}

Locks::~Locks() = default;

void Locks::close() {
  held_.clear();
  waits_.clear();
  client_.reset();
  uv_close(reinterpret_cast<uv_handle_t*>(&timer_), nullptr);
}

KeyState Locks::known(const std::string& name) {
  KeyState state;
  const auto now = Clock::now();
  if (const auto found = held_.find(name);
      found != held_.end() && found->second.end > now && found->second.taken_here) {
    state.kind = KeyState::Kind::held;
    state.token = found->second.token;
    state.value = found->second.value;
    state.left = std::chrono::ceil<Millis>(found->second.end - now);
    state.remembered = true;
    return state;
  }
  if (waits_.is_waiting(name)) state.kind = KeyState::Kind::taken;
  return state;
}

void Locks::look(const std::vector<std::string>& names, bool fresh, Looked done) {
  auto look = std::make_unique<Look>();
  for (const std::string& name : names) {
    const auto seen = seen_.find(name);
    if (!fresh && seen != seen_.end() && Clock::now() - seen->second.at < kFresh) {
      look->states[name] = seen->second.state;
    } else if (auto made = LockName::make(name)) {
      look->names.push_back(std::move(*made));
    } else {
      return done(unexpected<std::string>(error_text(made.error())));
    }
  }
  if (look->names.empty()) return done(std::move(look->states));
  look->done = [this, done = std::move(done)](expected<States, std::string> found) {
    if (found)
      for (auto& [name, state] : *found) {
        const auto held = held_.find(name);  // a long lock lasts longer than the nodes know
        if (held != held_.end() && held->second.renewal && held->second.token == state.token)
          state.left = std::chrono::ceil<Millis>(held->second.end - Clock::now());
        seen_[name] = {state, Clock::now()};
      }
    done(std::move(found));
  };
  begin(std::move(look));
}

void Locks::inspect(const std::string& name,
                    std::function<void(expected<admin::Inspection, std::string>)> done) {
  auto made = LockName::make(name);
  if (!made) return done(unexpected<std::string>(error_text(made.error())));
  auto look = std::make_unique<Look>();
  look->names.push_back(std::move(*made));
  look->inspected = std::move(done);
  begin(std::move(look));
}

void Locks::begin(std::unique_ptr<Look> look) {
  look->options = options_;
  look->options.log = nullptr;
  look->options.observer = nullptr;
  look->work.data = look.get();
  uv_queue_work(loop_, &look.release()->work, &Look::run, &Look::end);
}

std::optional<std::string> Locks::too_long(const Change& change, Millis ttl) const {
  if (ttl <= options_.max_ttl) return std::nullopt;
  return "ERR '" + printable(change.name) + "' was to last " + format_duration(change.life) + ", and " +
         format_duration(life_of(options_.max_ttl)) +
         " is the most here; ask for less, start the agent with --long-locks, or raise max_ttl (" +
         format_duration(options_.max_ttl) + ") of the whole deployment";
}

Millis Locks::ttl_of(Millis life) const {
  return (life + margin_) * 100 / 99 + Millis{1};
}

// Returns whether it makes sense to repeat an attempt that the nodes answered too late. It does if the margin is wider
// now, even if another attempt has widened it.
bool Locks::widen_margin(const Attempt& late) {
  const Millis needed = 2 * std::chrono::ceil<Millis>(Clock::now() - late.began);
  margin_ = std::clamp(needed, margin_, kMostMargin);
  return client_ && margin_ > late.margin;
}

void Locks::make(const Change& change, Made done) {
  if (!client_) return done(unexpected<std::string>("ERR redlock agent is about to end"));
  seen_.erase(change.name);
  if (change.kind == Change::Kind::release) return release(change, std::move(done));
  if (change.kind == Change::Kind::extend && change.value != change.before && !has_taken(change.name))
    return done(
        unexpected<std::string>("ERR another agent has given '" + printable(change.name) +
                                "' to its holder, and only that one can change the value of the lock"));
  ask_nodes(change, has_taken(change.name), std::move(done));
}

void Locks::ask_nodes(const Change& change, bool taken_here, Made done) {
  AcquireOptions options;
  options.ttl = ttl_of(change.life);
  options.min_validity = change.life;
  options.wait = Millis{0};
  options.watchdog = false;
  options.value = stored_value(change.value);
  if (auto fault = too_long(change, options.ttl)) {
    if (!long_locks_) return done(unexpected<std::string>(std::move(*fault)));
    options.ttl = options_.max_ttl;
    options.min_validity = Millis{0};
  } else if (change.kind == Change::Kind::extend) {
    options.min_hold = options.ttl;
  }
  change.kind == Change::Kind::take ? take(change, options, std::move(done))
                                    : extend(change, options, taken_here, std::move(done));
}

bool Locks::has_taken(const std::string& name) const {
  const auto found = held_.find(name);
  return found != held_.end() && found->second.taken_here;
}

void Locks::keep(const Change& change, AsyncLease lease, bool taken_here) {
  const auto now = Clock::now();
  Held held{lease.token(), change.value, now + change.life, taken_here};
  if (ttl_of(change.life) > options_.max_ttl) held.renewal = {now, now + options_.max_ttl / 3};
  held_.insert_or_assign(change.name, std::move(held));
  lease.detach();
}

// ---- taking a lock

void Locks::take(const Change& change, const AcquireOptions& options, Made done) {
  held_.erase(change.name);
  if (AsyncLease kept = waits_.take(change.name)) {
    Change ours = change;
    ours.kind = Change::Kind::extend;
    ours.token = kept.token();
    kept.detach();
    return extend(ours, options, true, [this, ours, done = std::move(done)](auto result) {
      // After an error, no client has the lock. So none would release it.
      if (!result && client_) release(ours, [](const auto&) {});
      done(std::move(result));
    });
  }
  const auto shared = std::make_shared<Made>(std::move(done));
  const Attempt attempt{Clock::now(), margin_};
  const auto call = client_->acquire(change.name, options, [=, this](expected<AsyncLease, Error> lease) {
    if (lease) {
      waits_.forget(change.name);
      keep(change, std::move(*lease), true);
      return (*shared)(Result::made);
    }
    if (lease.error().code == ErrorCode::contended) return (*shared)(Result::refused);
    if (lease.error().code == ErrorCode::too_slow && widen_margin(attempt))
      return make(change, std::move(*shared));
    (*shared)(unexpected<std::string>(error_text(lease.error())));
  });
  if (!call) (*shared)(unexpected<std::string>(error_text(call.error())));
}

// ---- a lock that a client has

// The library takes the lock over from whoever had it, which is one request to each node, as for any extension.
void Locks::extend(const Change& change, const AcquireOptions& options, bool taken_here, Made done) {
  held_.erase(change.name);
  const auto shared = std::make_shared<Made>(std::move(done));
  const Attempt attempt{Clock::now(), margin_};
  const auto call =
      client_->adopt(change.name, change.token, options, [=, this](expected<AsyncLease, Error> lease) {
        if (!lease && lease.error().code == ErrorCode::lost) return (*shared)(Result::refused);
        if (!lease && lease.error().code == ErrorCode::too_slow && widen_margin(attempt))
          return ask_nodes(change, taken_here, std::move(*shared));
        if (!lease) return (*shared)(unexpected<std::string>(error_text(lease.error())));
        const bool is_enough = lease->valid_for() >= options.min_validity;
        if (options.min_hold > Millis{0}) return set_end(change, std::move(*lease), taken_here, shared);
        keep(change, std::move(*lease), taken_here);
        if (is_enough) return (*shared)(Result::made);
        if (widen_margin(attempt)) return make(change, std::move(*shared));
        (*shared)(unexpected<std::string>("NOQUORUM the nodes answered too late to extend the lock"));
      });
  if (!call) (*shared)(unexpected<std::string>(error_text(call.error())));
}

// An extension never shortens a lock, and another agent may have extended it further than this one knows. But a minimum
// hold sets the end: the nodes keep a released lock until it is over.
void Locks::set_end(const Change& change, AsyncLease lease, bool taken_here,
                    const std::shared_ptr<Made>& done) {
  held_.insert_or_assign(change.name,
                         Held{lease.token(), change.value, Clock::now() + change.life, taken_here});
  const auto released = lease.release([done](Released result) {
    if (result == Released::unknown)
      return (*done)(
          unexpected<std::string>("NOQUORUM too few nodes confirmed the change; the lock may last longer"));
    (*done)(result == Released::released ? Result::made : Result::refused);
  });
  if (!released) (*done)(Result::refused);  // it has just expired
}

void Locks::release(const Change& change, Made done) {
  const auto shared = std::make_shared<Made>(std::move(done));
  const auto released = [shared](Released result) {
    if (result == Released::unknown)
      return (*shared)(
          unexpected<std::string>("NOQUORUM too few nodes confirmed the release; the lock expires"));
    (*shared)(result == Released::released ? Result::made : Result::refused);
  };
  held_.erase(change.name);
  const auto call = client_->release(change.name, change.token, released);
  if (!call) (*shared)(unexpected<std::string>(error_text(call.error())));
}

// ---- long locks

// Extends a lock that lasts longer than max_ttl. Other agents may have released or shortened it, so the nodes are asked
// before.
void Locks::renew(const std::string& name) {
  Held& held = held_.at(name);
  const auto began = Clock::now();
  held.renewal->next = began + options_.max_ttl / 10;  // if this fails
  inspect(name, [=, this, token = held.token](const expected<admin::Inspection, std::string>& found) {
    const auto ours = held_.find(name);
    const bool is_ours = ours != held_.end() && ours->second.token == token && ours->second.renewal;
    if (!client_ || !is_ours || !found || found->verdict == admin::Verdict::uncertain) return;
    const KeyState state = state_of(*found);
    if (state.kind != KeyState::Kind::held || state.token != token) {
      held_.erase(ours);
      return;
    }
    const Millis left =
        options_.max_ttl - std::chrono::ceil<Millis>(Clock::now() - ours->second.renewal->last);
    if (state.left < left * 9 / 10 - 2 * margin_) {  // shortened by another agent
      ours->second.end = Clock::now() + state.left;
      ours->second.renewal.reset();
      return;
    }
    AcquireOptions options;
    options.ttl = std::min(ttl_of(std::chrono::ceil<Millis>(ours->second.end - began)), options_.max_ttl);
    options.watchdog = false;
    options.value = state.value.value_or("");
    client_->adopt(name, token, options, [=, this](expected<AsyncLease, Error> lease) {
      if (!lease) return;
      lease->detach();
      const auto renewed = held_.find(name);
      if (renewed != held_.end() && renewed->second.token == token && renewed->second.renewal)
        renewed->second.renewal = {began, began + options_.max_ttl / 3};
    });
  });
}

// ---- what is over

void Locks::clean_up() {
  const auto now = Clock::now();
  std::erase_if(seen_, [&](const auto& entry) { return now - entry.second.at >= kFresh; });
  std::erase_if(held_, [&](const auto& entry) { return entry.second.end <= now; });
  std::vector<std::string> due;
  for (const auto& [name, held] : held_)
    if (held.renewal && held.renewal->next <= now) due.push_back(name);
  for (const std::string& name : due) renew(name);
  waits_.clean_up();
}

}  // namespace redlock::agent
