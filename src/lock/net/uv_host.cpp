// At the end of a loop iteration, three things happen in this order:
//
//   1. Answers are delivered.
//   2. The client creates its requests. For each new attempt to get or extend a lock, it first reads T0, the
//      time from which the lease's validity counts.
//   3. The nodes' connections write.
//
// So T0 is always before the first send, and all requests to a node are sent in one system call.
#include "lock/net/uv_host.h"

#include <algorithm>
#include <utility>

#include "lock/core/base/assert.h"
#include "lock/net/link/components.h"
#include "lock/net/link/node_link.h"
#include "lock/net/loop/clocks.h"
#include "lock/net/loop/iteration_end.h"
#include "lock/net/loop/wake_timer.h"
#include "lock/net/redis/redis_node.h"

namespace redlock::net {

struct UvHost::Impl {
  Impl(uv_loop_t* loop, HostConfig config);

  void end_iteration(bool after_poll);
  bool withhold(core::Node node, const client::RequestTag& tag, const core::Request& request);
  NodeLink::Events events_of(core::Node node, bool guarded);
  ClusterSurvey* survey_for(const NodeUrl& url);
  NodeLink& at(core::Node node) { return *nodes[static_cast<std::size_t>(core::index(node))]; }

  Lifetime lifetime;
  IterationEnd iteration_end;
  WakeTimer wake;
  HostContext shared;
  std::vector<std::unique_ptr<ClusterSurvey>> surveys;
  std::vector<std::unique_ptr<NodeLink>> nodes;
  std::size_t connected = 0;  // the number of nodes that are up
  client::Client* client = nullptr;
  struct Withheld {
    core::Node node;
    client::RequestTag tag;
    core::Reply reply;
  };
  std::vector<Withheld> withheld;  // delivered at the end of the loop iteration
  bool client_waits_for_end = false;
  bool closing = false;
  bool over = false;
};

UvHost::Impl::Impl(uv_loop_t* loop, HostConfig config)
    : iteration_end(loop, lifetime, [this](bool after_poll) { end_iteration(after_poll); }),
      wake(loop, lifetime, [this] { client->on_wake(); }) {
  shared.loop = loop;
  shared.lifetime = &lifetime;
  shared.iteration_end = &iteration_end;
  shared.connect_timeout = config.connect_timeout;
  shared.min_node_timeout = config.min_node_timeout;
  shared.tls = TlsContext(std::move(config.tls));
  shared.password_file = std::move(config.password_file);
  shared.credentials = std::move(config.credentials);
  shared.read_only = config.read_only;
  shared.deployment = std::move(config.deployment);
  shared.allows_cluster_members = config.allows_cluster_members;
  shared.log = std::move(config.log);
  for (std::size_t i = 0; i < config.nodes.size(); ++i) {
    const NodeUrl& url = config.nodes[i];
    auto events = events_of(core::node_at(static_cast<int>(i)), config.guarded);
    nodes.push_back(url.is_database()
                        ? component_for(url.transport)(shared, url, std::move(events))
                        : std::make_unique<RedisNode>(shared, url, std::move(events), survey_for(url)));
  }
}

ClusterSurvey* UvHost::Impl::survey_for(const NodeUrl& url) {
  if (url.transport != NodeUrl::Transport::cluster) return nullptr;
  for (const auto& survey : surveys)
    if (survey->serves(url)) return survey.get();
  return surveys.emplace_back(std::make_unique<ClusterSurvey>(shared, url)).get();
}

NodeLink::Events UvHost::Impl::events_of(core::Node node, bool guarded) {
  NodeLink::Events events;
  events.reply = [this, node](const client::RequestTag& tag, const core::Reply& reply,
                              std::string_view text) { client->on_reply(node, tag, reply, text); };
  if (guarded) events.check = [this, node](const core::Reading& reading) { client->on_check(node, reading); };
  events.up = [this, node](core::ServerId server, const core::Verification* found) {
    ++connected;
    client->on_identified(node, server);
    if (found != nullptr) client->on_verified(node, found);
    at(node).withdraw([&](const client::RequestTag& tag, const core::Request& request) {
      return withhold(node, tag, request);
    });
    client->on_node_up(node);
  };
  events.down = [this, node] {
    --connected;
    client->on_node_down(node);
  };
  events.verified = [this, node](const core::Verification* found) { client->on_verified(node, found); };
  events.repaired = [this, node](core::RepairResult result) { client->on_repaired(node, result); };
  events.voters = [this, node](const std::string* stored) { client->on_voters(node, stored); };
  events.clock_read = [this, node](const core::Reading* reading) { client->on_clock_read(node, reading); };
  events.hand_over = [this, node](std::string_view key, const core::HandOverMessage& message,
                                  const core::Reading* reading) {
    client->on_hand_over(node, key, message, reading);
  };
  events.subscribed = [this, node](bool subscribed) { client->on_subscribed(node, subscribed); };
  events.lost = [this, node](std::string_view key, Token token, std::string_view why) {
    client->on_lost(node, key, token, why);
  };
  return events;
}

bool UvHost::Impl::withhold(core::Node node, const client::RequestTag& tag, const core::Request& request) {
  const auto reply = client->withheld(node, request);
  if (!reply || closing) return false;
  withheld.push_back({node, tag, *reply});
  iteration_end.request();
  return true;
}

void UvHost::Impl::end_iteration(bool after_poll) {
  if (after_poll) {
    for (auto& survey : surveys) survey->check_timers();
    for (auto& node : nodes) node->check_timers();
  }
  for (auto& survey : surveys) survey->deliver();
  for (auto& node : nodes) node->deliver();
  for (const auto& [node, tag, reply] : std::exchange(withheld, {}))
    if (!closing) client->on_reply(node, tag, reply, {});
  if (!closing && std::exchange(client_waits_for_end, false)) client->on_iteration_end();
  for (auto& survey : surveys) survey->flush();
  for (auto& node : nodes) node->flush();
}

UvHost::UvHost(uv_loop_t* loop, HostConfig config) : impl_(std::make_unique<Impl>(loop, std::move(config))) {}

UvHost::~UvHost() {
  REDLOCK_ASSERT(impl_->over);  // otherwise libuv would use freed handles
}

void UvHost::attach(client::Client& client) {
  impl_->client = &client;
}

std::unique_ptr<client::Client> UvHost::make_client(client::ClientConfig config) {
  if (config.waiting_line) config.waiter = core::waiter_of(random().token.low);
  auto client = std::make_unique<client::Client>(*this, std::move(config));
  attach(*client);
  return client;
}

void UvHost::start() {
  REDLOCK_ASSERT(impl_->client != nullptr);
  for (auto& node : impl_->nodes) node->start();
}

void UvHost::close(std::function<void()> closed) {
  REDLOCK_ASSERT(!impl_->closing);
  impl_->closing = true;
  impl_->lifetime.when_over([this, closed = std::move(closed)] {
    impl_->over = true;
    if (closed) closed();  // may destroy this host
  });
  for (auto& node : impl_->nodes) node->close();
  for (auto& survey : impl_->surveys) survey->close();
  impl_->wake.close();
  impl_->iteration_end.close();
}

void UvHost::raw(core::Node node, const std::string& resp, int replies, core::Micros timeout,
                 std::function<void(RawAnswer)> done) {
  dynamic_cast<RedisNode&>(impl_->at(node)).raw(resp, replies, timeout, std::move(done));
}

NodeLink& UvHost::link(core::Node node) {
  return impl_->at(node);
}

void UvHost::verify(core::Node node) {
  impl_->at(node).verify();
}

void UvHost::read_clock(core::Node node) {
  impl_->at(node).read_clock();
}

void UvHost::repair(core::Node node, const core::GuardOrder& order) {
  impl_->at(node).repair(order);
}

void UvHost::write_voters(core::Node node, const core::Voters::Write& write) {
  impl_->at(node).write_voters(write);
}

void UvHost::trim(core::Node node, std::string_view key, const core::DeploymentSettings& ours) {
  impl_->at(node).trim(key, ours);
}

void UvHost::note_holder(core::Node node, const core::HolderNote& note) {
  impl_->at(node).note_holder(note);
}

bool UvHost::connected() const {
  return impl_->connected == impl_->nodes.size();
}

bool UvHost::idle() const {
  return std::all_of(impl_->nodes.begin(), impl_->nodes.end(), [](const auto& node) { return node->idle(); });
}

bool UvHost::is_cleaning() const {
  return std::any_of(impl_->nodes.begin(), impl_->nodes.end(),
                     [](const auto& node) { return node->is_cleaning(); });
}

void UvHost::drop_needless() {
  for (const auto& node : impl_->nodes) node->drop_needless();
}

core::Instant UvHost::now() {
  return read_clocks();
}

core::Micros UvHost::wall() {
  return wall_clock();
}

std::string UvHost::delay(core::Node node) {
  return impl_->at(node).delay();
}

void UvHost::send(core::Node node, client::RequestTag tag, const core::Request& request, std::string_view key,
                  core::Micros timeout_cap) {
  if (!impl_->withhold(node, tag, request)) impl_->at(node).send(tag, request, key, timeout_cap);
}

void UvHost::subscribe(core::Waiter waiter) {
  for (auto& node : impl_->nodes) node->subscribe(waiter);
}

void UvHost::wake_at(std::optional<core::Instant> at) {
  impl_->wake.set(at);
}

void UvHost::wake_at_iteration_end() {
  impl_->client_waits_for_end = true;
  impl_->iteration_end.request();
}

client::Random UvHost::random() {
  return impl_->shared.random.draw();
}

}  // namespace redlock::net
