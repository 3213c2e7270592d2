// Calls the functions for each kind of request (redis/requests/), and remembers the bytes of the last
// request. A client usually sends the same request to every node. So its bytes are made once, and copied for
// the other nodes.
#include "lock/redis/codec.h"

#include "lock/core/base/assert.h"
#include "lock/redis/requests/request_codec.h"

namespace redlock::redis {

const Script* script_of(const core::Request& request) {
  return std::visit([](const auto& one) { return script_of(one); }, request);
}

int replies_expected(const core::Request& request) {
  const auto* acquire = std::get_if<core::AcquireRequest>(&request);
  if (acquire == nullptr) return 1;
  return 1 + (acquire->proposal != core::kNoFencing ? 1 : 0) + (acquire->want_time_left ? 1 : 0);
}

core::CountRequest count_alone(const core::AcquireRequest& acquire) {
  REDLOCK_ASSERT(acquire.proposal != core::kNoFencing);
  return {acquire.token, acquire.proposal, acquire.max_ttl};
}

void Encoder::append(const core::Request& request, std::string_view key, bool full_script, std::string& out) {
  if (last_bytes_.empty() || request != last_request_ || full_script != last_full_script_ ||
      key != last_key_) {
    last_bytes_.clear();
    const Target to{last_bytes_, key, full_script};
    std::visit([&to](const auto& one) { redis::append(one, to); }, request);
    last_request_ = request;
    last_full_script_ = full_script;
    last_key_ = key;
  }
  out += last_bytes_;
}

void append_command(std::string& out, const std::vector<std::string_view>& words) {
  append_header(out, '*', words.size());
  for (const auto word : words) append_word(out, word);
}

Interpreted interpret(const core::Request& request, const Value* values) {
  REDLOCK_ASSERT(values != nullptr);
  return std::visit([values](const auto& one) { return read(one, values); }, request);
}

}  // namespace redlock::redis
