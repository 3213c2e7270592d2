#include "lock/client/votes/vote_gate.h"

#include <tuple>

#include "lock/client/interface/guest.h"
#include "lock/client/interface/trial_vote.h"

namespace redlock::client {
namespace {

// The guard does not check the replies to removals, nor to some of the guest's requests.
bool is_for_vote(RequestTag tag) {
  return tag.machine != Machine::release && (tag.machine != Machine::guest || tag.round != Guest::kNoVote);
}

// A trial concerns one node, which must be able to pass while the others are down. Its vote stays unjudged.
bool awaits_lists(RequestTag tag, const core::Reply& reply) {
  return is_for_vote(tag) && NodeGuard::must_wait(reply) && !is_trial(tag);
}

}  // namespace

// ---- votes -----------------------------------------------------------------------------------------------

void VoteGate::on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text) {
  judge(node, tag, reply, text, std::nullopt);
}

void VoteGate::judge(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text,
                     std::optional<core::Proof> earlier) {
  using enum NodeGuard::Asker;
  if (!is_for_vote(tag)) return deliver(node, tag, reply, text, core::Proof::missing());
  const bool is_guests = tag.machine == Machine::guest;
  const bool is_extension = listener_.is_extension(tag);
  const bool starts_lease = tag.machine == Machine::session && !is_extension;
  const core::Proof proof = earlier ? *earlier : unproven_.proof(node, starts_lease);
  core::Reply checked = guard_.check_vote(node, reply, proof,
                                          is_guests      ? agent
                                          : is_extension ? holder
                                                         : contender);
  if (is_extension && checked.cause == Cause::no_owner)
    if (const auto end = listener_.end_of_extension(tag))
      checked = guard_.check_redirected(node, checked, *end);
  const bool peeks = is_guests && tag.round == Guest::kPeek;
  if (peeks) checked.time_left = reply.time_left;
  const bool keeps_text = is_guests ? peeks && checked.cause == Cause::settling : !text.empty();
  std::string why;
  if (checked.rejected() && !keeps_text) text = why = guard_.why_uncounted(node, checked.cause);
  // Otherwise the error would suggest that the end of the quarantine helps.
  if (checked.cause == Cause::settling && !keeps_text && text.empty()) text = why = unproven_.refusal(node);
  if (checked.cause == Cause::settling && checked.rejected() && !keeps_text &&
      !order_refusals_[node].empty()) {
    text = why = "its quarantine cannot begin: " + order_refusals_[node];
    if (starts_lease) std::tie(checked.cause, checked.time_left) = std::pair(Cause::other, core::kNoTimeLeft);
  }
  if (!checked.lacks_proof()) return deliver(node, tag, checked, text, proof);
  const auto refused =
      unproven_.hold({node, tag, checked, guard_.lists_as_of(), std::string(text)}, starts_lease);
  refused ? deliver(node, tag, refused->reply, refused->text, proof) : scheduler_.arm();
}

// These votes keep the standing that their own check gave them.
void VoteGate::deliver_proven_votes() {
  bool has_early_vote = false;
  const auto is_awaited = [this](const HeldVote& one) { return listener_.is_awaited(one); };
  for (HeldVote& vote : unproven_.take_decided(is_awaited)) {
    vote.reply = core::judge_vote(vote.reply, vote.proof);
    const bool is_early = awaits_lists(vote.tag, vote.reply);
    is_early ? early_votes_.push_back(std::move(vote))
             : deliver(vote.node, vote.tag, vote.reply, vote.text, vote.proof);
    has_early_vote = has_early_vote || is_early;
  }
  if (has_early_vote) deliver_early_votes(Discard::none);
}

void VoteGate::deliver(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text,
                       core::Proof proof) {
  // Only now, so that the send window also limits the votes that wait for a replica.
  listener_.on_arrived(node, tag, reply);
  // Hold the vote back until a majority of the nodes is verified and has reported the list of voting nodes.
  // That costs no time, since the client cannot win a lock earlier anyway. The vote was checked before it
  // waits, because a later check would not show whether the node had forgotten locks when it voted.
  if (awaits_lists(tag, reply))
    return early_votes_.push_back({node, tag, reply, guard_.lists_as_of(), std::string(text), proof});
  listener_.on_judged(node, tag, reply, text);
}

// Delivers the votes that deliver() held back, as far as they are decided. A round that still needs a vote
// has a deadline of its own, so its vote waits however slowly the other nodes report their lists (L9, L10).
void VoteGate::deliver_early_votes(Discard discard) {
  for (HeldVote& vote : std::exchange(early_votes_, {})) {
    guard_.age_lists(vote.asked);
    if (guard_.undecided()) {
      if (discard == Discard::none ||
          (discard == Discard::stale && guard_.lacks_lists() && listener_.is_awaited(vote))) {
        early_votes_.push_back(std::move(vote));
        continue;
      }
      vote.reply.reject(Cause::unverified);
    }
    judge(vote.node, vote.tag, vote.reply, vote.text, vote.proof);
  }
}

// ---- evidence --------------------------------------------------------------------------------------------

// The check may show that this machine's clock stood still while keys expired on the nodes. All leases then
// end at once. They do not wait for the votes, because a node that refuses all requests sends none.
void VoteGate::on_check(core::Node node, const core::Reading& reading) {
  unproven_.on_check(node, reading);
  guard_.on_check(node, reading, unproven_.report(node));
  states_.on_verdict(node, guard_.latest_verdict(node), reading);
  listener_.note_check(node, reading);
  if (!guard_.has_commands()) return;
  run_commands();
  scheduler_.finish_event();
}

void VoteGate::on_verified(core::Node node, const core::Verification* found) {
  if (found != nullptr && found->reading.settling)
    order_refusals_[node].clear();  // another client has begun it
  if (found != nullptr) unproven_.on_verified(node, *found);
  guard_.on_verified(node, found, unproven_.report(node));
  if (found != nullptr) {
    const core::NodeVerdict verdict = guard_.verdict(node, found->reading);
    states_.on_verdict(node, verdict, found->reading);
    states_.on_verified(node, verdict.cause, *found);
  }
  listener_.note_verification(node, found);
  run_commands();
  deliver_proven_votes();
  scheduler_.finish_event();
  // If this verification failed, the next one may be a second away.
  deliver_early_votes(found == nullptr ? Discard::stale : Discard::none);
}

void VoteGate::on_prompt_answer(core::Node node, const core::PromptAnswer& answer) {
  unproven_.on_prompt_answer(node, answer);
  if (answer.reading.failed == Cause::none) guard_.on_sample(node, answer.reading, unproven_.report(node));
  if (guard_.has_commands()) run_commands();
  deliver_proven_votes();
  scheduler_.finish_event();
}

void VoteGate::on_clock_read(core::Node node, const core::Reading* reading) {
  guard_.on_clock_read(node, reading);
  run_commands();
  scheduler_.finish_event();
}

void VoteGate::on_order_result(core::Node node, core::OrderResult result) {
  if (result != core::OrderResult::failed) order_refusals_[node].clear();
  guard_.on_order_result(node, result);
  run_commands();
  scheduler_.finish_event();
  deliver_early_votes(Discard::none);
}

void VoteGate::on_node_down(core::Node node) {
  guard_.on_node_down(node);
  unproven_.on_node_down(node);
  deliver_proven_votes();
}

void VoteGate::on_timer(std::uint32_t slot, core::Instant now) {
  if (slot == UnprovenVotes::kTimer.slot) return deliver_proven_votes();
  deliver_early_votes(Discard::stale);
  guard_.on_timer(now, listener_.is_in_use(now));
  run_commands();
}

void VoteGate::run_commands() {
  guard_.run_commands([this] {
    unproven_.on_clock_stopped();
    listener_.invalidate_leases();
  });
}

// A closed client no longer verifies the nodes, so the votes that wait for a verification do not count.
void VoteGate::close() {
  guard_.close();
  scheduler_.begin_later([this] { deliver_early_votes(Discard::all); });
}

}  // namespace redlock::client
