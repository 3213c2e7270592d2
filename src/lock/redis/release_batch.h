// Encodes a batch of releases (lock/core/messages/batch.h) as one call of release_batch.lua, and reads its
// reply.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "lock/core/messages/batch.h"
#include "lock/redis/codec.h"

namespace redlock::redis {

class ReleaseBatch {
 public:
  void add(const core::RemoveRequest& request, std::string_view key, const Tag& tag);
  [[nodiscard]] std::size_t size() const { return size_; }
  // Call this only for two or more requests.
  void append(bool full_script, std::string& out, const Tag& tag) const;
  void clear();

 private:
  core::RemoveRequest first_;
  std::string first_key_;
  std::string keys_;  // in RESP
  std::string tokens_;
  std::size_t size_ = 0;
};

// What release.lua would have returned for each request. An empty result means that the request must be
// repeated alone, so that an error affects only the key that causes it.
using BatchResults = std::array<std::optional<int>, core::kMaxBatch>;

// Returns nothing if `reply` cannot be the reply to a batch of this size.
std::optional<BatchResults> read_release_batch(const Value& reply, std::size_t size);

}  // namespace redlock::redis
