#include "lock/redis/batch.h"

#include <utility>

#include "lock/core/base/assert.h"
#include "lock/redis/requests/reading.h"
#include "lock/redis/requests/target.h"

namespace redlock::redis {

// A request that stays alone is not sent as a batch, so the first one is encoded only when a second arrives.
void Batch::add(const core::Request& request, std::string_view key, const Tag& tag) {
  if (++size_ == 1) {
    first_ = request;
    first_key_ = key;
    return;
  }
  REDLOCK_ASSERT(size_ <= core::kMaxBatch);
  if (size_ == 2) encode(first_, first_key_, tag);
  encode(request, key, tag);
}

void Batch::encode(const core::Request& request, std::string_view key, const Tag& tag) {
  append_argument(keys_, Key{tag, key});
  tokens_ += std::string_view(TokenDigits(core::token_of(request)));
  const auto* extend = std::get_if<core::ExtendRequest>(&request);
  if (extend != nullptr && extend->fencing != core::kNoFencing)
    append_argument(fencing_tokens_, Digits(extend->fencing));
}

const Script& Batch::script() const {
  if (core::is_batch_of_shares(first_))
    return std::holds_alternative<core::JoinRequest>(first_) ? kJoinBatchScript : kReleaseShareBatchScript;
  if (const auto* remove = std::get_if<core::RemoveRequest>(&first_))
    return remove->hand_over == core::HandOver::not_queued ? kRemoveBatchScript : kReleaseBatchScript;
  return std::holds_alternative<core::AcquireRequest>(first_) ? kAcquireBatchScript : kExtendBatchScript;
}

void Batch::append(bool full_script, std::string& out, const Tag& tag, core::Waiter subscriber) const {
  REDLOCK_ASSERT(size_ > 1);
  const Target to{out, tag, {}, full_script, subscriber};
  const auto append_all = [&](const auto&... arguments) { (append_argument(out, arguments), ...); };
  const auto call_with = [&](const auto&... arguments) {
    append_header(out, '*', 4 + size_ + sizeof...(arguments) + (fencing_tokens_.empty() ? 0 : size_));
    append_all(to.eval_command(), to.text_or_hash(script()), Digits(static_cast<std::int64_t>(size_)));
    out += keys_;
    append_all(tokens_, arguments...);
    out += fencing_tokens_;
  };

  if (const auto* acquire = std::get_if<core::AcquireRequest>(&first_))
    return call_with(Digits(acquire->ttl), Digits(acquire->proposal), Digits(acquire->max_ttl));
  if (const auto* extend = std::get_if<core::ExtendRequest>(&first_)) {
    if (fencing_tokens_.empty())
      return call_with(Digits(extend->ttl), flag(extend->heal), ttl_limit_of(*extend));
    return call_with(Digits(extend->ttl), flag(extend->heal), ttl_limit_of(*extend), Digits(extend->max_ttl));
  }
  if (const auto* join = std::get_if<core::JoinRequest>(&first_))
    return call_with(Digits(join->ttl), Digits(join->sharing), Digits(join->proposal), Digits(join->max_ttl));
  const auto& remove = std::get<core::RemoveRequest>(first_);
  if (remove.hand_over == core::HandOver::not_queued) return call_with();
  call_with(to.excluded(remove.waiter), Digits(remove.proposal), Digits(remove.max_ttl),
            digit_of(remove.hand_over));
}

void Batch::clear() {
  keys_.clear();
  fencing_tokens_.clear();
  tokens_.clear();
  size_ = 0;
}

namespace {

Interpreted interpret_in_batch(const core::Request& first, const Value& result) {
  const auto* acquire = std::get_if<core::AcquireRequest>(&first);
  if (acquire == nullptr) return interpret(first, &result);
  const bool is_held = result.type == Value::Type::integer && result.integer == kHeldNoExpiry;
  return is_held ? held(core::kNoTimeLeft) : interpret(count_alone(*acquire), &result);
}

}  // namespace

std::optional<BatchReply> BatchReply::read(const Value& reply, const core::Request& first, std::size_t size) {
  BatchReply batch;
  if (reply.type == Value::Type::error) return batch;
  const bool has_usual = std::holds_alternative<core::AcquireRequest>(first);
  if (reply.type != Value::Type::array || (reply.items.size() % 2 == 1) != has_usual) return std::nullopt;
  if (core::is_batch_of_shares(first) && reply.items.size() != 2 * size) return std::nullopt;
  batch.usual_ = has_usual ? interpret_in_batch(first, reply.items.back()) : plain(core::ReplyKind::granted);
  if (batch.usual_->protocol_error) return std::nullopt;

  std::size_t following = size + 1;
  for (std::size_t pair = reply.items.size() / 2; pair > 0; --pair) {
    const Value& position = reply.items[2 * pair - 2];
    const Value& result = reply.items[2 * pair - 1];
    if (position.type != Value::Type::integer || position.integer < 1 ||
        std::cmp_greater_equal(position.integer, following))
      return std::nullopt;
    following = static_cast<std::size_t>(position.integer);
    auto& answer = batch.exceptions_.emplace_back(Exception{following, {}}).answer;
    if (result.type == Value::Type::nil) continue;
    if (answer.emplace(interpret_in_batch(first, result)).protocol_error) return std::nullopt;
  }
  return batch;
}

const Interpreted* BatchReply::next() {
  ++position_;
  if (exceptions_.empty() || exceptions_.back().position != position_) return usual_ ? &*usual_ : nullptr;
  current_ = std::move(exceptions_.back().answer);
  exceptions_.pop_back();
  return current_ ? &*current_ : nullptr;
}

}  // namespace redlock::redis
