#include "lock/redis/release_batch.h"

#include <utility>

#include "lock/core/base/assert.h"
#include "lock/redis/resp.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {

// A release that stays alone is not sent as a batch, so the first one is encoded only when a second arrives.
void ReleaseBatch::add(const core::RemoveRequest& request, std::string_view key, const Tag& tag) {
  if (++size_ == 1) {
    first_ = request;
    first_key_ = key;
    return;
  }
  REDLOCK_ASSERT(size_ <= core::kMaxBatch && request.waiter == first_.waiter);
  const auto encode = [&](std::string_view name, Token token) {
    append_argument(keys_, Key{tag, name});
    tokens_ += std::string_view(TokenDigits(token));
  };
  if (size_ == 2) encode(first_key_, first_.token);
  encode(key, request.token);
}

void ReleaseBatch::append(bool full_script, std::string& out, const Tag& tag) const {
  REDLOCK_ASSERT(size_ > 1);
  const auto append_all = [&](const auto&... arguments) { (append_argument(out, arguments), ...); };
  const Script& script = kReleaseBatchScript.for_node(tag);
  append_header(out, '*', 3 + size_ + 5);
  append_all(full_script ? "EVAL" : "EVALSHA", full_script ? script.text() : script.sha1(),
             Digits(static_cast<std::int64_t>(size_)));
  out += keys_;
  append_all(tokens_, WaiterDigits(first_.waiter), Digits(first_.proposal), Digits(first_.max_ttl), "1");
}

void ReleaseBatch::clear() {
  keys_.clear();
  tokens_.clear();
  size_ = 0;
}

std::optional<BatchResults> read_release_batch(const Value& reply, std::size_t size) {
  constexpr int kFailed = -2;
  BatchResults results;
  if (reply.type == Value::Type::error) return results;
  if (reply.type != Value::Type::array || reply.items.size() % 2 != 0) return std::nullopt;
  results.fill(int{kDone});
  for (std::size_t i = 0; i < reply.items.size(); i += 2) {
    const Value& position = reply.items[i];
    const Value& result = reply.items[i + 1];
    if (position.type != Value::Type::integer || position.integer < 1 ||
        std::cmp_greater(position.integer, size))
      return std::nullopt;
    if (result.type != Value::Type::integer || result.integer < kFailed || result.integer > kDone)
      return std::nullopt;
    results[static_cast<std::size_t>(position.integer - 1)] =
        result.integer == kFailed ? std::nullopt : std::optional(static_cast<int>(result.integer));
  }
  return results;
}

}  // namespace redlock::redis
