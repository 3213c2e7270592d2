#include "databases/sql/database_node.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "databases/sql/access/facts.h"
#include "databases/sql/table/lock_table.h"
#include "lock/core/messages/holder_note.h"
#include "lock/core/messages/needless.h"
#include "lock/net/link/failure.h"
#include "lock/os/clocks.h"

namespace redlock::sql {

using core::Micros;
using core::ReplyKind;
using End = Outcome::End;

namespace {

// The limit of unanswered requests, as for a Redis node. Removals may use twice the limit.
constexpr std::size_t kBacklog = 16384;
// A commit waits for the disk, which may take much longer than a round trip.
constexpr core::Millis kMinTimeout{1000};
// A driver limits each statement to less than this. If not even an error has arrived so long after a
// request's timeout, the connection is dead.
constexpr core::Millis kSilence{20000};
// Somebody has restored a backup of the tables, or has switched durability off. What the guard knows about
// the node is no longer true, so no answer counts until the next connection has read the facts.
constexpr const char* kReplaced = "the lock tables were replaced, or the database's storage settings changed";

bool asks_for_lock(const core::Request& request) {
  return std::holds_alternative<core::AcquireRequest>(request) ||
         std::holds_alternative<core::JoinRequest>(request) ||
         std::holds_alternative<core::EnterRequest>(request);
}

}  // namespace

DatabaseNode::DatabaseNode(net::HostContext& shared, const NodeUrl& url, core::Node node,
                           const Driver& driver)
    : NodeLink(shared, node),
      driver_(driver),
      tables_(!url.session_locks),
      table_(driver),
      sessions_(tables_ ? nullptr : std::make_unique<SessionLocks>(shared, url, driver, session_events())),
      timer_(shared.loop, *shared.lifetime,
             [this] {
               armed_for_.reset();
               timer_due_ = true;
               shared_.iteration_end->request_after_poll();
             }),
      link_(shared, url, driver, link_events()),
      hand_overs_(link_, table_, hand_over_events()),
      cleaner_(shared, link_, driver) {}

Link::Events DatabaseNode::link_events() {
  Link::Events events;
  events.up = [this](const core::Verification& facts) { on_up(facts); };
  events.down = [this](Cause cause, const std::string& text, bool was_up) { on_down(cause, text, was_up); };
  events.notified = [this](std::string_view payload) { hand_overs_.on_message(payload); };
  events.moved = [this] { arm(link_.deadline()); };
  return events;
}

SessionLocks::Events DatabaseNode::session_events() {
  SessionLocks::Events events;
  events.later = [this](std::function<void()> event) { later(std::move(event)); };
  events.handed_over = [this](const std::string& key, const core::HandOverMessage& message) {
    later([this, key, message] { client().on_hand_over(node_, key, message, nullptr); });
  };
  events.lost = [this](const std::string& key, Token token, const std::string& why) {
    later([this, key, token, why] { client().on_lost(node_, key, token, why); });
  };
  return events;
}

HandOvers::Events DatabaseNode::hand_over_events() {
  HandOvers::Events events;
  events.subscribed = [this](bool subscribed) {
    later([this, subscribed] { client().on_subscribed(node_, subscribed); });
  };
  events.found = [this](const std::string& key, const core::HandOverMessage& message,
                        const core::Reading& reading) {
    later([=, this] { client().on_hand_over(node_, key, message, shared_.guarded ? &reading : nullptr); });
  };
  return events;
}

// Events are delivered at the end of a loop iteration, in the order in which they came.
void DatabaseNode::later(std::function<void()> event) {
  due_.push_back(std::move(event));
  shared_.iteration_end->request();
}

void DatabaseNode::deliver() {
  link_.tidy();
  for (const auto& event : std::exchange(due_, {}))
    if (!closed_) event();
}

// ---- the connection --------------------------------------------------------------------------------------

void DatabaseNode::on_up(const core::Verification& facts) {
  server_ = facts.server;
  table_.expect_server(server_);
  is_stalled_ = false;
  later([this, facts] { report_up(facts.server, shared_.guarded ? &facts : nullptr); });
  if (facts.reading.mark_state == core::MarkState::present) report_mark();
  hand_overs_.on_up();
  // Requests that have waited for the first connection get their whole timeout from now on.
  for (auto& [key, queue] : requests_) {
    for (const auto& request : queue) {
      request->deadline = os::transport_clock() + request->timeout;
      arm(request->deadline);
    }
    start(queue.front());
  }
  for (Query& query : std::exchange(waiting_queries_, {})) start(std::move(query));
}

void DatabaseNode::on_down(Cause cause, const std::string& text, bool was_up) {
  hand_overs_.on_down();
  // The end of a connection does not show that the database is unavailable; the next attempt will.
  core::Reply not_sent = net::unknown(was_up ? Cause::connecting : cause);
  not_sent.nothing_sent = true;
  fail_all(not_sent, text);
  down_reply_ = not_sent;
  down_text_ = text;
  if (was_up) later([this] { report_down(); });
}

// Answers all requests. Those that were started may or may not have been executed.
void DatabaseNode::fail_all(const core::Reply& not_sent, const std::string& text) {
  for (const auto& [key, queue] : std::exchange(requests_, {}))
    for (const auto& request : queue)
      answer(*request, request->started ? net::unknown(Cause::disconnected) : not_sent, text);
  pending_ = 0;
  const Outcome outcome{End::unknown, not_sent.cause, text};
  fail_queries(outcome);
  for (Query& query : std::exchange(waiting_queries_, {}))
    later([done = std::move(query.done), outcome] { done(outcome); });
}

void DatabaseNode::close() {
  closed_ = true;
  requests_.clear();
  queries_.clear();
  waiting_queries_.clear();
  due_.clear();
  pending_ = 0;
  timer_.close();
  cleaner_.close();
  link_.close();
  if (sessions_) sessions_->close();
}

// ---- requests --------------------------------------------------------------------------------------------

void DatabaseNode::send(const client::RequestTag& tag, const core::Request& request, std::string_view key,
                        Micros timeout_cap) {
  if (withholds(tag, request)) return;
  if (closed_) return;
  if (link_.connection() == nullptr && link_.tried()) return answer(tag, down_reply_, down_text_);
  if (pending_ >= (core::is_cleanup(request) ? 2 * kBacklog : kBacklog))
    return answer(tag, net::unknown(Cause::backlog), {});
  Micros timeout = std::max(kMinTimeout, shared_.min_node_timeout);
  if (sessions_ && asks_for_lock(request))
    timeout += link_.connections().timeout();  // it may have to connect
  timeout = std::min(timeout, timeout_cap);
  Request added{tag, request, std::string(key), timeout, os::transport_clock() + timeout};
  hand_overs_.on_request(added.key, added.request);
  arm(added.deadline);
  add(std::move(added));
}

void DatabaseNode::add(Request request) {
  const auto added = std::make_shared<Request>(std::move(request));
  Queue& queue = requests_[added->key];
  queue.push_back(added);
  ++pending_;
  if (queue.size() > 1 || link_.connection() == nullptr) return;
  if (deferred_.empty() && !std::holds_alternative<core::RemoveRequest>(added->request)) return start(added);
  // If a lease was lost, its holder is told at the end of this event, and the lock must not be free before
  // that. Later requests wait as well, to keep their order.
  deferred_.push_back(added);
  shared_.iteration_end->request();
}

void DatabaseNode::flush() {
  for (const auto& waiting : std::exchange(deferred_, {}))
    if (const auto request = waiting.lock(); request && !request->started && link_.connection() != nullptr)
      start(request);
}

// Begins a request. Further requests for the same lock wait for its answer, since a node must execute them in
// their order.
void DatabaseNode::start(const std::shared_ptr<Request>& request) {
  request->started = true;
  const auto answered = [this, request](const LockReply& answer) { finish(*request, answer); };
  if (sessions_) return sessions_->execute(request->request, request->key, answered);
  LockTable::TakeFollowers take;
  if (LockTable::may_share_write(request->request))
    take = [this, request](auto& followers) { take_followers(*request, followers); };
  table_.execute(*link_.connection(), request->request, request->key, answered, std::move(take));
}

bool DatabaseNode::is_first(const Request& request) const {
  const auto queue = requests_.find(request.key);
  return queue != requests_.end() && queue->second.front().get() == &request;
}

void DatabaseNode::take_followers(const Request& first, std::vector<LockTable::Follower>& followers) {
  constexpr std::size_t kMaxFollowers = 256;
  if (!is_first(first)) return;
  const Queue& queue = requests_.at(first.key);
  while (followers.size() < std::min(queue.size() - 1, kMaxFollowers)) {
    const std::shared_ptr<Request>& next = queue[followers.size() + 1];
    if (!LockTable::may_share_write(next->request)) return;
    next->started = true;
    // The answer to an earlier request may have ended the connection.
    followers.push_back({next->request, [this, next](const LockReply& answer) {
                           if (is_first(*next)) finish(*next, answer);
                         }});
  }
}

void DatabaseNode::finish(const Request& request, const LockReply& answer) {
  // The connection has ended. Its other requests get their answers in on_down(), in the right order.
  if (tables_ && answer.reply.cause == Cause::disconnected) return;
  // Somebody has dropped the tables. Once they exist again, the guard lets the node settle.
  if (tables_ && answer.reply.kind == ReplyKind::failed && answer.reply.cause == Cause::missing)
    return link_.cut("the lock tables no longer exist");
  if (answer.facts && answer.facts->server != server_) return link_.cut(kReplaced);
  if (answer.facts && link_.leave_if_unwatched()) return;
  if (answer.reply.cause == Cause::read_only && link_.leave_standby()) return;
  is_stalled_ = false;
  if (may_add_rows(request.request, answer.reply, tables_)) cleaner_.on_new_row();
  const auto queue = requests_.find(request.key);
  // With session locks, the lock's connection may answer after on_down() has already failed the request.
  if (queue == requests_.end() || queue->second.front().get() != &request) return;
  if (!request.repeated)
    later([this, tag = request.tag, answer] {
      if (answer.facts && shared_.guarded) check(*answer.facts);
      client().on_reply(node_, tag, answer.reply, answer.text);
    });
  if (tables_) hand_overs_.on_answer(request.key, request.request, answer, request.repeated);
  arm(hand_overs_.deadline());
  queue->second.pop_front();
  --pending_;
  // On a slow connection, attempts that have timed out would make each later one time out, too.
  for (; !queue->second.empty(); queue->second.pop_front(), --pending_) {
    const Request& next = *queue->second.front();
    if (next.started) return;  // a follower, whose answer comes next
    if (!next.timed_out || !asks_for_lock(next.request)) break;
    core::Reply skipped = net::unknown(Cause::backlog);
    skipped.nothing_sent = true;
    this->answer(next, skipped, {});
  }
  if (queue->second.empty()) {
    requests_.erase(queue);
  } else if (link_.connection() != nullptr) {
    start(queue->second.front());
  }
}

void DatabaseNode::answer(const client::RequestTag& tag, const core::Reply& reply, std::string text) {
  later([this, tag, reply, text = std::move(text)] { client().on_reply(node_, tag, reply, text); });
}

void DatabaseNode::drop_needless() {
  cleaner_.hurry();
  if (link_.tried() || pending_ == 0) return;
  if (!waiting_queries_.empty()) return;
  for (const auto& [key, queue] : requests_) {
    std::vector<const core::Request*> requests;
    for (const auto& waiting : queue) requests.push_back(&waiting->request);
    if (!core::is_needless(requests)) return;
  }
  core::Reply reply = net::unknown(Cause::not_connected);
  reply.nothing_sent = true;
  fail_all(reply, "the client was closed before the node replied");
}

void DatabaseNode::query(const Statement& statement, Parameters parameters, Connection::Done done) {
  Query query{&statement, std::move(parameters), std::move(done)};
  if (link_.connection() != nullptr) return start(std::move(query));
  if (!link_.tried()) return waiting_queries_.push_back(std::move(query));
  const Cause cause = down_reply_.cause == Cause::connecting ? Cause::not_connected : down_reply_.cause;
  later(
      [done = std::move(query.done), outcome = Outcome{End::unknown, cause, down_text_}] { done(outcome); });
}

void DatabaseNode::start(Query query) {
  const std::uint64_t number = next_query_++;
  queries_.emplace(number, std::move(query.done));
  link_.connection()->execute(*query.statement, std::move(query.parameters),
                              [this, number](const Outcome& outcome) {
                                if (outcome.end == End::unknown) return;  // on_down() answers all
                                auto found = queries_.extract(number);
                                if (!found) return;  // it has timed out
                                later([done = std::move(found.mapped()), outcome] { done(outcome); });
                                await_queries();
                              });
  await_queries();
}

// Restarts the timeout of the queries. The database executes them one after the other, so the time counts
// from the latest outcome.
void DatabaseNode::await_queries() {
  queries_end_.reset();
  if (!queries_.empty())
    queries_end_ = os::transport_clock() + std::max(kMinTimeout, link_.connections().timeout());
  arm(queries_end_);
}

void DatabaseNode::fail_queries(const Outcome& outcome) {
  queries_end_.reset();
  for (auto& [number, done] : std::exchange(queries_, {}))
    later([done = std::move(done), outcome] { done(outcome); });
}

// ---- timers ----------------------------------------------------------------------------------------------

// Makes the timer fire at `at` or earlier. If it is set to an earlier time, check_timers() sets it again.
void DatabaseNode::arm(std::optional<Micros> at) {
  if (!at || (armed_for_ && *armed_for_ <= *at)) return;
  armed_for_ = at;
  timer_.set(os::read_clocks() + (*at - os::transport_clock()));
}

// A client cannot tell a locked table from a slow server, since its only connection is busy.
std::string DatabaseNode::timeout_hint() const {
  if (!tables_ || !driver_.has(&Dialect::write_probe)) return {};
  return "the server is slow, or " + dialect().blocked_hint;
}

std::string DatabaseNode::delay() const {
  return is_stalled_ && link_.connection() != nullptr ? timeout_hint() : link_.delay();
}

void DatabaseNode::check_timers() {
  if (closed_ || !std::exchange(timer_due_, false)) return;
  const Micros now = os::transport_clock();
  link_.expire(now);
  if (!link_.tried()) return arm(link_.deadline());  // only the connect timeout runs
  if (queries_end_ && now >= *queries_end_) fail_queries({End::unknown, Cause::timed_out});
  for (const auto& [key, queue] : requests_) {
    for (const auto& request : queue) {
      if (now >= request->deadline + kSilence && request->started)
        return link_.cut("the connection stopped responding");
      if (now < request->deadline || request->timed_out) continue;
      request->timed_out = is_stalled_ = true;
      answer(*request, net::unknown(Cause::timed_out), timeout_hint());
    }
  }
  for (auto& [key, heartbeat] : hand_overs_.inquire(now))
    add({.tag = {}, .request = heartbeat, .key = key, .deadline = now + kMinTimeout, .repeated = true});
  arm(link_.deadline());
  arm(hand_overs_.deadline());
  arm(queries_end_);
  for (const auto& [key, queue] : requests_)
    for (const auto& request : queue)
      arm(request->timed_out ? request->deadline + kSilence : request->deadline);
}

// ---- the guard -------------------------------------------------------------------------------------------

// Passes the facts that came with an answer to the guard. They are complete, so they can also serve as a
// verification.
void DatabaseNode::check(const core::Verification& facts) {
  if (core::elapsed(verified_at_, facts.reading.sent) > core::Guard::kVerifyAgain) {
    verified_at_ = facts.reading.sent;
    client().on_verified(node_, &facts);
  }
  client().on_check(node_, facts.reading);
}

void DatabaseNode::verify() {
  if (link_.connection() == nullptr) return later([this] { client().on_verified(node_, nullptr); });
  const core::Instant sent = os::read_clocks();
  verified_at_ = sent;
  link_.connection()->execute(facts(), {}, [this, sent](const Outcome& outcome) {
    const auto found = outcome.end == End::done ? facts_of(outcome, sent, os::read_clocks()) : std::nullopt;
    if (found && found->server != server_) return link_.cut(kReplaced);
    if (found && !found->reading.master && link_.leave_standby()) return;
    if (found && found->reading.master && !found->reading.settling && outcome.rows.front()[kFacts - 1])
      execute(driver_.dialect->settled, {});
    later([this, found] { client().on_verified(node_, found ? &*found : nullptr); });
  });
}

// ---- hand-overs, notes -----------------------------------------------------------------------------------

// With session locks, the lock's own connection reports a hand-over, so no subscription is needed.
void DatabaseNode::subscribe(core::Waiter waiter) {
  tables_ ? hand_overs_.subscribe(waiter) : later([this] { client().on_subscribed(node_, true); });
}

void DatabaseNode::trim(std::string_view key, const core::DeploymentSettings& ours) {
  if (link_.connection() != nullptr) table_.trim(*link_.connection(), std::string(key), ours);
}

void DatabaseNode::note_holder(const core::HolderNote& note) {
  if (!tables_) return;
  const std::string token = note.token.to_string();
  const Dialect& dialect = *driver_.dialect;
  if (note.ttl == core::Millis{0}) return execute(dialect.forget, {token});
  if (note.text.empty()) return execute(dialect.prolong, {token, note.ttl.count()});
  execute(dialect.note, {token, std::string(note.text), note.ttl.count()});
}

void DatabaseNode::execute(const Statement& statement, Parameters parameters) {
  if (link_.connection() == nullptr) return;
  ++pending_;  // so that a client that ends waits for it
  link_.connection()->execute(statement, std::move(parameters), [this](const Outcome& outcome) {
    if (outcome.end != End::unknown) --pending_;  // otherwise on_down() resets the number
  });
}

}  // namespace redlock::sql
