#include "tests/model/sim/nodes/server.h"

#include <algorithm>
#include <utility>

namespace redlock::sim {

using namespace std::chrono_literals;

using core::Micros;

namespace {

// As voters.lua does for clients.
std::string write_list_under_mark(RedisModel& redis, const Flight& flight) {
  const bool fits = redis.data.mark && redis.data.mark->settings.nodes == flight.settings.nodes;
  return fits ? redis.write_voters(flight.voters) : redis.data.voters;
}

Answer from_former_master(Answer answer, core::ServerId former_master) {
  answer.reply = {core::ReplyKind::failed, Cause::read_only};
  answer.found.server = former_master;
  answer.found.reading.master = answer.may_vote = false;
  return answer;
}

}  // namespace

Server::Server(World& world, int index, SkewedClock clock)
    : world_(world),
      index_(index),
      dice_(world.dice_for(World::Luck::server, static_cast<std::uint64_t>(index))),
      redis_(clock) {
  redis_.identity.run_id = new_id();
  redis_.identity.history = new_id();
  if (world_.swarm.guard && world_.swarm.initialised)
    redis_.data.mark =
        core::Mark{redis_.identity.run_id, redis_.identity.history, 0, world_.swarm.settings()};
  redis_.is_volatile = redis_.identity.has_receipt = world_.swarm.is_volatile;
  if (world_.swarm.spares > 0) join_list();
  saved_ = redis_.data;
}

// The first servers are the nodes of the deployment, and have a list of them. The others are new.
void Server::join_list() {
  if (index_ >= world_.swarm.nodes) {
    redis_.data.mark.reset();
    return;
  }
  core::VoterRecord record{
      redis_.identity.run_id, static_cast<std::size_t>(index_), world_.swarm.settings().deployment, {}};
  record.list.id = 1;
  for (int i = 0; i < world_.swarm.nodes; ++i)
    record.list.nodes.push_back({{"node" + std::to_string(i)}, false});
  redis_.data.voters = core::format_voters(record);
}

void Server::accept(std::shared_ptr<Connection> connection) {
  if (world_.swarm.kill_leftovers) {
    for (auto& old : connections_)
      if (old->severed() && old->process() == connection->process()) old->kill_leftovers();
  }
  std::erase_if(connections_, [](const auto& c) { return c->finished(); });
  connections_.push_back(std::move(connection));
}

void Server::subscribe(std::shared_ptr<Subscription> subscription) {
  std::erase_if(subscriptions_, [](const auto& s) { return !s->counted(); });
  subscriptions_.push_back(std::move(subscription));
}

// Publishes a hand-over message to the new owner of a key. Also records whether the node may vote at this
// moment, because only then the message counts as a vote. Returns whether the new owner is subscribed.
bool Server::publish(core::Waiter waiter, const RedisModel::Message& message) {
  HeardPtr what;
  for (const auto& subscription : subscriptions_) {
    if (subscription->waiter() != waiter || !subscription->counted()) continue;
    if (what == nullptr) {
      Heard heard{message, may_vote(), index_};
      if (is_migrating_ && heard.message.reading) heard.message.reading->failed = Cause::no_owner;
      what = std::make_shared<const Heard>(std::move(heard));
    }
    subscription->publish(what);
  }
  world_.trace(world_.queue.now(), "node", index_, "hands over", message.key, "token",
               message.hand_over.token.high, message.hand_over.token.low,
               what != nullptr ? "" : "(nobody is subscribed)");
  return what != nullptr;
}

void Server::arrived(Connection& connection, Flight flight) {
  if (intercepts && intercepts(connection, flight)) return;
  switch (state_) {
    case State::down:
      return;
    case State::stopped:
      connection.unread.push_back(std::move(flight));
      return;
    case State::up:
      connection.is_blocked ? connection.unread.push_back(std::move(flight)) : execute(connection, flight);
  }
}

core::Reply Server::refusal() {
  constexpr Cause causes[] = {Cause::out_of_memory, Cause::misconfigured, Cause::read_only,
                              Cause::wrong_type,    Cause::permission,    Cause::max_clients,
                              Cause::master_down};
  return {core::ReplyKind::failed, dice_.pick(causes)};
}

Answer Server::ask(Connection& connection, const Flight& flight) {
  const auto now = world_.queue.now();
  Answer answer;
  const bool loading = now < loading_until_;
  const bool refuses = !loading && !world_.calm() && dice_.chance(world_.swarm.refusal_per_million);
  const bool examines = flight.ask == Ask::check || flight.ask == Ask::verify || flight.ask == Ask::clock ||
                        flight.ask == Ask::prompt;
  if (!examines && redirects(flight)) {
    answer.reply = {core::ReplyKind::failed, Cause::no_owner};
    return answer;
  }
  show_replicas();
  if (lacks_replicas_for(flight)) {
    answer.reply = {core::ReplyKind::failed, Cause::misconfigured};
    return answer;
  }
  if (connection.former_master.known())
    return from_former_master(examines ? examine(connection, flight) : answer, connection.former_master);
  switch (flight.ask) {
    case Ask::request:
      if (loading) {
        answer.reply = {core::ReplyKind::failed, Cause::loading};
      } else if (rejects && rejects(connection.process(), flight.request)) {
        answer.reply = {core::ReplyKind::failed, Cause::out_of_memory};
      } else if (refuses) {
        answer.reply = refusal();
      } else if (demoted() && !writable_replica_) {
        answer.reply = {core::ReplyKind::failed, Cause::read_only};
      } else {
        execute(connection, flight, answer);
      }
      if (world_.on_request) world_.on_request(index_, connection.process(), flight.key);
      break;
    case Ask::check:
    case Ask::verify:
    case Ask::clock:
    case Ask::prompt:
      answer = examine(connection, flight);
      if (flight.ask == Ask::prompt) complete_prompt(flight, answer);
      if (loading) answer.found.reading.failed = Cause::loading;
      if (refuses) answer.found.reading.failed = refusal().cause;
      break;
    case Ask::order:
      if (loading || refuses) break;
      answer.result = redis_.carry_out(now, flight.guard_order, world_.swarm.settle_percent);
      if (answer.result == core::OrderResult::done && flight.guard_order.settle) stepped_at_.reset();
      break;
    case Ask::trim:
      if (!loading && !refuses && !demoted()) redis_.trim(now, flight.key, flight.settings, true);
      break;
    case Ask::voters:
      if (!loading && !refuses && !demoted()) answer.voters = write_list_under_mark(redis_, flight);
      break;
  }
  const bool has_written =
      answer.reply.kind == core::ReplyKind::granted || answer.result == core::OrderResult::done;
  if (has_written) connection.last_write = replicas_.write();
  return answer;
}

void Server::execute(Connection& connection, const Flight& flight, Answer& answer) {
  const auto now = world_.queue.now();
  const auto tell = [this](core::Waiter waiter, const RedisModel::Message& message) {
    return publish(waiter, message);
  };
  if (const auto value = core::value_request(flight.request)) {
    record::ValueResult result = redis_.execute_value(now, *value, flight.key, tell, world_.swarm.scripts());
    world_.trace(now, "node", index_, "step", value->step, "epoch", value->version.epoch.round, "write",
                 value->version.write, "ttl", value->ttl.count(), value->sets_key ? "sets" : "");
    answer.reply = result.reply;
    answer.text = std::move(result.text);
    return;
  }
  answer.reply =
      redis_.execute(now, flight.request, flight.key, tell, world_.swarm.scripts(connection.process()));
  answer.kept = redis_.kept_for(now, core::token_of(flight.request), flight.key);
  answer.share = redis_.share_of(core::token_of(flight.request), flight.key);
  note_lateness(connection, flight);
}

// Executes the guard's check of this node, or one half of it. The node has just executed the requests for
// votes that the check follows. So the first command of the check records whether these votes may count.
Answer Server::examine(const Connection& connection, const Flight& flight) {
  const auto now = world_.queue.now();
  Answer answer = connection.half;
  if (flight.from == RedisModel::mget) {
    answer = {};
    answer.may_vote = may_vote();
    if (flight.ask != Ask::clock && redirects(flight)) answer.found.reading.failed = Cause::no_owner;
  }
  redis_.read(now, flight.from, flight.to, answer.found);
  if (answer.found.reading.failed == Cause::no_owner && (!has_slot_ || has_moved_mark_))
    answer.found.reading.mark_state = core::MarkState::missing;
  return answer;
}

// Records the token of a request that is executed very late. The request may set a key or a queue entry after
// the client has stopped removing it. That is no fault, so the check for leftovers (verify/rest.h) ignores
// recorded tokens.
void Server::note_lateness(const Connection& connection, const Flight& flight) {
  const auto& request = flight.request;
  const auto* enter = std::get_if<core::EnterRequest>(&request);
  const bool sets = enter != nullptr || std::holds_alternative<core::AcquireRequest>(request) ||
                    std::holds_alternative<core::JoinRequest>(request) ||
                    std::holds_alternative<core::ExtendRequest>(request);
  const core::Millis ttl = std::max(ttl_of(request), enter != nullptr ? enter->stay : core::Millis{0});
  // A KeepRequest keeps the key for the rest of a minimum hold. If a stopped server executes it late, the key
  // remains longer than the client asked for.
  constexpr Micros kLate{1000000};
  if (std::holds_alternative<core::KeepRequest>(request) && world_.queue.now() - flight.sent > kLate)
    world_.very_late.insert(core::token_of(request));
  if (sets && connection.severed() && world_.queue.now() - flight.asked > ttl)
    world_.very_late.insert(core::token_of(request));
}

void Server::execute(Connection& connection, const Flight& flight) {
  if (blocks(connection, flight)) return;
  const auto answer = ask(connection, flight);
  const auto now = world_.queue.now();
  if (on_executed) on_executed(connection.process(), flight, answer);
  if (flight.to != RedisModel::all_commands) {
    world_.trace(now, "node", index_, "has read half of a check by connection", connection.id());
    connection.half = answer;
    return;
  }
  switch (flight.ask) {
    case Ask::request:
      world_.trace(now, "node", index_, "executes", request_name(flight.request), flight.key, "token",
                   core::token_of(flight.request).high, core::token_of(flight.request).low, "of connection",
                   connection.id(), connection.severed() ? "(ended)" : "", "answer", answer.reply.kind);
      break;
    case Ask::order:
      world_.trace(now, "node", index_,
                   "is mended:", flight.guard_order.settle ? "settles" : "gets a new mark", "answer",
                   answer.result);
      if (const auto& change = flight.guard_order.record)
        world_.trace(now, "node", index_, "is to record replicas", change->next ? change->next->replicas : 0,
                     "links", change->next ? change->next->syncs : 0, "for reason", change->reason);
      break;
    case Ask::trim:
      world_.trace(now, "node", index_, "trims", flight.key);
      break;
    case Ask::voters:
      world_.trace(now, "node", index_, "has the list", answer.voters.value_or("(refused)"));
      break;
    case Ask::prompt:
      world_.trace(now, "node", index_, "has the offset", answer.found.reading.replication.offset.value_or(0),
                   "and links", answer.found.reading.replicas, flight.prompt.reads_ages ? "(with ages)" : "");
      break;
    case Ask::check:
    case Ask::verify:
    case Ask::clock:
      world_.trace(now, "node", index_, flight.ask == Ask::check ? "is checked" : "is verified",
                   "by connection", connection.id(), answer.may_vote ? "" : "(may not vote)",
                   answer.found.reading.settling ? "(settling)" : "");
      break;
  }
  connection.reply(flight.order, std::make_shared<const Answer>(answer));
}

void Server::stop(Micros how_long) {
  if (state_ != State::up) return;
  state_ = State::stopped;
  replicas_.hang();
  world_.trace(world_.queue.now(), "node", index_, "stopped for us", how_long.count());
  world_.queue.after(how_long, [this] { resume(); });
}

// Continues a stopped server, which then executes the requests that arrived meanwhile.
void Server::resume() {
  if (state_ != State::stopped) return;
  state_ = State::up;
  world_.trace(world_.queue.now(), "node", index_, "resumed");
  replicas_.resume();
  read_sockets();
  replicas_.drop_closed_links();
}

// Reads the sockets in random order, and the requests of each in the order of their arrival.
void Server::read_sockets() {
  for (;;) {
    std::vector<Connection*> readable;
    for (auto& c : connections_)
      if (!c->unread.empty() && !c->is_blocked) readable.push_back(c.get());
    if (readable.empty()) return;
    Connection& next = *readable[dice_.below(readable.size())];
    const Flight flight = std::move(next.unread.front());
    next.unread.pop_front();
    execute(next, flight);
  }
}

std::vector<std::shared_ptr<Connection>> Server::connections() {
  std::vector<std::shared_ptr<Connection>> open;
  for (auto& c : connections_)
    if (!c->severed()) open.push_back(c);
  return open;
}

// ---- how a member of a cluster gets and loses its slot (cluster.h)

void Server::lose_slot() {
  has_slot_ = false;
  store({});
  if (world_.on_data_loss) world_.on_data_loss(index_);
}

void Server::follow_successor() {
  lose_slot();
  promote();
}

void Server::import_from(const Server& source, bool lags) {
  has_slot_ = true;
  promoted_from_ = {};
  take(redis_.translated(source.redis_, world_.queue.now()));
  if (lags) redis_.data.keys.clear();
  forget("has got the slot");
}

void Server::replace(const Server& master, bool lags) {
  import_from(master, lags);
  promoted_from_ = master.redis_.identity.history;
  promote();
}

void Server::begin_migration(bool splits_keys, bool moves_mark) {
  is_migrating_ = true;
  splits_keys_ = splits_keys;
  has_moved_mark_ = moves_mark;
}

// A real server keeps the connection for 10 s. Any time is enough that is longer than a verification counts.
void Server::migrate_keys(bool fails) {
  world_.dropped_keys_at = world_.queue.now();
  auto& self = redis_.identity;
  ++self.migrations.calls;
  self.migrations.failures += fails ? 1 : 0;
  self.connected_until = fails ? 0us : world_.queue.now() + 2500ms;
  note_later_ends();
  std::erase_if(redis_.data.keys, [this](const auto&) { return dice_.chance(800000); });
  std::erase_if(redis_.data.counters, [this](const auto&) { return dice_.coin(); });
  std::erase_if(redis_.data.queues, [this](const auto&) { return dice_.coin(); });
  std::erase_if(redis_.data.values, [this](const auto&) { return dice_.coin(); });
  forget("migrates keys");
}

// During a migration, a server redirects each command with a key that it lacks. One of the guard's is usually
// missing.
bool Server::redirects(const Flight& flight) const {
  return !has_slot_ || (is_migrating_ && (flight.ask != Ask::request || splits_keys_ ||
                                          !redis_.data.keys.contains(flight.key)));
}

}  // namespace redlock::sim
