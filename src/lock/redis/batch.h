// Encodes a batch of requests (lock/core/messages/batch.h) as one call of a script, and reads its reply
// (scripts/parts/batch.lua).
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/messages/batch.h"
#include "lock/redis/codec.h"

namespace redlock::redis {

class Batch {
 public:
  // Whether add() may be called for a batch that is not empty.
  [[nodiscard]] bool takes(const core::Request& request, std::string_view key) const {
    return size_ < core::kMaxBatch && core::continues_batch(first_, request) &&
           (!core::is_batch_of_shares(first_) || key == first_key_);
  }
  void add(const core::Request& request, std::string_view key, const Tag& tag);
  [[nodiscard]] std::size_t size() const { return size_; }
  // Call these two only for two or more requests.
  [[nodiscard]] const Script& script() const;
  void append(bool full_script, std::string& out, const Tag& tag, core::Waiter subscriber) const;
  void clear();

 private:
  void encode(const core::Request& request, std::string_view key, const Tag& tag);

  core::Request first_;
  std::string first_key_;
  std::string keys_;  // in RESP, like `fencing_tokens_`
  std::string fencing_tokens_;
  std::string tokens_;
  std::size_t size_ = 0;
};

class BatchReply {
 public:
  // Returns nothing if `reply` cannot be the reply to a batch of this size that begins with `first`.
  static std::optional<BatchReply> read(const Value& reply, const core::Request& first, std::size_t size);

  // Returns the answer to the next request. Null means that it has failed, and must be repeated alone, so
  // that an error affects only the key that causes it.
  [[nodiscard]] const Interpreted* next();

 private:
  struct Exception {
    std::size_t position = 0;
    std::optional<Interpreted> answer;
  };

  std::optional<Interpreted> usual_;
  std::vector<Exception> exceptions_;  // the next one comes last
  std::optional<Interpreted> current_;
  std::size_t position_ = 0;
};

}  // namespace redlock::redis
