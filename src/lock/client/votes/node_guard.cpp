#include "lock/client/votes/node_guard.h"

#include <string_view>
#include <utility>

#include "lock/core/guard/eviction_advice.h"
#include "lock/core/vote/quorum.h"

namespace redlock::client {

using core::GuardCommand;
using core::ReplyKind;
using Decision = core::Marks::Decision;
using Listing = core::Guarded::Listing;

// ---- events from the host --------------------------------------------------------------------------------

void NodeGuard::on_identified(core::Node node, core::ServerId server) {
  guard_.connected(node, server, scheduler_.now());
  if (development_) development_->connected(node, server);
}

void NodeGuard::on_node_down(core::Node node) {
  drop_order(node);
  marks_.forget(node);
  guard_.disconnected(node, scheduler_.now());
  set_timer();
}

void NodeGuard::on_verified(core::Node node, const core::Verification* found,
                            const core::GroupReport& group) {
  const core::Instant now = scheduler_.now();
  rereads_.remove(node);
  if (found == nullptr) return guard_.not_verified(node, now);
  if (development_) {
    check_for_mark(node, found->reading);
    if (hooks_.on_verdict) hooks_.on_verdict(node, *found, verdict(node, found->reading));
    return;
  }
  answered_at_[node] = now;
  unconfirmed_.set(node, found->may_be_stranger());
  const core::Reading& reading = found->reading;
  const bool readable = config_.guard.on && reading.failed == Cause::none;
  if (readable) {
    const bool marked = reading.mark_state == core::MarkState::present;
    strangers_.set(node, marked && reading.mark.settings != config_.guard.settings);
    if (guard_.aliases().has(node)) {
      voters_.forget(node);
    } else if (strangers_.has(node)) {
      voters_.expire(node);
    } else {
      voters_.read(node, found->server, found->voters, reading.master && marked);
    }
    read_at_[node] = reading.sent;
    found->voters == "" && reading.settling ? emptied_.add(node) : emptied_.remove(node);
    evicted_.set(node, core::has_evicted(*found));
    at_error_limit_.set(node, found->at_error_limit);
  }
  age_lists(now);
  const bool listed = voters_.list() != nullptr && !voters_.undecided() && !voters_.unlisted().has(node);
  drop_order(node);
  guard_.verified(node, *found, now, commands_, listed, group);
  unfollowed_.set(node, group.is_refused);
  if (config_.guard.on && !guard_.aliases().has(node)) {
    marks_.verified(node, *found, guard_.judge(node, reading, now).cause == Cause::none);
    act_on_marks(now);
  }
  log_.unusable(guard_.aliases(), marks_.corrupt());
  if (readable) write_lists();
  if (hooks_.on_verdict) hooks_.on_verdict(node, *found, verdict(node, reading));
}

void NodeGuard::check_for_mark(core::Node node, const core::Reading& reading) {
  development_->checked(node, reading, scheduler_.now());
  if (!development_->marked().empty()) set_timer();
}

void NodeGuard::act_on_marks(core::Instant now) {
  marks_.to_reclaim(voters_, now).each([&](core::Node node) {
    guard_.replace_mark(node, marks_.found(node), commands_);
  });
  // send_order() defers these again if it is still too early.
  for (const GuardCommand& command : std::exchange(deferred_, {})) commands_.push_back(command);
}

// Gives up the node's deferred order, if it has one. To the guard it looks like an order that got no answer.
void NodeGuard::drop_order(core::Node node) {
  if (std::erase_if(deferred_, [node](const GuardCommand& command) { return command.node == node; }) > 0)
    on_order_result(node, core::OrderResult::failed);
}

void NodeGuard::on_voters(core::Node node, const std::string* stored) {
  const auto wanted = std::exchange(writing_[node], std::nullopt);
  if (stored == nullptr) return;
  voters_.written(node, *stored);
  // If the node has another list than we sent, another client wrote first. Then write again only after the
  // next verification, so that two clients cannot overwrite each other in a tight loop.
  if (wanted == *stored) write_lists();
}

bool NodeGuard::undecided() const {
  return marks_.decide(voters_, false) == Decision::await_reclaim || lacks_lists();
}

bool NodeGuard::lacks_lists() const {
  if (emptied_.empty()) return voters_.undecided();
  return (voters_.fresh() - emptied_).count() < core::quorum_of(static_cast<int>(config_.node_labels.size()));
}

void NodeGuard::write_lists() {
  if (voters_.undecided()) return;
  log_unlisted();
  if (closed_ || !marks_.conflicts().empty()) return;
  // A server with two addresses might be told that it is the wrong node.
  const core::NodeSet skipped = strangers_ | guard_.duplicates();
  (all_nodes() - skipped).each([&](core::Node node) {
    auto& writing = writing_[node];
    const auto write = writing ? std::nullopt : voters_.write(node);
    if (!write || !may_write(node, voters_.server(node))) return;
    writing = write->text;
    host_.link(node).write_voters(*write);
  });
}

void NodeGuard::on_order_result(core::Node node, core::OrderResult result) {
  if (result == core::OrderResult::failed) marks_.reclaim_failed(node);
  guard_.order_ended(node, result, scheduler_.now(), commands_);
}

void NodeGuard::on_check(core::Node node, const core::Reading& reading, const core::GroupReport& group) {
  if (development_) return check_for_mark(node, reading);
  const core::Instant now = scheduler_.now();
  answered_at_[node] = now;
  age_lists(reading.sent);
  checks_[node] = guard_.checked(node, reading, now, commands_, group);
  // A renewed vote outlasts the settling, so it needs a list of nodes that was read behind it.
  const bool has_read_list = read_at_[node] == reading.sent;
  list_follows_vote_.set(node, has_read_list || voters_.list() == nullptr);
  if (!guard_.aliases().has(node) && marks_.checked(node, reading, latest_verdict(node).cause == Cause::none))
    guard_.verify(node, commands_);
  if (emptied_.has(node) && !reading.settling && !rereads_.has(node)) {
    rereads_.add(node);
    commands_.push_back({.kind = GuardCommand::Kind::verify, .node = node});
  }
}

void NodeGuard::on_sample(core::Node node, const core::Reading& reading, const core::GroupReport& group) {
  guard_.checked(node, reading, scheduler_.now(), commands_, group);
}

void NodeGuard::on_clock_read(core::Node node, const core::Reading* reading) {
  if (reading != nullptr) guard_.clock_read(node, *reading, scheduler_.now(), commands_);
}

// An observer gets the state of each node every second, from its verification. So with an observer, the
// client always counts as in use. So does a client that knows of a conflict: it sends no lock requests to
// that node, so only a verification can show that the node was healed.
void NodeGuard::on_timer(core::Instant now, bool in_use) {
  if (development_) {
    reread_marks_at_ = now + core::Guard::kVerifyEvery / 4;
    return development_->marked().each(
        [this](core::Node node) { commands_.push_back({.kind = GuardCommand::Kind::verify, .node = node}); });
  }
  guard_.on_wake(now, in_use || config_.observer != nullptr || !marks_.conflicts().empty(), commands_);
}

// A vote is valid from before it was requested, so what matters is how old the lists were at that time. A
// late reply only shortens the lease. After the client was idle or paused, the verification that is sent with
// the next requests for votes reads the lists again.
void NodeGuard::age_lists(core::Instant as_of) {
  lists_as_of_ = as_of;
  voters_.set_outdated(all_nodes().where([&](core::Node node) {
    const core::Instant read_at = read_at_[node];
    return core::elapsed(read_at, as_of) > core::Guard::kVerifiedFor;
  }));
}

// ---- evidence ---------------------------------------------------------------------------------------------

core::NodeVerdict NodeGuard::verdict(core::Node node, const core::Reading& reading) const {
  if (development_ && development_->marked().has(node)) return {Cause::mismatch};
  if (voters_.unlisted().has(node)) return {Cause::not_listed};
  const auto verdict =
      core::verdict_on_node(evidence(node, {guard_.judge(node, reading, scheduler_.now())}, false));
  return verdict.cause == Cause::none && unfollowed_.has(node) ? core::NodeVerdict{Cause::misconfigured}
                                                               : verdict;
}

core::Guarded NodeGuard::evidence(core::Node node, const core::CheckResult& check, bool is_extension) const {
  const Listing listing = voters_.unlisted().has(node) ? Listing::unlisted : Listing::listed;
  return {.proof = core::Proof::missing(),
          .check = check,
          .settings = settings(node, is_extension),
          .reclaim_time = core::max_key_lifetime(config_.max_ttl),
          .listing = undecided() ? Listing::undecided : listing};
}

core::Guarded::Settings NodeGuard::settings(core::Node node, bool is_extension) const {
  using Settings = core::Guarded::Settings;
  if (marks_.decide(voters_, is_extension) != Decision::refuse)
    return marks_.conflicts().has(node) ? Settings::awaits_reclaim : Settings::accepted;
  const core::NodeSet answering = (marks_.conflicts() | marks_.corrupt()).where([&](core::Node other) {
    const core::Instant answered_at = answered_at_[other];
    return core::elapsed(answered_at, scheduler_.now()) <= core::Guard::kVerifiedFor;
  });
  return answering.empty() ? Settings::refused_by_silent : Settings::refused;
}

std::optional<core::Reply> NodeGuard::withheld(core::Node node) const {
  std::optional<core::NodeVerdict> verdict;
  if (development_) {
    const Cause objection = development_->objection(scheduler_.now());
    if (objection != Cause::none) verdict = {objection};
  } else if (config_.guard.on && guard_.aliases().has(node)) {
    verdict = reject_duplicate_vote(node);
  } else if (marks_.conflicts().has(node)) {
    verdict = core::verdict_on_node(evidence(node, {}, false));
  } else if (guard_.ever_doubted_own_clock()) {
    verdict = guard_.own_clock(scheduler_.now());
  }
  if (!verdict) return std::nullopt;
  return core::Reply{.cause = verdict->cause,
                     .time_left = verdict->time_left,
                     .nothing_sent = true,
                     .standing = core::Standing::rejected()};
}

core::Reply NodeGuard::check_vote(core::Node node, const core::Reply& reply, core::Proof proof,
                                  Asker asker) const {
  if (!reply.is_vote()) return reply;
  if (!config_.guard.on) return check_unguarded_vote(node, reply);
  const auto duplicate = reject_duplicate_vote(node);
  if (duplicate) return core::judge_vote(reply, core::Guarded{.proof = proof, .duplicate = duplicate});
  core::Guarded known = evidence(node, checks_[node], asker == Asker::holder);
  known.proof = proof;
  known.is_for_agent = asker == Asker::agent;
  if (known.check.only_settles)
    known.may_renew = list_follows_vote_.has(node) && voters_.allows_renewal(node) &&
                      marks_.decide(voters_, true) == Decision::serve;
  core::Reply vote = core::judge_vote(reply, known);
  if (closed_ && must_wait(vote)) vote.reject(Cause::unverified);  // no verification will follow
  return vote;
}

core::Reply NodeGuard::check_unguarded_vote(core::Node node, core::Reply vote) const {
  const Cause objection = development_ ? development_->verdict(node, scheduler_.now()) : Cause::none;
  if (objection != Cause::none) vote.reject(objection);
  vote.restored = false;  // without the guard, a restart would look like a deletion (S17)
  return core::judge_vote(vote, core::Unguarded{reject_duplicate_vote(node)});
}

core::Reply NodeGuard::check_redirected(core::Node node, const core::Reply& reply, core::Instant end) const {
  const bool is_closed = guard_.renews_without_key(node, end, scheduler_.now());
  return is_closed ? core::judge_vote(reply, core::ClosedSlot{}) : reply;
}

// The guard needs to know when a check was sent. But the check in a hand-over message answers no request. Use
// `t0` instead: when the call sent the heartbeat that the message names. The node had that heartbeat before
// it made the check, so the verdict is safe. Only the estimate of the node's clock is less exact.
core::Reply NodeGuard::check_hand_over(core::Node node, const core::HandOverMessage& message,
                                       const core::Reading* reading, std::optional<core::Instant> t0,
                                       core::Proof proof) {
  core::Reply vote{ReplyKind::granted};
  vote.fencing = message.fencing;
  vote.skipped = message.skipped;
  vote.share = message.share;
  if (!config_.guard.on) return check_unguarded_vote(node, vote);
  const core::Instant now = scheduler_.now();
  age_lists(now);
  core::Guarded known{.proof = proof};  // without a check, the node is unverified
  if (reading != nullptr && t0 && !undecided()) {
    core::Reading checked = *reading;
    checked.sent = *t0;
    known = evidence(node, guard_.checked(node, checked, now, commands_, {proof.is_given()}), false);
    known.proof = proof;
  }
  if (voters_.unlisted().has(node))
    known.listing = voters_.fresh().has(node) ? Listing::unlisted : Listing::outdated;
  known.is_hand_over = true;
  return core::judge_vote(vote, known);
}

std::optional<core::NodeVerdict> NodeGuard::reject_duplicate_vote(core::Node node) const {
  return guard_.may_have_duplicate_votes() ? guard_.reject_duplicate_vote(node, scheduler_.now())
                                           : std::nullopt;
}

std::string NodeGuard::why_uncounted(core::Node node, Cause cause) const {
  if (development_ && cause == Cause::mismatch) return config_.conversion_advice;
  if (cause == Cause::permission)
    return "the guard requires GET, MGET, TIME and INFO, and the keys redlock:guard, redlock:voters, "
           "redlock:settling and redlock:replicas; add them to the user's permissions";
  if (cause == Cause::settling && evicted_.has(node)) return core::kEvicted.text();
  if (cause == Cause::evicting && at_error_limit_.has(node)) return core::kErrorLimit.text();
  if (cause == Cause::evicting) return "if you cannot change that, " + std::string(core::kGuardOffAdvice);
  if (cause == Cause::no_owner) return "too few cluster masters confirm the owner";
  if (cause == Cause::other)
    return "the guard requires GET, MGET, TIME and INFO to detect data loss, but this server lacks at least "
           "one "
           "of these commands; " +
           std::string(core::kMissingRemedy);
  if (cause == Cause::unverified && !guard_.missing(node).empty())
    return core::describe_missing(guard_.missing(node)) + "; " + std::string(core::kMissingRemedy);
  if (cause == Cause::not_listed) {
    const std::string& label = config_.node_labels[core::position(node)];
    for (const core::VoterNode& listed : voters_.list()->nodes)
      if (core::without_host(listed.successor, config_.machine) == label)
        return "it will vote once 'redlock replace' has finished";
    std::string ours;
    for (const std::string& each : config_.node_labels) (ours += ours.empty() ? "" : ", ") += each;
    return "the voting nodes are " + core::without_host(core::names_of(*voters_.list()), config_.machine) +
           ", but this client is configured with " + ours + "; update the client's node list";
  }
  if (marks_.corrupt().has(node))
    return "the node's stored state is corrupt: the key redlock:guard has an invalid value";
  return cause == Cause::mismatch ? explain_mismatch(config_, marks_, node) : std::string();
}

// If a node's clock was set back, a key may live longer than max_ttl allows. Calls would wait too long for
// this lock, so shorten the TTL of its key.
void NodeGuard::trim(core::Node node, const std::string& key, const core::Reply& reply) {
  if (!config_.guard.on || reply.kind != ReplyKind::held || !reply.counted()) return;
  if (reply.time_left > core::max_key_lifetime(config_.max_ttl))
    host_.link(node).trim(key, config_.guard.settings);
}

// ---- the guard's commands --------------------------------------------------------------------------------

void NodeGuard::run(const GuardCommand& command) {
  switch (command.kind) {
    case GuardCommand::Kind::verify:
      return host_.link(command.node).verify();
    case GuardCommand::Kind::read_clock:
      return host_.link(command.node).read_clock();
    case GuardCommand::Kind::order:
      return send_order(command);
    case GuardCommand::Kind::clock_stopped:
    case GuardCommand::Kind::clock_fast:
      if (!guard_.own_clock(scheduler_.now())) return;
      return log_.own_clock(command.kind == GuardCommand::Kind::clock_fast, scheduler_.now());
  }
}

void NodeGuard::send_order(const GuardCommand& command) {
  // A failed order adds no command, so the caller may go on iterating over them.
  if (unconfirmed_.has(command.node) || !may_write(command.node, command.order.mark.server))
    return guard_.order_ended(command.node, core::OrderResult::failed, scheduler_.now(), commands_);
  // An owner that filters the writes has asked the other nodes itself.
  const bool is_first_mark = command.order.expected == core::Mark{} && !hooks_.may_write;
  const core::Instant now = scheduler_.now();
  if (is_first_mark && !marks_.may_mark_empty_nodes(now)) return deferred_.push_back(command);
  log_.order(command.node, command.order, now);
  host_.link(command.node).carry_out(command.order);
}

void NodeGuard::log_unlisted() {
  const core::NodeSet fresh = voters_.unlisted() - reported_;
  reported_ = voters_.unlisted();
  if (!config_.log) return;
  fresh.each([&](core::Node node) {
    config_.log(LogLevel::warning, "node " + config_.node_labels[core::position(node)] +
                                       " does not vote: " + why_uncounted(node, Cause::not_listed));
  });
}

void NodeGuard::set_timer() {
  const bool awaits_conversion = development_ && !development_->marked().empty();
  const auto deadline = awaits_conversion ? reread_marks_at_ : guard_.deadline(scheduler_.now());
  scheduler_.set_timer({Machine::guard, 0}, closed_ ? std::nullopt : deadline);
}

}  // namespace redlock::client
