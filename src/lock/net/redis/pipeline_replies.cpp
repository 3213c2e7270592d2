// The receiving half of Pipeline: matches replies with their requests, and delivers them.
#include <iterator>
#include <utility>

#include "lock/net/redis/barrier.h"
#include "lock/net/redis/pipeline.h"
#include "lock/os/clocks.h"
#include "lock/redis/hand_over_message.h"
#include "lock/redis/scripts.h"

namespace redlock::net {

using core::Micros;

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
  if (answer.no_script && !front.full_script && !is_released_later(0)) return send_again(true);
  sample(front, now);
  const client::RequestTag tag = front.tag;
  // A redirected extension may still renew a vote (C8).
  const bool may_count =
      answer.reply.kind != core::ReplyKind::failed || answer.reply.cause == Cause::no_owner;
  const bool waits = !is_lone_ && core::is_vote(front.request) && may_count;
  pop();
  if (waits) {
    votes_.push_back({tag, answer.reply, answer.text});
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
  const auto results = redis::read_release_batch(values_.front(), size);
  if (!results) {
    problem_ = "unexpected reply to a batch of release requests";
    return;
  }
  if (values_.front().text.starts_with("NOSCRIPT")) known_.clear();
  sample(pending_.front(), now);
  // A callback may end the connection, which answers the remaining requests.
  for (std::size_t i = 0; i < size && awaits_answers(); ++i) {
    if (const auto result = (*results)[i]) {
      const redis::Value value{redis::Value::Type::integer, *result, {}, {}};
      const core::Reply reply = redis::interpret(pending_.front().request, &value).reply;
      const client::RequestTag tag = pending_.front().tag;
      pop();
      on_reply_(tag, reply, {});
    } else {
      send_again(!note_script(&redis::kReleaseScript));
    }
  }
}

// Reads the replies to the oldest check. Unless that was a full verification, only `reading` is set in the
// result.
std::optional<core::Verification> Pipeline::read_check() {
  if (pending_.front().replies == redis::kVerificationReplies) return verifier_.read(check_values_.data());
  auto reading = redis::read_check(check_values_.data(), sections_, check_memory_);
  if (!reading) return std::nullopt;
  return core::Verification{std::move(*reading), {}, false, {}};
}

void Pipeline::finish_check() {
  auto found = read_check();
  if (!found) {
    problem_ = "unexpected reply type while checking the node for data loss";
    return;
  }
  core::Reading& reading = found->reading;
  reading.sent = pending_.front().asked;
  reading.received = os::read_clocks();
  const bool whole = pending_.front().replies == redis::kVerificationReplies;
  pop();
  // Empty votes_ before the callbacks run. A callback may end the connection, and fail_all() then answers
  // everything in votes_. The client would get a second answer for these votes.
  counting_.swap(votes_);
  if (whole) on_verified_(*found);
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
