// The connections of a simulated process: connecting, sending in order, timeouts, and the end of a
// connection. They follow the contract of client::Host (lock/client/interface/host.h), through which the
// client under test sends its requests.
#include <algorithm>
#include <utility>

#include "lock/core/messages/batch.h"
#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

using core::Micros;
using core::ReplyKind;

void Process::send(core::Node node, client::RequestTag tag, const core::Request& request,
                   std::string_view key, Micros timeout_cap) {
  preempt();
  ++requests_sent_;
  is_agent_ ? on_send(request) : observer_.sent(*this, core::index(node), tag, request, key, timeout_cap);
  Outstanding o;
  o.tag = tag;
  o.request = request;
  if (auto value = core::value_request(request)) {
    o.texts = std::make_shared<const core::ValueTexts>(*value->texts);
    value->texts = o.texts.get();
    o.request = *value;
  }
  o.key = std::string(key);
  o.cap = timeout_cap;
  if (withhold(core::index(node), o)) return;
  Link& link = links_[core::position(node)];
  if (link.is_behind(world_.queue.now())) link.unheard_at = truth();
  if (core::is_vote(request) && !std::exchange(link.has_unsent_votes, true)) client_->before_votes(node);
  ask(node, std::move(o));
}

int Process::count_unheard_nodes(Micros since) const {
  return static_cast<int>(std::ranges::count_if(links_, [&](const Link& link) {
    return link.unheard_at >= since || link.is_behind(world_.queue.now());
  }));
}

bool Process::withhold(int node, const Outstanding& what) {
  const auto reply =
      what.ask == Ask::request ? client_->withheld(core::node_at(node), what.request) : std::nullopt;
  if (!reply) return false;
  Readable& event = readable_.emplace_back();
  event.kind = Readable::Kind::unsent;
  event.node = node;
  event.tag = what.tag;
  event.withheld = reply;
  return true;
}

// Sends the request at the end of this loop iteration. If that is impossible, reports the failure in the next
// iteration, because the client must not be called back from inside its own call.
void Process::ask(core::Node node, Outstanding&& what) {
  const int n = core::index(node);
  what.wanted = world_.queue.now();
  auto& link = links_[static_cast<std::size_t>(n)];
  const auto unsent = [&](Cause why) {
    Readable event;
    event.kind = Readable::Kind::unsent;
    event.node = n;
    event.tag = what.tag;
    event.ask = what.ask;
    event.why = why;
    readable_.push_back(event);
  };
  if (link.state == LinkState::down) return unsent(link.why_down);
  if (static_cast<int>(link.outstanding.size()) >= world_.backlog()) return unsent(Cause::backlog);
  enqueue(link, std::move(what));
}

void Process::enqueue(Link& link, Outstanding&& what) {
  what.order = ++next_order_;
  what.due = link.state == LinkState::up ? truth() + timeout_of(link, what) : Micros::max();
  link.next_due = std::min(link.next_due, what.due);
  link.outstanding.push_back(std::move(what));
  ++link.unsent;
}

// A request of the client times out after a few usual round trips to the node. So does a check of the guard.
// The guard's other requests have fixed timeouts.
Micros Process::timeout_of(const Link& link, const Outstanding& what) const {
  if (what.ask != Ask::request && what.ask != Ask::check) return what.cap;
  return link.rtt.timeout(kMinTimeout, what.cap);
}

// Sends all requests that the client made in one loop iteration, at the end of the iteration.
void Process::flush() {
  if (!alive()) return;
  for (auto& link : links_) {
    if (link.state != LinkState::up || link.unsent == 0) continue;
    if (std::exchange(link.has_unsent_votes, false))
      client_->after_votes(core::node_at(static_cast<int>(&link - links_.data())));
    if (world_.swarm.guard) append_check(link);
    std::size_t batched = 0;
    for (auto i = link.outstanding.size() - std::exchange(link.unsent, 0); i < link.outstanding.size(); ++i) {
      auto& o = link.outstanding[i];
      o.sent_yet = true;
      o.sent = world_.queue.now();
      const bool is_batchable = o.ask == Ask::request && core::is_batchable(o.request);
      if (!is_batchable ||
          (batched > 0 && !core::continues_batch(link.outstanding[i - 1].request, o.request)))
        batched = 0;
      if (is_batchable) batched = batched % core::kMaxBatch + 1;
      if (auto* remove = std::get_if<core::RemoveRequest>(&o.request); remove != nullptr && batched > 1)
        remove->proposal = std::get<core::RemoveRequest>(link.outstanding[i - 1].request).proposal;
      transmit(link, o, batched > 1);
    }
  }
}

// Sends one request. A guard check and a verification consist of several commands. At random, these reach the
// server in two parts, so that the node may change in between.
void Process::transmit(Link& link, const Outstanding& o, bool continues_batch) {
  Flight flight;
  flight.continues_batch = continues_batch;
  flight.order = o.order;
  flight.ask = o.ask;
  flight.request = o.request;
  flight.texts = o.texts;
  flight.settings = settings;
  flight.key = o.key;
  flight.guard_order = o.guard_order;
  flight.voters = o.voters;
  flight.prompt = o.prompt;
  flight.asked = o.wanted;
  flight.sent = o.sent;
  const bool examines = o.ask == Ask::check || o.ask == Ask::verify || o.ask == Ask::prompt;
  if (examines && !world_.calm() && dice_.chance(world_.swarm.split_per_million)) {
    const auto cut = static_cast<RedisModel::Command>(dice_.between(1, RedisModel::all_commands - 1));
    Flight first = flight;
    first.to = flight.from = cut;
    flight.prompt.kind = core::Prompt::Kind::sample;
    link.connection->send(std::move(first));
  }
  link.connection->send(std::move(flight));
}

void Process::replied(std::uint64_t connection, std::uint64_t order, AnswerPtr answer) {
  for (std::size_t i = 0; i < links_.size(); ++i) {
    if (links_[i].connection == nullptr || links_[i].connection->id() != connection) continue;
    Readable event;
    event.node = static_cast<int>(i);
    event.connection = connection;
    event.order = order;
    event.answer = std::move(answer);
    readable_.push_back(std::move(event));
    break;
  }
  run();
}

void Process::ended(std::uint64_t connection) {
  for (std::size_t i = 0; i < links_.size(); ++i) {
    if (links_[i].connection == nullptr || links_[i].connection->id() != connection) continue;
    Readable event;
    event.kind = Readable::Kind::ended;
    event.node = static_cast<int>(i);
    event.connection = connection;
    readable_.push_back(std::move(event));
    break;
  }
  run();
}

void Process::handle(const Readable& event) {
  auto& link = links_[static_cast<std::size_t>(event.node)];
  switch (event.kind) {
    case Readable::Kind::reply:
      if (link.connection != nullptr && link.connection->id() == event.connection)
        on_reply(event.node, event);
      break;
    case Readable::Kind::ended:
      if (link.connection != nullptr && link.connection->id() == event.connection) {
        link.connection.reset();
        drop(event.node, Cause::disconnected);
        connect(event.node, dice_.skewed(world_.swarm.reconnect_max));
      }
      break;
    case Readable::Kind::connected:
      on_connected(event.node, event);
      break;
    case Readable::Kind::refused:
      if (link.state != LinkState::up && event.why == Cause::not_connected) drop(event.node, event.why);
      break;
    case Readable::Kind::answers:
      if (link.connection == nullptr || link.connection->id() != event.connection) break;
      if (event.why == Cause::none)
        link.silence.answered(truth());
      else
        link.silence.unanswered(truth(), dice_.next());
      break;
    case Readable::Kind::hand_over:
      on_hand_over(event.node, *event.heard);
      break;
    case Readable::Kind::subscribed:
    case Readable::Kind::unsubscribed:
      client_->on_subscribed(core::node_at(event.node), event.kind == Readable::Kind::subscribed);
      break;
    case Readable::Kind::unsent:
      unanswered(event.node, event.ask, event.tag,
                 event.withheld.value_or(core::Reply{ReplyKind::unknown, event.why}));
      break;
  }
}

void Process::on_reply(int node, const Readable& event) {
  auto& link = links_[static_cast<std::size_t>(node)];
  if (link.outstanding.empty() || link.outstanding.front().order != event.order) {
    observer_.violation("the simulator lost the order of replies");
    return;
  }
  const auto o = std::move(link.outstanding.front());
  link.outstanding.pop_front();
  link.silence.heard(truth());
  const auto took = truth() - o.sent;
  link.rtt.sample(took);
  switch (o.ask) {
    case Ask::request:
      return on_vote(node, o, *event.answer);
    case Ask::check:
      return on_check(node, o, *event.answer);
    case Ask::verify:
      return on_verification(node, event.answer->found, o.asked);
    case Ask::clock:
      if (!o.timed_out) on_clock(node, event.answer->found.reading, o.asked);
      return;
    case Ask::order:
      if (!o.timed_out) client_->on_order_result(core::node_at(node), event.answer->result);
      return;
    case Ask::trim:
      return;
    case Ask::prompt:
      return on_prompt_answer(node, o, *event.answer);
    case Ask::voters:
      if (!o.timed_out)
        client_->on_voters(core::node_at(node), event.answer->voters ? &*event.answer->voters : nullptr);
      return;
  }
}

// Reports a failure for each unanswered request to a node whose connection failed. The client must get these
// reports before on_node_up announces the next connection.
void Process::drop(int node, Cause why) {
  auto& link = links_[static_cast<std::size_t>(node)];
  const bool was_up = std::exchange(link.state, LinkState::down) == LinkState::up;
  link.why_down = why == Cause::disconnected ? Cause::connecting : why;
  if (was_up) links_changed_at_ = truth();
  link.search.disconnected();
  auto gone = std::exchange(link.outstanding, {});
  link.unsent = 0;
  link.next_due = Micros::max();
  auto votes = std::exchange(link.votes, {});
  if (was_up) client_->on_node_down(core::node_at(node));
  for (const auto& vote : votes) answer(node, vote.tag, {ReplyKind::unknown, why});
  for (const auto& o : gone)
    unanswered(node, o.ask, o.tag, {ReplyKind::unknown, o.sent_yet ? why : link.why_down});
}

void Process::on_connected(int node, const Readable& made) {
  auto& link = links_[static_cast<std::size_t>(node)];
  if (link.connection == nullptr || link.connection->id() != made.connection)
    return;  // the connection ended before this event was handled
  if (!accepts_server(node, made.answer->found)) return;
  // Before on_node_up, report the requests that could not be sent. If the removal of a key is among them, the
  // client repeats it in on_node_up.
  const auto unsent = [&](const Readable& r) { return r.kind == Readable::Kind::unsent && r.node == node; };
  for (auto next = readable_.begin();
       (next = std::find_if(readable_.begin(), readable_.end(), unsent)) != readable_.end();) {
    const Readable event = *next;
    readable_.erase(next);
    unanswered(node, event.ask, event.tag,
               event.withheld.value_or(core::Reply{ReplyKind::unknown, event.why}));
  }
  link.state = LinkState::up;
  links_changed_at_ = truth();
  link.silence.connected(truth());
  const auto took = truth() - link.attempt_began;
  if (link.rtt.smoothed() == Micros{0}) link.rtt.sample(took);
  for (auto& o : link.outstanding)
    if (!o.sent_yet) link.next_due = std::min(link.next_due, o.due = truth() + timeout_of(link, o));
  world_.trace(truth(), name_, "connected to node", node, "by", link.connection->id());
  const core::ServerId run_id = made.answer->found.server;
  client_->on_identified(core::node_at(node), link.slot ? link.slot->node_id(run_id) : run_id);
  link.search.connected(run_id, truth());
  link.schedule.sent(link.hello);
  if (world_.swarm.guard) on_verification(node, made.answer->found, link.hello);
  link.unsent -= std::erase_if(link.outstanding, [&](const Outstanding& o) { return withhold(node, o); });
  client_->on_node_up(core::node_at(node));
}

void Process::connect(int node, Micros delay) {
  world_.queue.after(delay, [this, node] {
    if (alive()) try_connect(node);
  });
}

// A server that is switched off never comes back. So it gets few attempts, which would otherwise be most of
// the events of a run.
Micros Process::until_next_attempt(const Server& server) {
  return dice_.skewed(world_.swarm.reconnect_max) + Micros{server.is_off() ? 10000000 : 1000};
}

// Connects after one round trip, if the server is up.
void Process::try_connect(int node) {
  auto& link = links_[static_cast<std::size_t>(node)];
  if (cluster_ != nullptr && !aim_at_owner(node)) return connect(node, Micros{world_.swarm.named_for} / 10);
  if (replica_sets_ != nullptr && !aim_at_master(node)) return connect(node, world_.swarm.reconnect_max);
  aim_at_only_shard(node);
  auto& server = this->server(node);
  const auto now = world_.queue.now();
  link.attempt_began = now;
  link.hello = clocks_.read(now);
  const auto there = std::max(now, link.way.blocked_out) + world_.network_delay(dice_, link.way.server);
  world_.queue.at(there, [this, node, &server] {
    if (!alive()) return;
    auto& link = links_[static_cast<std::size_t>(node)];
    const auto limit = world_.swarm.connect_timeout * (link.state == LinkState::first_connect ? 1 : 4);
    const bool late = world_.queue.now() - link.attempt_began > limit;
    Readable event;
    event.node = node;
    if (server.state() != Server::State::up || late || !sentinels_name_master(node)) {
      event.kind = Readable::Kind::refused;
      const bool is_silent =
          late || server.state() == Server::State::stopped || !world_.swarm.refused_fails_fast;
      event.why = is_silent ? Cause::connecting : Cause::not_connected;
      readable_.push_back(event);
      connect(node, until_next_attempt(server));
      run();
      return;
    }
    link.connection = std::make_shared<Connection>(
        world_, server, *this, link.way, ++world_.connections, id_,
        world_.dice_for(World::Luck::connection, static_cast<std::uint64_t>(id_),
                        static_cast<std::uint64_t>(node) << 32U | ++connections_));
    link.voter = world_.swarm.trouble == Swarm::Trouble::alias ? server.index() : node;
    server.accept(link.connection);
    event.kind = Readable::Kind::connected;
    event.connection = link.connection->id();
    auto found = std::make_shared<Answer>();
    found->found = server.introduce();
    event.answer = std::move(found);
    world_.queue.at(
        std::max(world_.queue.now(), link.way.blocked_back) + world_.network_delay(dice_, link.way.server),
        [this, event = std::make_shared<Readable>(std::move(event))] {
          if (!alive()) return;
          readable_.push_back(std::move(*event));
          run();
        });
  });
}

void Process::partition(int node, Micros until, bool out, bool back) {
  auto& way = links_[static_cast<std::size_t>(node)].way;
  if (out) way.blocked_out = std::max(way.blocked_out, until);
  if (back) way.blocked_back = std::max(way.blocked_back, until);
}

}  // namespace redlock::sim
