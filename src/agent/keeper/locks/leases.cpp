#include "agent/keeper/locks/leases.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "agent/keeper/locks/by_token.h"
#include "lock/core/base/ttl.h"
#include "lock/core/vote/validity.h"

namespace redlock::keeper {
namespace {

// For count(). If the agent dies with the lock, others wait for its ttl.
constexpr Millis kCountingTtl{2000};
constexpr Millis kCountingWait{5000};
constexpr Millis kAnnouncementInterval{1000};
// The release of a lease that this agent has granted so recently is not announced, which keeps hot locks
// cheap.
constexpr Millis kMinTimeToMove{20};

void report(const Leases::Released& done, redlock::Released result) {
  if (!done) return;
  if (result != redlock::Released::unknown) return done(result == redlock::Released::released);
  done(unexpected<std::string>("NOQUORUM too few nodes confirmed the release"));
}

}  // namespace

Leases::Leases(Nodes& nodes, Locks& locks, Lost lost, std::size_t max_leases)
    : nodes_(nodes), locks_(locks), lost_(std::move(lost)), max_leases_(max_leases) {
  nodes_.written = [this](const Round& round, Node node) {
    const Lease* const lease = find(round.request.token, round.t0);
    if (lease != nullptr && lease->renewal) lease->renewal->on_written(round, node);
  };
}

Leases::Lease* Leases::find(Token token, Instant sent) {
  const auto lease = leases_.find(token);
  return lease != leases_.end() && core::passed(lease->second.began, sent) ? &lease->second : nullptr;
}

expected<std::shared_ptr<Token>, std::string> Leases::count_names(const Request& request) {
  if (leases_.size() + *further_names_ + request.names.size() > max_leases_)
    return unexpected<std::string>("ERR this agent has reached its limit of " + std::to_string(max_leases_) +
                                   " leases");
  *further_names_ += request.names.size() - 1;
  return std::shared_ptr<Token>(new Token(),
                                [all = further_names_, own = request.names.size() - 1](Token* gone) {
                                  *all -= own;
                                  delete gone;
                                });
}

std::uint64_t Leases::acquire(std::uint64_t client, Request request, const Acquired& done) {
  const std::uint64_t number = ++calls_;
  const auto counted = count_names(request);
  if (!counted) {
    done(unexpected<std::string>(counted.error()));
    return number;
  }
  const std::shared_ptr<Token>& token = counted.value();
  const bool is_plain = request.is_plain();
  AcquireOptions& options = request.options;
  options.watchdog = !is_plain;
  options.min_validity = core::ttl_of(options) / 3;  // with less, its first extension might come too late
  const auto granted = [=, this](expected<client::Granted, Error> lease) {
    const auto holder = holders_.find(client);
    if (holder == holders_.end() || holder->second.calls.erase(number) == 0) {
      if (lease) nodes_.client().release(lease.value().call, nullptr);
      return;
    }
    if (!lease) {
      if (lease.error().code == ErrorCode::contended) return done(std::nullopt);
      return done(unexpected<std::string>(error_text(lease.error())));
    }
    if (!keep(client, request, *lease))
      return done(unexpected<std::string>("NOQUORUM the lock was lost right after it was acquired"));
    if (core::passed(lease->valid_until, nodes_.now())) {  // this process has stalled since the grant
      give_back(lease->token, {});
      return done(unexpected<std::string>("NOQUORUM the lock was lost right after it was acquired"));
    }
    *token = lease->token;
    leases_.at(*token).ended = request.ended;
    leases_.at(*token).counted = token;
    done(std::move(*lease));
  };
  client::LeaseEvents events;
  if (!is_plain) {
    events.extended = [this, token](Instant valid_until) {
      if (leases_.contains(*token)) leases_.at(*token).valid_until = valid_until;
    };
    events.lost = [this, token](const Error& why) {
      if (leases_.contains(*token)) lose(*token, why.message());
    };
  }
  core::LockRequest wanted{request.names.front(), options, request.sharing};
  if (request.names.size() > 1) wanted.all = std::move(request.names);
  const auto call = nodes_.client().acquire(wanted, granted, events);
  if (call) {
    holders_[client].calls.emplace(number, *call);
  } else {
    done(unexpected<std::string>(error_text(call.error())));
  }
  return number;
}

void Leases::cancel(std::uint64_t client, std::uint64_t number) {
  const auto holder = holders_.find(client);
  if (holder == holders_.end()) return;
  if (const auto call = holder->second.calls.extract(number)) nodes_.client().cancel(call.mapped());
}

Leases::Lease& Leases::add(const Request& request, const Ticket& ticket, const core::LiveVotes& votes) {
  const Token token = ticket.tokens.front();
  Lease& lease = leases_.try_emplace(token, nodes_).first->second;
  lease.change = {.kind = Change::Kind::extend,
                  .name = request.names.front().str(),
                  .value = std::string(request.options.note.view()),
                  .ttl = core::ttl_of(request.options),
                  .token = token,
                  .holder = request.holder};
  lease.names = request.names;
  lease.ticket = ticket;
  if (!request.is_plain()) return lease;
  const core::ExtendRequest renewal{token, lease.change.ttl, false, ticket.fencing, nodes_.config().max_ttl};
  lease.renewal = std::make_shared<Renewal>(nodes_, nodes_.config().prefix + lease.change.name, renewal,
                                            votes, std::bind_front(&Leases::on_renewed, this, token));
  return lease;
}

// Returns false if the lease is lost already.
bool Leases::keep(std::uint64_t client, const Request& request, const client::Granted& lease) {
  const bool is_plain = request.is_plain();
  nodes_.client().name_holder(lease.call, request.holder);
  const auto votes = is_plain ? nodes_.client().abandon(lease.call, true) : std::nullopt;
  if (is_plain && !votes) return false;
  holders_.at(client).tokens.insert(lease.token);
  const Ticket ticket{{lease.tokens().begin(), lease.tokens().end()}, lease.fencing};
  Lease& held = add(request, ticket, votes.value_or(core::LiveVotes{}));
  held.client = client;
  if (votes) {
    locks_.adopt(held.change.name, lease, held.change.ttl, held.change.value, request.holder);
    hold(lease.token, lease.valid_until);
  } else {
    held.call = lease.call;
    held.valid_until = lease.valid_until;
  }
  return true;
}

Ticket Leases::make_resumable(Token token) {
  Lease& lease = leases_.at(token);
  lease.is_resumable = true;
  lease.extension.clear();
  lease.end.clear();
  holders_.at(lease.client).tokens.erase(token);
  if (const auto call = std::exchange(lease.call, std::nullopt)) nodes_.client().detach(*call);
  return lease.ticket;
}

expected<void, std::string> Leases::resume(Request request, const Ticket& ticket) {
  if (has(ticket.tokens.front())) return unexpected<std::string>("ERR the ticket belongs to another request");
  return count_names(request).map([&](std::shared_ptr<Token> counted) {
    Lease& lease = add(request, ticket, {});
    lease.counted = std::move(counted);
    lease.ended = std::move(request.ended);
    lease.is_resumable = true;
    lease.valid_until = lease.began;
  });
}

// What is left of the lease is the time that its holder has for finding another agent, so it is extended
// early.
void Leases::keep_alive(Token token, std::function<void()> confirmed) {
  Lease& lease = leases_.at(token);
  const Instant now = nodes_.now();
  lease.confirmed = std::move(confirmed);
  if (!core::passed(lease.valid_until - Micros{lease.change.ttl} * 9 / 10, now)) return;
  if (std::exchange(lease.is_extending, true)) return;
  nodes_.later([this, token] {
    if (has(token)) extend(token);
  });
}

void Leases::count(const LockName& name, const FenceJob::Done& done) {
  AcquireOptions options;
  options.ttl = std::min(kCountingTtl, nodes_.config().max_ttl);
  options.wait = kCountingWait;
  options.fencing = true;
  options.watchdog = false;
  const auto granted = [this, name, done](const expected<client::Granted, Error>& lease) {
    if (!lease) {
      if (lease.error().code != ErrorCode::contended)
        return done(unexpected<std::string>(error_text(lease.error())));
      return done(unexpected<std::string>("ERR '" + printable(name.str()) +
                                          "' is in use as a lock; use a separate key for the counter"));
    }
    const auto answer = [this, done, lease = *lease](expected<Outcome, std::string> marked) {
      if (marked && core::passed(lease.valid_until, nodes_.now()))
        marked = unexpected<std::string>("NOQUORUM the nodes responded too slowly");
      // The lease may pass to the next caller only together with the marker.
      const auto token = marked ? core::TokenIs::secret : core::TokenIs::revealed;
      nodes_.client().release(lease.call, nullptr, false, token);
      done(marked.map([&](const Outcome&) { return lease.fencing; }));
    };
    // The agent passes on no other leases. This call was already waiting when the first of its cohort set the
    // marker, so it takes effect at that moment.
    if (lease->was_passed) return answer(Outcome{true});
    // The marker must be set before the lock is free, or a client could acquire the key in between.
    nodes_.later([this, name, answer] { locks_.mark_counter(name.str(), answer); });
  };
  if (const auto call = nodes_.client().acquire({name, options}, granted, {}); !call)
    done(unexpected<std::string>(error_text(call.error())));
}

void Leases::hold(Token token, Instant valid_until) {
  Lease& lease = leases_.at(token);
  lease.valid_until = valid_until;
  lease.is_renewing = false;
  if (lease.is_resumable) {
    lease.is_extending = false;
    lease.extension.clear();
    if (lease.confirmed) nodes_.later(std::exchange(lease.confirmed, nullptr));
    return;
  }
  lease.extension.set(valid_until - Micros{lease.change.ttl} * 2 / 3, [this, token] { extend(token); });
  lease.end.set(valid_until - core::kSignalMargin, [this, token] {
    const std::string name = leases_.at(token).change.name;
    lose(token, "too few nodes confirmed the lease extension in time");
    remove(name, token, {});
  });
}

void Leases::extend(Token token) {
  const auto extended = [this, token, sent = nodes_.now()](const expected<Outcome, std::string>& outcome) {
    Lease* const lease = find(token, sent);
    if (lease == nullptr) return;
    if (outcome && outcome->made) {
      if (lease->renewal) lease->renewal->renew_minority();
      return hold(token, outcome->valid_until);
    }
    if (outcome) return lose(token, "it was released or revoked by another client");
    const Micros pause = std::min(Micros{lease->change.ttl} / 20, Micros{250'000});
    lease->extension.set(nodes_.now() + pause, [this, token] { extend(token); });
    if (lease->renewal) lease->renewal->begin();
  };
  const Lease& lease = leases_.at(token);
  if (lease.renewal) return locks_.change_lease(lease.change, extended);
  extend_by_token(nodes_, lease.names, lease.ticket, lease.change.ttl, extended);
}

void Leases::on_renewed(Token token, Instant valid_until) {
  Lease& lease = leases_.at(token);
  if (core::passed(lease.valid_until, nodes_.now()) || core::passed(valid_until, lease.valid_until)) return;
  hold(token, valid_until);
  lease.is_renewing = true;
}

bool Leases::holds(const std::string& name, Token token) const {
  return leases_.contains(token) && leases_.at(token).change.name == name;
}

std::string Leases::drop(Token token) {
  const auto lease = leases_.extract(token);
  if (const auto holder = holders_.find(lease.mapped().client); holder != holders_.end())
    holder->second.tokens.erase(token);
  if (lease.mapped().ended) lease.mapped().ended();
  return lease.mapped().change.name;
}

void Leases::lose(Token token, std::string_view why) {
  const auto call = leases_.at(token).call;
  const std::string name = drop(token);
  if (call) nodes_.client().detach(*call);
  lost_(name, token, why);
}

void Leases::lose_all(std::string_view why) {
  std::erase_if(leases_, [](const auto& lease) { return lease.second.is_resumable; });
  while (!leases_.empty()) lose(leases_.begin()->first, why);
}

void Leases::revoke_if(const std::function<bool(const std::string& name)>& is_meant) {
  std::map<Token, std::string> revoked;
  for (const auto& [token, lease] : leases_)
    if (is_meant(lease.names.front().str())) revoked.emplace(token, lease.names.front().str());
  for (const auto& [token, name] : revoked) on_released(name, token);
}

void Leases::give_back(Token token, const Released& done) {
  const Lease& lease = leases_.at(token);
  if (!lease.call && !lease.renewal) {
    release_by_token(nodes_, lease.names, lease.ticket, std::bind_front(report, done));
    return void(drop(token));
  }
  const auto call = lease.call;
  const bool is_renewing = lease.is_renewing;
  nodes_.later([this, name = drop(token), token, call, is_renewing, done] {
    const auto released = [done](redlock::Released result, const auto&) { report(done, result); };
    if (call) return nodes_.client().release(*call, released);
    if (!is_renewing) return remove(name, token, done);
    // The record cannot be changed while the nodes settle, but the keys can be deleted.
    remove(name, token, [=, this](const auto& had) {
      if (!had) return nodes_.client().release_by_token(*LockName::make(name), token, released);
      if (done) done(had);
    });
  });
}

void Leases::remove(const std::string& name, Token token, const Released& done) {
  const bool has_successor = locks_.writes_at_once(name, token) && nodes_.client().has_successor(name);
  locks_.change_lease(
      {.kind = Change::Kind::release, .name = name, .token = token, .has_successor = has_successor},
      [done](const expected<Outcome, std::string>& outcome) {
        if (done) done(outcome.map([](const Outcome& one) { return one.made; }));
      });
  nodes_.client().resume(name, has_successor);
}

void Leases::release(const LockName& name, Token token, Released done) {
  nodes_.later([this, name, token, done = std::move(done)] {
    const Released tell = [this, name, token, done](const expected<bool, std::string>& had) {
      announce_release(name.str(), token, nodes_.now() + (had ? Millis{0} : nodes_.config().max_ttl));
      done(had);
    };
    if (holds(name.str(), token)) {
      const Lease& lease = leases_.at(token);
      // Another agent may still know a resumable lease, and would renew it for a delayed repetition.
      const bool may_have_moved =
          lease.client == 0 || core::passed(lease.began + kMinTimeToMove, nodes_.now());
      const Released then = lease.is_resumable && may_have_moved ? tell : done;
      return !lease.renewal || lease.is_renewing ? give_back(token, then) : remove(drop(token), token, then);
    }
    locks_.look(name.str(), [=, this](const expected<KeyState, std::string>& state) {
      if (!state) return tell(unexpected<std::string>(state.error()));
      if (state->token == token) return remove(name.str(), token, tell);
      if (state->token != core::kOtherOwner) return done(false);
      // The token may have a share of the lock.
      nodes_.client().release_by_token(
          name, token, [tell](redlock::Released result, const auto&) { report(tell, result); });
    });
  });
}

// While the nodes settle, only the agent that renews a lease can end it. The notice reaches that agent once
// any node is up. If none is for max_ttl, the lease expires.
void Leases::announce_release(const std::string& name, Token token, Instant until) {
  if (released_for_another) released_for_another(name, token);
  const Instant now = nodes_.now();
  if (core::passed(until, now) || announcing_.size() > max_leases_) return void(announcing_.erase(token));
  Nodes::Alarm& alarm = announcing_.try_emplace(token, nodes_).first->second;
  alarm.set(now + kAnnouncementInterval, [=, this] { announce_release(name, token, until); });
}

void Leases::on_released(const std::string& name, Token token) {
  if (!holds(name, token)) return;
  const bool is_resumable = leases_.at(token).is_resumable;  // then its own holder has probably released it
  give_back(token, {});
  if (!is_resumable) lost_(name, token, "it was released or revoked by another client");
}

void Leases::cancel_calls(Holder& holder) {
  nodes_.later([this, calls = std::exchange(holder.calls, {})] {
    for (const auto& [number, call] : calls) nodes_.client().cancel(call);
  });
}

void Leases::cancel_all() {
  for (auto& [client, holder] : holders_) cancel_calls(holder);
}

void Leases::end(std::uint64_t client) {
  const auto holder = holders_.extract(client);
  if (!holder) return;
  cancel_calls(holder.mapped());
  for (const Token token : holder.mapped().tokens)
    lose(token, "its holder's connection has ended; the lock remains held until it expires");
}

}  // namespace redlock::keeper
