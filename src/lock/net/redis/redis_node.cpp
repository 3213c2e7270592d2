#include "lock/net/redis/redis_node.h"

#include <utility>

#include "lock/core/guard/guard.h"
#include "lock/os/clocks.h"
#include "lock/redis/guard_wire.h"
#include "lock/redis/holder_note.h"
#include "lock/redis/other_databases.h"
#include "lock/redis/replication/prompt.h"

namespace redlock::net {
namespace {

// While a node settles, every extension verifies it.
constexpr core::Millis kBetweenFormerMasterQueries{250};

// Warns, once per client, if its deployment also exists under another database number. The check shares a
// write with the first requests of a connection, and no call waits for it.
void check_other_databases(HostContext& shared, Connection& connection, core::ServerId server) {
  if (!shared.log || shared.deployment.empty() || shared.warned_of_database) return;
  const NodeUrl& url = connection.url();
  std::string resp;
  redis::append_other_databases(resp, url.database);
  connection.raw(resp, 1, shared.connect_timeout, [&shared, &url, server](const RawAnswer& answer) {
    if (answer.cause != Cause::none) return;
    const auto other = redis::read_other_database(answer.values.front(), server, shared.deployment);
    if (!other || std::exchange(shared.warned_of_database, true)) return;
    // Not an error, which the CLI would print on every run: the separation may be intentional.
    shared.log(LogLevel::warning, "node " + url.label() + ": " +
                                      redis::other_database_problem(url.database, *other, shared.deployment) +
                                      "; " + std::string(redis::kOtherDatabaseRemedy));
  });
}

}  // namespace

RedisNode::RedisNode(HostContext& shared, const NodeUrl& url, core::Node node, ClusterSurvey* survey)
    : NodeLink(shared, node),
      slot_(survey != nullptr ? std::make_unique<Slot>(*survey, url.tag) : nullptr),
      subscription_(url.label(), redis::Tag(url.tag), subscription_events()),
      notices_(url.label(), redis::Tag(url.tag), subscription_events()),
      connection_(shared, url, connection_events(), slot_.get()) {}

Connection::Events RedisNode::connection_events() {
  Connection::Events events;
  events.reply = [this](const client::RequestTag& tag, const core::Reply& reply, std::string_view text) {
    // The result of a release has no room for the reason.
    const bool cannot_release = reply.kind == core::ReplyKind::failed && !reply.nothing_sent &&
                                tag.machine == client::Machine::release &&
                                redis::lacks_command(std::string(text));
    if (cannot_release && shared_.log && !std::exchange(shared_.warned_of_release, true))
      shared_.log(LogLevel::error,
                  "node " + connection_.url().label() + " cannot release locks: " + std::string(text));
    client().on_reply(node_, tag, reply, text);
  };
  if (shared_.guarded)
    events.check = [this](const core::Reading& checked) {
      if (!slot_) return client().on_check(node_, checked);
      core::Reading reading = checked;
      slot_->watch.complete(reading);
      doubt(reading);
      connection_.schedule().checked(reading);
      client().on_check(node_, reading);
    };
  events.verified = [this](const core::Verification& found) { on_verified(found); };
  events.heard = [this](const redis::Value& value) {
    return subscription_.on_push(value) || notices_.on_push(value);
  };
  events.up = [this](core::ServerId run_id, const core::Verification* found) {
    subscription_.on_up();
    notices_.on_up();
    if (publisher_) publisher_->follow_main();
    if (found != nullptr && found->reading.failed == Cause::none && !slot_)
      check_other_databases(shared_, connection_, run_id);
    const core::ServerId server = slot_ ? slot_->watch.node_id(run_id) : run_id;
    if (found == nullptr) return report_up(server, nullptr);
    const core::Verification whole = completed(*found);
    report_up(server, &whole);
  };
  events.down = [this] {
    subscription_.on_down();
    notices_.on_down();
    report_down();
  };
  return events;
}

// Adds to a verification what only the connection knows.
core::Verification RedisNode::completed(core::Verification found) {
  found.set_lock_space(connection_.url().database);
  found.naming = connection_.naming();
  connection_.on_verified(found);
  if (slot_) {
    slot_->watch.complete(found);
    doubt(found.reading);
  }
  const bool is_only_shard = found.reading.ownership && found.reading.ownership->is_alone;
  const bool knows_members = connection_.url().transport == NodeUrl::Transport::sentinel || is_only_shard;
  const NodeUrl& master = connection_.address();
  if (knows_members && former_master_.complete(found, {master.host, master.port})) ask_former_master();
  if (found.lacks_receipt()) connection_.verifier().expect_new_receipt();
  connection_.schedule().verified(found);
  // A short check may be permitted, so only another verification can tell the next votes why they fail.
  if (found.reading.failed == Cause::permission || found.reading.failed == Cause::other)
    connection_.schedule().unanswered();
  return found;
}

void RedisNode::on_verified(const core::Verification& found) {
  const core::Verification whole = completed(found);
  client().on_verified(node_, &whole);
}

// Asks the former master whom it follows. The answer serves later verifications, and no call waits for it.
// Without one, the grace applies.
void RedisNode::ask_former_master() {
  const core::Micros now = os::transport_clock();
  if (!connection_.is_up() || former_master_query_.is_asking() || now < ask_former_master_at_) return;
  ask_former_master_at_ = now + kBetweenFormerMasterQueries;
  NodeUrl server = connection_.address();
  server.host = former_master_.address().host;
  server.port = former_master_.address().port;
  const core::Micros timeout = shared_.connect_timeout;
  former_master_query_.ask(
      {std::move(server), ServerQuery::Topic::replication, now + timeout, timeout},
      [this](const Handshake* handshake) {
        if (handshake == nullptr) return;
        const core::ServerId run_id = redis::parse_server_id(handshake->identity().run_id);
        former_master_.on_answer(slot_ ? slot_->watch.node_id(run_id) : run_id, handshake->replication());
      });
}

void RedisNode::doubt(const core::Reading& reading) {
  if (slot_->survey.trusts_any_member()) return;
  if (reading.failed == Cause::no_owner || reading.lost != reading.mark.lost) connection_.doubt_owner();
}

Subscription::Events RedisNode::subscription_events() {
  Subscription::Events events;
  events.ask = [this](const std::string& resp, core::Micros timeout, std::function<void(RawAnswer)> done) {
    connection_.raw(resp, 1, timeout, std::move(done));
  };
  events.subscriber = [this](core::Waiter waiter) {
    connection_.set_subscriber(waiter, [this](std::string_view text) { subscription_.on_hand_over(text); });
  };
  events.hand_over = [this](redis::HeardHandOver heard) {
    if (heard.reading) heard.reading->received = os::read_clocks();
    if (heard.reading && slot_) slot_->watch.complete(*heard.reading);
    if (heard.reading) connection_.schedule().require_receipt(*heard.reading, heard.receipted_spaces);
    client().on_hand_over(node_, heard.key, heard.hand_over, heard.reading ? &*heard.reading : nullptr);
  };
  events.changed = [this](bool subscribed) { client().on_subscribed(node_, subscribed); };
  events.log = shared_.log;
  return events;
}

void RedisNode::send(const client::RequestTag& tag, const core::Request& request, std::string_view key,
                     core::Micros timeout_cap) {
  if (withholds(tag, request)) return;
  if (std::holds_alternative<core::EnterRequest>(request)) subscription_.on_enter();
  if (!has_unsent_votes_ && core::is_vote(request)) {
    has_unsent_votes_ = true;
    client().before_votes(node_);
  }
  if (wait_ == Wait::sent && core::is_cleanup(request)) wait_ = Wait::blocks_removal;
  connection_.send(tag, request, key, timeout_cap);
}

void RedisNode::prompt_replicas(const core::Prompt& prompt) {
  std::string resp;
  const int replies = redis::append_prompt(resp, tag(), prompt);
  connection_.end_votes();
  if (prompt.kind != core::Prompt::Kind::sample) wait_ = Wait::sent;
  const auto done = [this, prompt, sent = os::read_clocks()](const RawAnswer& raw) {
    if (prompt.kind != core::Prompt::Kind::sample) wait_ = Wait::none;
    if (raw.cause == Cause::timed_out) return;  // the final answer follows
    core::PromptAnswer answer;
    answer.reading.failed = raw.cause;
    if (raw.cause == Cause::none) answer = redis::read_prompt_answer(prompt, raw.values);
    answer.reading.sent = sent;
    answer.reading.received = os::read_clocks();
    if (slot_) slot_->watch.complete(answer.reading);
    client().on_prompt_answer(node_, answer);
  };
  connection_.raw(resp, replies, core::Guard::kVerifyEvery, done, LateAnswer::delivered);
}

std::string RedisNode::delay() const {
  return client().awaited_replicas(node_).value_or(connection_.delay());
}

// Asks the node for everything that the guard needs to know about it. If this fails, the guard tries again
// after a second, or with the next votes.
void RedisNode::verify() {
  const core::Instant sent = os::read_clocks();
  connection_.schedule().sent(sent);
  const auto done = [this, sent](const RawAnswer& answer) {
    auto found =
        answer.cause == Cause::none ? connection_.verifier().read(answer.values.data()) : std::nullopt;
    if (!found) {
      connection_.schedule().unanswered();
      return client().on_verified(node_, nullptr);
    }
    found->reading.sent = sent;
    found->reading.received = os::read_clocks();
    on_verified(*found);
    if (connection_.verifier().must_repeat()) verify();
  };
  // The checks that are sent meanwhile rely on this answer, so it is needed even if it is late.
  connection_.raw(connection_.verifier().commands(), redis::kVerificationReplies, core::Guard::kVerifyEvery,
                  done, LateAnswer::delivered);
}

void RedisNode::read_clock() {
  std::string resp;
  redis::append_command(resp, {"TIME"});
  core::Reading reading;
  reading.sent = os::read_clocks();
  raw(resp, 1, core::Guard::kVerifyEvery, [this, reading](const RawAnswer& answer) mutable {
    const auto time = answer.cause == Cause::none ? redis::read_time(answer.values.front()) : std::nullopt;
    reading.received = os::read_clocks();
    reading.node_time = time.value_or(core::Micros{0});
    client().on_clock_read(node_, time ? &reading : nullptr);
  });
}

void RedisNode::carry_out(const core::GuardOrder& order) {
  std::string resp;
  redis::append_order(resp, tag(), order);
  raw(resp, 1, core::Guard::kVerifyEvery, [this](const RawAnswer& answer) {
    const auto result =
        answer.cause == Cause::none ? redis::read_order_result(answer.values.front()) : std::nullopt;
    if (result == core::OrderResult::failed && redis::lacks_command(answer.values.front().text))
      client().on_order_refused(node_, text_without(answer.values.front().text, {}));
    client().on_order_result(node_, result.value_or(core::OrderResult::failed));
  });
}

void RedisNode::write_voters(const core::Voters::Write& write) {
  std::string resp;
  redis::append_voters(resp, tag(), write);
  raw(resp, 1, core::Guard::kVerifyEvery, [this](const RawAnswer& answer) {
    const auto stored =
        answer.cause == Cause::none ? redis::read_voters(answer.values.front()) : std::nullopt;
    client().on_voters(node_, stored ? &*stored : nullptr);
  });
}

void RedisNode::trim(std::string_view key, const core::DeploymentSettings& ours) {
  std::string resp;
  redis::append_trim(resp, tag(), key, ours);
  run_script(redis::kTrimScript, resp, core::Guard::kVerifyEvery, [](const RawAnswer&) {});
}

void RedisNode::note_holder(const core::HolderNote& note) {
  std::string resp;
  redis::append_holder_note(resp, note, tag());
  raw(resp, 1, core::Guard::kVerifyEvery, [](const RawAnswer&) {});
}

void RedisNode::listen(const std::string& channel, const std::function<void(std::string_view)>& heard) {
  notice_channel_ = channel;
  notices_.want_notices(channel, heard);
}

void RedisNode::announce(std::string_view notice) {
  if (closed_) return;
  if (!publisher_)
    publisher_ = std::make_unique<Publisher>(shared_, connection_, slot_ ? &slot_->survey : nullptr);
  publisher_->publish(notice_channel_, notice);
}

bool RedisNode::idle() const {
  return connection_.unanswered() == 0 && (!publisher_ || publisher_->connection().unanswered() == 0);
}

void RedisNode::check_timers() {
  connection_.check_timers();
  if (former_master_query_.is_asking()) former_master_query_.expire(os::transport_clock());
  if (publisher_) publisher_->connection().check_timers();
}

void RedisNode::deliver() {
  connection_.deliver();
  if (closed_) return;
  if (publisher_) publisher_->connection().deliver();
  subscription_.end_iteration();
  notices_.end_iteration();
}

// The question follows other requests, so an idle client stays silent.
void RedisNode::look_for_mark() {
  const core::Micros now = os::transport_clock();
  if (now < look_for_mark_at_ || !connection_.is_up() || connection_.unanswered() == 0) return;
  look_for_mark_at_ = now + std::chrono::seconds(10);
  std::string resp;
  redis::append_command(resp, {"GET", tag().key(redis::kGuardKey)});
  raw(resp, 1, shared_.connect_timeout, [this](const RawAnswer& answer) {
    if (answer.cause == Cause::none && answer.values.front().type == redis::Value::Type::bulk) report_mark();
  });
}

void RedisNode::flush() {
  if (shared_.looks_for_marks) look_for_mark();
  if (has_unsent_votes_ && connection_.is_up()) {
    has_unsent_votes_ = false;
    client().after_votes(node_);
  }
  connection_.flush();
  if (publisher_) publisher_->connection().flush();
}

void RedisNode::close() {
  closed_ = true;
  connection_.close();
  former_master_query_.cancel();
  if (publisher_) publisher_->connection().close();
}

}  // namespace redlock::net
