// This code runs once for each request and each reply. So memory is allocated only when a buffer grows, and
// the caller reads the clock once per batch.
#include "lock/net/redis/pipeline.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "lock/core/base/assert.h"
#include "lock/core/messages/needless.h"
#include "lock/net/redis/barrier.h"
#include "lock/os/clocks.h"
#include "lock/redis/hand_over_message.h"
#include "lock/redis/scripts.h"

namespace redlock::net {

using core::Micros;

namespace {

constexpr core::Reply kTimedOut{core::ReplyKind::unknown, Cause::timed_out, core::kNoTimeLeft};
// A refused batch costs a round trip, and a proxy or a migrating slot may refuse them all.
constexpr int kUnbatchedAfterRefusal = 4096;

}  // namespace

Pipeline::Pipeline(redis::Encoder& encoder, Micros min_timeout, OnReply on_reply, OnCheck on_check,
                   OnVerified on_verified)
    : encoder_(encoder),
      min_timeout_(min_timeout),
      on_reply_(std::move(on_reply)),
      on_check_(std::move(on_check)),
      on_verified_(std::move(on_verified)),
      values_(1) {}

bool Pipeline::has_room(const core::Request& request) const {
  return pending_.size() < (core::is_cleanup(request) ? 2 * kBacklog : kBacklog);
}

Pending& Pipeline::add_pending() {
  if (is_lone_ && pending_.size() == 1) push_barrier(Pending::Kind::separator);
  return pending_.push_back();
}

void Pipeline::push(const client::RequestTag& tag, const core::Request& request, std::string_view key,
                    Micros timeout_cap) {
  if (batch_.size() > 0 && !batch_.takes(request, key)) end_batch();
  Pending& pending = add_pending();
  pending.kind = Pending::Kind::request;
  pending.timed_out = false;
  pending.replies = redis::replies_expected(request);
  pending.batch = 1;
  pending.tag = tag;
  pending.request = request;
  pending.sent = Micros{0};
  pending.timeout = timeout_cap;  // the upper limit; sent() computes the timeout
  ++unsent_;
  if (core::is_vote(request)) note_vote(timeout_cap);
  pending.key.clear();
  pending.key += key;  // costs half as much as an assignment, which allows for overlap
  if (batch_.size() > 0 || may_batch(request)) return batch_.add(request, key, tag_);
  encode(pending);
}

// Before the first write, withdraw() must be able to cut out single votes.
bool Pipeline::may_batch(const core::Request& request) {
  if (!core::is_batchable(request)) return false;
  if (core::is_cleanup(request)) return true;
  if (unbatched_votes_ == 0) return has_sent_;
  --unbatched_votes_;
  return false;
}

// The first request that uses a script on this connection sends its full text, and the server caches it.
// Later requests send only the hash.
void Pipeline::encode(Pending& pending, bool needs_text) {
  const bool is_raw = pending.kind == Pending::Kind::raw;
  const redis::Script* script = is_raw ? pending.raw->script : redis::script_of(pending.request);
  pending.full_script = script != nullptr && (!note_script(script) || needs_text);
  pending.begin = out_.size();
  if (!is_raw) {
    encoder_.append(pending.request, pending.key, pending.full_script, out_, tag_, subscriber_);
  } else if (pending.full_script) {
    out_ += pending.raw->eval;
  } else {
    redis::append_by_hash(out_, pending.raw->eval, pending.raw->script->for_node(tag_));
  }
  pending.end = out_.size();
}

void Pipeline::end_batch() {
  if (batch_.size() == 0) return;
  Pending& first = pending_[pending_.size() - batch_.size()];
  first.batch = batch_.size();
  if (first.batch == 1) {
    encode(first);
  } else {
    first.full_script = !note_script(&batch_.script());
    first.replies = 1;
    batch_.append(first.full_script, out_, tag_, subscriber_);
  }
  batch_.clear();
}

void Pipeline::withdraw(const NodeLink::RequestFilter& remove) {
  if (has_sent_) return;
  end_batch();
  std::string kept;
  std::size_t from = 0;
  for (std::size_t left = pending_.size(); left > 0; --left) {
    Pending pending = std::move(pending_.front());
    pending_.pop_front();
    if (pending.kind != Pending::Kind::request || !remove(pending.tag, pending.request)) {
      pending_.push_back() = std::move(pending);
      continue;
    }
    REDLOCK_ASSERT(!core::is_batchable(pending.request) || core::is_vote(pending.request));
    kept.append(out_, from, pending.begin - from);
    from = pending.end;
    if (pending.full_script) std::erase(known_, redis::script_of(pending.request));
    --unsent_;
  }
  out_.replace(0, from, kept);
}

void Pipeline::push_raw(std::string_view resp, int replies, Micros timeout, std::unique_ptr<RawCall> call) {
  REDLOCK_ASSERT(replies > 0);
  end_batch();
  Pending& pending = add_pending();
  pending.kind = Pending::Kind::raw;
  pending.full_script = pending.timed_out = false;
  pending.replies = replies;
  pending.sent = Micros{0};
  pending.timeout = timeout;
  pending.raw = std::move(call);
  ++unsent_;
  if (pending.raw->script != nullptr) {
    pending.raw->eval = resp;
    return encode(pending);
  }
  out_ += resp;
}

void Pipeline::push_auth(std::string_view resp, Micros timeout, std::function<void(RawAnswer)> done) {
  end_batch();
  // Otherwise an earlier request without a reply could take the OK of AUTH, which would just seem refused.
  if (!pending_.empty()) push_barrier(Pending::Kind::separator);
  push_raw(resp, 2, timeout,
           std::make_unique<RawCall>(RawCall{{}, std::move(done), LateAnswer::dropped, true}));
  out_ += kBarrier;
  push_barrier(Pending::Kind::separator);  // a repeated reply to the first would look like a refusal, too
}

void Pipeline::push_silent(std::string_view resp) {
  end_batch();
  Pending& pending = add_pending();
  pending.kind = Pending::Kind::silent;
  pending.full_script = false;
  pending.timed_out = true;  // so that expire() ignores it: nobody waits for the reply
  pending.replies = 1;
  pending.sent = Micros{0};
  ++unsent_;
  out_ += resp;
}

void Pipeline::note_vote(Micros timeout_cap) {
  vote_cap_ = std::min(vote_cap_.value_or(timeout_cap), timeout_cap);
}

bool Pipeline::needs_verification(core::Instant now) {
  for (std::size_t i = pending_.size() - unsent_; i < pending_.size(); ++i) {
    const Pending& unsent = pending_[i];
    if (schedule_.needs_verification(unsent.request) && unsent.kind == Pending::Kind::request) return true;
  }
  return schedule_.is_due(now);
}

void Pipeline::push_check() {
  Pending& pending = pending_.push_back();
  pending.kind = Pending::Kind::check;
  pending.full_script = pending.timed_out = false;
  pending.sent = Micros{0};
  pending.timeout = *std::exchange(vote_cap_, std::nullopt);
  pending.asked = os::read_clocks();
  ++unsent_;
  const bool whole = on_verified_ && needs_verification(pending.asked);
  pending.replies = whole ? redis::kVerificationReplies : redis::check_replies(sections_);
  if (check_commands_.empty()) check_commands_ = redis::check_commands(sections_, tag_);
  out_ += whole ? verifier_.commands() : check_commands_;
  if (whole) schedule_.sent(pending.asked);
}

void Pipeline::push_barrier(Pending::Kind kind, Micros timeout) {
  Pending& pending = pending_.push_back();
  pending.kind = kind;
  pending.full_script = false;
  pending.timed_out = kind == Pending::Kind::separator;
  pending.replies = 1;
  pending.sent = Micros{0};
  pending.timeout = timeout;
  ++unsent_;
  out_ += kBarrier;
}

void Pipeline::end_votes() {
  end_batch();
  if (!vote_cap_) return;
  if (on_check_) return push_check();
  const Micros timeout = *std::exchange(vote_cap_, std::nullopt);
  if (pending_.size() != 1) return push_barrier(Pending::Kind::barrier, timeout);
  is_lone_ = true;
}

void Pipeline::sent(Micros now) {
  end_votes();
  for (std::size_t i = pending_.size() - unsent_; i < pending_.size(); ++i) {
    Pending& pending = pending_[i];
    if (pending.sent == Micros{0}) {
      pending.sent = now;
      if (pending.kind == Pending::Kind::request || pending.confirms_votes())
        pending.timeout = rtt_.timeout(min_timeout_, pending.timeout);
    }
    if (pending.timed_out) continue;
    next_deadline_ = std::min(next_deadline_.value_or(pending.deadline()), pending.deadline());
  }
  unsent_ = 0;
  has_sent_ = true;
}

bool Pipeline::note_script(const redis::Script* script) {
  if (std::find(known_.begin(), known_.end(), script) != known_.end()) return true;
  known_.push_back(script);
  return false;
}

// Call this if the oldest request got NOSCRIPT. A server that has flushed or evicted one script has probably
// lost the others too. Requests that were encoded before this was noticed tell nothing new.
void Pipeline::forget_scripts() {
  if (pending_.popped() < known_since_) return;
  known_.clear();
  known_since_ = pending_.popped() + pending_.size();
}

// Sends the oldest request again, after all others, unless repeats.h forbids that. Its timeout does not
// change. If it lacks its script a second time, it gets the text: a proxy may use several servers.
bool Pipeline::repeat(bool lacked_script) {
  const bool is_raw = pending_.front().kind == Pending::Kind::raw;
  if (is_raw ? pending_.front().timed_out : repeats_.would_undo_later_request(pending_)) return false;
  end_batch();
  Pending again;
  std::swap(again, pending_.front());
  pop();
  again.batch = 1;
  if (!is_raw) {
    // The server has executed the SET of an acquire, so only its script is sent again.
    if (const auto* acquire = std::get_if<core::AcquireRequest>(&again.request); acquire && lacked_script)
      again.request = redis::count_alone(*acquire);
    if (core::is_vote(again.request)) note_vote(again.timeout);
    again.replies = redis::replies_expected(again.request);
  }
  Pending& back = pending_.push_back();
  std::swap(back, again);
  ++unsent_;
  encode(back, std::exchange(back.is_repeat, true) && lacked_script);
  repeats_.on_repeated(pending_);
  return true;
}

// Measures one round trip for each write. Requests that were written together have the same send time, so
// only the first of them counts.
void Pipeline::sample(const Pending& answered, Micros now) {
  if (answered.full_script || answered.is_repeat || answered.sent == last_sampled_) return;
  last_sampled_ = answered.sent;
  rtt_.sample(now - answered.sent);
}

void Pipeline::pop() {
  pending_.pop_front();
  repeats_.on_popped(pending_);
  have_ = 0;
  is_lone_ = false;
  if (timed_out_ > 0) --timed_out_;
}

void Pipeline::expire(Micros now) {
  next_deadline_.reset();
  bool all_so_far = true;
  for (std::size_t i = timed_out_; i < pending_.size(); ++i) {
    Pending& pending = pending_[i];
    // This request and all later ones are not written yet; sent() sets their deadlines.
    if (pending.sent == Micros{0}) break;
    const bool due = pending.deadline() <= now;
    if (!pending.timed_out && !due)
      next_deadline_ = std::min(next_deadline_.value_or(pending.deadline()), pending.deadline());
    all_so_far = all_so_far && (pending.timed_out || due);
    if (all_so_far) timed_out_ = i + 1;
    if (pending.timed_out || !due) continue;
    pending.timed_out = true;
    if (pending.confirms_votes()) {
      expire_votes();
    } else if (pending.kind == Pending::Kind::raw) {
      const auto done = pending.raw->done;
      if (pending.raw->late == LateAnswer::dropped) pending.raw->done = nullptr;
      done({Cause::timed_out, {}, {}, now - pending.sent});
    } else {
      // Copy the tag. The callback may add a request, and `pending` may then refer to freed memory.
      const client::RequestTag tag = pending.tag;
      on_reply_(tag, kTimedOut, {});
    }
  }
}

// The node answered the requests for votes, but not the check or barrier after them. Without it the
// votes do not count, so they time out.
void Pipeline::expire_votes() {
  for (std::size_t i = 0; i < votes_.size(); ++i) {
    if (std::exchange(votes_[i].timed_out, true)) continue;
    const client::RequestTag tag = votes_[i].tag;
    on_reply_(tag, kTimedOut, {});
  }
}

bool Pipeline::is_needless() {
  if (awaits_answers()) return false;
  std::vector<const core::Request*> requests;
  for (std::size_t i = 0; i < pending_.size(); ++i) {
    if (pending_[i].kind == Pending::Kind::raw) return false;
    if (pending_[i].kind == Pending::Kind::request) requests.push_back(&pending_[i].request);
  }
  return core::is_needless(requests);
}

void Pipeline::fail_all(core::Reply when_sent, core::Reply when_not, std::optional<core::Reply> front,
                        const std::string& text, std::vector<LocalAnswer>& answers) {
  for (Vote& vote : votes_) answers.push_back({vote.tag, when_sent, text, nullptr});
  votes_.clear();
  for (std::size_t i = 0; i < pending_.size(); ++i) {
    Pending& pending = pending_[i];
    if (pending.kind != Pending::Kind::request && pending.kind != Pending::Kind::raw) continue;
    core::Reply reply = pending.sent == Micros{0} ? when_not : when_sent;
    if (i == 0 && front && pending.sent != Micros{0}) reply = *front;
    if (pending.kind == Pending::Kind::raw && !pending.raw->done) continue;
    answers.push_back({pending.tag, reply, text, std::move(pending.raw)});
  }
  clear();
}

void Pipeline::clear() {
  pending_.clear();
  votes_.clear();
  vote_cap_.reset();
  ask_by(redis::Sections::apart);
  unsent_ = timed_out_ = have_ = 0;
  is_lone_ = barrier_works_ = has_sent_ = false;
  unbatched_votes_ = 0;
  subscriber_ = core::kNobody;
  known_.clear();
  repeats_.clear();
  out_ = {};
  batch_ = {};
  values_.assign(1, {});
  check_values_.clear();
  next_deadline_.reset();
}

// ---- replies ----------------------------------------------------------------------------------------------

// Returns where to store the next reply. A Value can reuse its memory only if the next reply has the same
// type. Replies to the guard's check have other types than the rest, so they have Values of their own.
redis::Value& Pipeline::slot() {
  const bool is_check = !pending_.empty() && pending_.front().confirms_votes();
  auto& values = is_check ? check_values_ : values_;
  if (values.size() <= have_) values.resize(have_ + 1);
  return values[have_];
}

bool Pipeline::accept(Micros now) {
  // The server sent a reply although no request waits for one. So its replies can no longer be matched to
  // requests.
  if (!awaits_answers()) {
    problem_ = "unsolicited reply";
    return false;
  }
  Pending& front = pending_.front();
  if (++have_ < static_cast<std::size_t>(front.replies)) {
    const bool is_auth = front.kind == Pending::Kind::raw && front.raw->is_auth;
    if (!is_auth || !skips_auth(values_.front())) return true;
  }
  problem_.clear();
  switch (front.kind) {
    case Pending::Kind::silent:
      pop();
      break;
    case Pending::Kind::check:
      finish_check();
      break;
    case Pending::Kind::barrier:
      finish_barrier();
      break;
    case Pending::Kind::separator:
      if (passes_barrier(values_.front())) pop();
      break;
    case Pending::Kind::raw:
      finish_raw(now);
      break;
    case Pending::Kind::request:
      values_.front().type == redis::Value::Type::array ? finish_request_with_message(now)
                                                        : finish_request(now);
      break;
  }
  return problem_.empty();
}

void Pipeline::finish_request(Micros now) {
  Pending& front = pending_.front();
  if (front.batch > 1) return finish_batch(now);
  const redis::Interpreted answer = redis::interpret(front.request, values_.data());
  if (answer.protocol_error) {
    problem_ = answer.text.empty() ? "unexpected reply type" : answer.text;
    return;
  }
  if (answer.no_script) {
    forget_scripts();
    if (!front.full_script && repeat(true)) return;
  }
  sample(front, now);
  answer_oldest(answer);
}

void Pipeline::answer_oldest(const redis::Interpreted& answer) {
  if (answer.reply.kind == core::ReplyKind::held && repeats_.has_overtaken_release(pending_) && repeat())
    return;
  const Pending& front = pending_.front();
  const client::RequestTag tag = front.tag;
  // A redirected extension may still renew a vote (C8).
  const bool may_count =
      answer.reply.kind != core::ReplyKind::failed || answer.reply.cause == Cause::no_owner;
  const bool waits = !is_lone_ && core::is_vote(front.request) && may_count;
  pop();
  if (waits) {
    Vote& vote = votes_.emplace_back();
    vote.tag = tag;
    vote.reply = answer.reply;
    if (!answer.text.empty()) vote.text = answer.text;  // copying even an empty string is costly
  } else {
    on_reply_(tag, answer.reply, answer.text);
  }
}

// A message follows the reply, as a published one does. It is dropped if a callback has ended the connection.
void Pipeline::finish_request_with_message(Micros now) {
  const auto message = redis::take_own_message(values_.front());
  finish_request(now);
  if (message && problem_.empty() && subscriber_ != core::kNobody) on_message_(*message);
}

void Pipeline::finish_batch(Micros now) {
  const std::size_t size = pending_.front().batch;
  auto results = redis::BatchReply::read(values_.front(), pending_.front().request, size);
  if (!results) {
    problem_ = "unexpected reply to a batch of requests";
    return;
  }
  if (redis::is_no_script(values_.front())) {
    forget_scripts();
  } else if (values_.front().type == redis::Value::Type::error) {
    unbatched_votes_ = kUnbatchedAfterRefusal;
  }
  sample(pending_.front(), now);

  // A callback may end the connection, which answers the remaining requests.
  for (std::size_t i = 0; i < size && awaits_answers(); ++i) {
    if (const redis::Interpreted* answer = results->next()) {
      answer_oldest(*answer);
    } else if (!repeat()) {
      answer_oldest({{core::ReplyKind::failed, Cause::other}, {}});
    }
  }
}

void Pipeline::finish_check() {
  if (pending_.front().replies == redis::kVerificationReplies) {
    if (auto found = verifier_.read(check_values_.data())) return report_check(found->reading, &*found);
  } else if (auto reading = redis::read_check(check_values_.data(), sections_, check_memory_)) {
    return report_check(*reading, nullptr);
  }
  problem_ = "unexpected reply type while checking the node for data loss";
}

// `whole` is the verification that contains the reading, if there is one.
void Pipeline::report_check(core::Reading& reading, const core::Verification* whole) {
  reading.sent = pending_.front().asked;
  reading.received = os::read_clocks();
  pop();
  // Empty votes_ before the callbacks run. A callback may end the connection, and fail_all() then answers
  // everything in votes_. The client would get a second answer for these votes.
  counting_.swap(votes_);
  if (whole != nullptr) on_verified_(*whole);
  on_check_(reading);
  deliver_votes();
}

void Pipeline::finish_barrier() {
  if (!passes_barrier(check_values_.front())) return;
  pop();
  counting_.swap(votes_);
  deliver_votes();
}

// Without the guard, a user need not be allowed to run TIME, so an error must do. But where TIME has just
// worked, an error may well belong to another command, and confirms no vote.
bool Pipeline::passes_barrier(const redis::Value& reply) {
  const bool has_worked = std::exchange(barrier_works_, redis::read_time(reply).has_value());
  const bool may_fail = !has_worked || votes_.empty();
  if (barrier_works_ || (may_fail && reply.type == redis::Value::Type::error)) return true;
  problem_ = "unexpected reply to TIME; the server may have omitted or repeated a reply";
  return false;
}

void Pipeline::deliver_votes() {
  for (const Vote& vote : counting_)
    if (!closed_) on_reply_(vote.tag, vote.reply, vote.text);
  counting_.clear();
}

void Pipeline::finish_raw(Micros now) {
  if (pending_.front().raw->is_auth && !passes_barrier(values_[--have_])) return;
  if (pending_.front().raw->script != nullptr && redis::is_no_script(values_.front())) {
    forget_scripts();
    if (!pending_.front().full_script && repeat(true)) return;
  }
  const std::unique_ptr<RawCall> call = std::move(pending_.front().raw);
  sample(pending_.front(), now);
  call->answer.elapsed = now - pending_.front().sent;
  call->answer.values.assign(std::make_move_iterator(values_.begin()),
                             std::make_move_iterator(values_.begin() + static_cast<std::ptrdiff_t>(have_)));
  pop();
  // If the request has timed out, `done` may be empty, since expire() has already called it.
  if (const auto done = std::exchange(call->done, nullptr)) done(std::move(call->answer));
}

}  // namespace redlock::net
