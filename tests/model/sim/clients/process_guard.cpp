// What a simulated process does for its client's guard. After each group of requests for votes, the process
// sends a check. The check reads whether the node may have forgotten votes. The client gets the result of the
// check before the votes.
//
// Every second, the guard asks for a verification: a check that also reads the server's run id, and whether
// the server may evict keys. The guard may then ask for a script that makes the node settle or replaces the
// guard's mark. lock/client/interface/host.h describes these functions.
#include <algorithm>
#include <utility>

#include "lock/core/guard/voter_list.h"
#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

using core::Micros;
using core::ReplyKind;

void Process::verify(core::Node node) {
  links_[static_cast<std::size_t>(core::index(node))].schedule.sent(ask_for_facts(node, Ask::verify));
}

void Process::read_clock(core::Node node) {
  ask_for_facts(node, Ask::clock);
}

core::Instant Process::ask_for_facts(core::Node node, Ask what) {
  preempt();
  Outstanding o;
  o.ask = what;
  o.cap = core::Guard::kVerifyEvery;
  const auto asked = o.asked = read_clocks();
  ask(node, std::move(o));
  return asked;
}

// The prompt follows the check of the earlier votes.
void Process::prompt_replicas(core::Node node, const core::Prompt& prompt) {
  append_check(links_[core::position(node)]);
  Outstanding o;
  o.ask = Ask::prompt;
  o.cap = core::Guard::kVerifyEvery;
  o.prompt = prompt;
  o.asked = read_clocks();
  ask(node, std::move(o));
}

void Process::on_prompt_answer(int node, const Outstanding& o, const Answer& found) {
  core::PromptAnswer answer{found.wait, found.found.reading};
  answer.reading.sent = o.asked;
  answer.reading.received = read_clocks();
  complete(node, answer.reading, false);
  client_->on_prompt_answer(core::node_at(node), answer);
}

void Process::carry_out(core::Node node, const core::GuardOrder& order) {
  preempt();
  Outstanding o;
  o.ask = Ask::order;
  o.cap = core::Guard::kVerifyEvery;
  o.guard_order = order;
  ask(node, std::move(o));
}

void Process::write_voters(core::Node node, const core::Voters::Write& write) {
  preempt();
  Outstanding o;
  o.ask = Ask::voters;
  o.cap = core::Guard::kVerifyEvery;
  o.voters = write;
  ask(node, std::move(o));
}

void Process::trim(core::Node node, std::string_view key, const core::DeploymentSettings& /*ours*/) {
  preempt();
  Outstanding o;
  o.ask = Ask::trim;
  o.cap = core::Guard::kVerifyEvery;
  o.key = std::string(key);
  ask(node, std::move(o));
}

// Adds a check after the requests that are sent now, if any of them asks for a vote. Does so even if too many
// requests already wait for answers: without the check, the votes would not count.
void Process::append_check(Link& link) {
  Outstanding check;
  check.ask = Ask::check;
  check.cap = Micros::max();
  for (auto i = link.outstanding.size() - link.unsent; i < link.outstanding.size(); ++i) {
    const auto& o = link.outstanding[i];
    if (o.ask == Ask::check) check.cap = Micros::max();  // it covers the votes before it
    if (o.ask == Ask::request && core::is_vote(o.request)) check.cap = std::min(check.cap, o.cap);
    if (link.schedule.needs_verification(o.request)) check.verifies = true;
  }
  if (check.cap == Micros::max()) return;
  check.asked = read_clocks();
  check.verifies = check.verifies || link.schedule.is_due(check.asked);
  if (check.verifies) link.schedule.sent(check.asked);
  enqueue(link, std::move(check));
}

void Process::unanswered(int node, Ask ask, const client::RequestTag& tag, const core::Reply& why) {
  const auto who = core::node_at(node);
  switch (ask) {
    case Ask::request:
      return answer(node, tag, why);
    case Ask::check: {
      if (why.cause != Cause::timed_out) return;
      std::vector<client::RequestTag> waiting;
      for (auto& vote : links_[static_cast<std::size_t>(node)].votes)
        if (!std::exchange(vote.timed_out, true)) waiting.push_back(vote.tag);
      for (const auto& vote : waiting) answer(node, vote, why);
      return;
    }
    case Ask::verify:
      links_[static_cast<std::size_t>(node)].schedule.unanswered();
      return client_->on_verified(who, nullptr);
    case Ask::clock:
      return client_->on_clock_read(who, nullptr);
    case Ask::order:
      return client_->on_order_result(who, core::OrderResult::failed);
    case Ask::trim:
      return;
    case Ask::prompt: {
      core::PromptAnswer failure;
      failure.reading.failed = why.cause;
      return why.final() ? client_->on_prompt_answer(who, failure) : void();
    }
    case Ask::voters:
      return client_->on_voters(who, nullptr);
  }
}

void Process::on_vote(int node, const Outstanding& o, const Answer& found) {
  const bool vote = core::is_vote(o.request);
  const Token token = observer_.alias(*this, core::token_of(o.request));
  const auto* keep = std::get_if<core::KeepRequest>(&o.request);
  // A server that is not on the list of nodes keeps nobody out. Nor does a slot's new owner, while the old
  // one may vote.
  if (keep != nullptr && found.reply.kind == ReplyKind::granted && server(node).is_listed() &&
      (cluster_ == nullptr || server(node).may_vote()))
    observer_.kept(*this, links_[static_cast<std::size_t>(node)].voter, {token, found.share}, o.sent,
                   keep->ttl);
  const bool may_count = found.reply.kind != ReplyKind::failed || found.reply.cause == Cause::no_owner;
  if (vote && world_.swarm.guard && may_count) {
    links_[static_cast<std::size_t>(node)].votes.push_back(
        {o.tag, token, found.reply, found.kept, o.timed_out, found.text});
    return;
  }
  if (vote && !is_agent_ && found.reply.kind == ReplyKind::granted)
    observer_.voted(node, token, o.tag, found.reply.share, found.kept, true);
  answer(node, o.tag, found.reply, found.text);
}

void Process::on_check(int node, const Outstanding& o, const Answer& found) {
  auto& link = links_[static_cast<std::size_t>(node)];
  const auto votes = std::exchange(link.votes, {});
  core::Reading reading = found.found.reading;
  reading.sent = o.asked;
  reading.received = read_clocks();
  if (reading.failed == Cause::none) link.clock_read_at = world_.queue.now();
  if (o.verifies) on_verification(node, found.found, o.asked);
  complete(node, reading, o.verifies);
  link.schedule.checked(reading);
  link.search.on_check(reading);
  client_->on_check(core::node_at(node), reading);
  if (reading.mark.server.known()) link.server = reading.mark.server;
  // S12 identifies a node by its address. A server that the client knows under no other address is its
  // successor.
  const bool is_successor = links_[static_cast<std::size_t>(link.voter)].server != link.server;
  // A renewal needs the node list as it is after the vote, unless the process has never met a list.
  const bool knows_list = link.list_read_at == o.asked || !has_met_list_;
  for (const auto& vote : votes) {
    const auto renews = [&](int voter) {
      return reading.master && knows_list &&
             observer_.may_renew(voter, vote.token, vote.tag, vote.reply.share, reading.received);
    };
    if (!is_agent_ && vote.reply.kind == ReplyKind::granted) {
      const int voter = !found.may_vote && is_successor && renews(node) ? node : link.voter;
      observer_.voted(voter, vote.token, vote.tag, vote.reply.share, vote.kept,
                      reading.failed == Cause::none && (found.may_vote || renews(voter)));
    }
    // The only slot may renew a vote without a key, but not beyond the settling that lost keys cause (C8).
    const bool is_redirected = vote.reply.cause == Cause::no_owner || reading.failed == Cause::no_owner;
    const bool must_settle =
        world_.dropped_keys_at &&
        world_.queue.now() < *world_.dropped_keys_at + world_.swarm.max_ttl + world_.swarm.grace;
    if (!is_agent_ && is_redirected && must_settle && links_.size() == 1 &&
        vote.reply.kind != ReplyKind::held)
      observer_.renewed_without_key(vote.token, vote.tag, reading.received);
    answer(node, vote.tag, vote.reply, vote.text);
  }
}

// A client ignores what it reads through an alias, and the simulator does not know which address it takes for
// one.
bool Process::shows_our_list(const core::Verification& found) const {
  if (world_.swarm.trouble == Swarm::Trouble::alias || found.reading.failed != Cause::none) return false;
  const auto stored = core::parse_voters(found.voters.value_or(""));
  return stored && found.reading.mark.settings == settings && stored->deployment == settings.deployment &&
         stored->list.nodes.size() == links_.size();
}

void Process::on_verification(int node, core::Verification found, core::Instant asked) {
  found.reading.sent = asked;
  found.reading.received = read_clocks();
  links_[static_cast<std::size_t>(node)].list_read_at = asked;
  has_met_list_ = has_met_list_ || shows_our_list(found);
  hear_only_shard(node, found.reading);
  if (auto& slot = links_[static_cast<std::size_t>(node)].slot) slot->complete(found);
  if (cluster_ != nullptr) find_demoted(node, found);
  found.naming = links_[static_cast<std::size_t>(node)].search.naming();
  links_[static_cast<std::size_t>(node)].search.on_verified(found);
  links_[static_cast<std::size_t>(node)].schedule.verified(found);
  if (found.reading.failed == Cause::none)
    links_[static_cast<std::size_t>(node)].clock_read_at = world_.queue.now();
  client_->on_verified(core::node_at(node), &found);
}

void Process::on_clock(int node, const core::Reading& found, core::Instant asked) {
  if (found.failed != Cause::none) return client_->on_clock_read(core::node_at(node), nullptr);
  core::Reading times;
  times.sent = asked;
  times.received = read_clocks();
  times.node_time = found.node_time;
  links_[static_cast<std::size_t>(node)].clock_read_at = world_.queue.now();
  client_->on_clock_read(core::node_at(node), &times);
}

}  // namespace redlock::sim
