// The agents' script reads the index together with the keys. A read-only user may run no script, so it reads
// only the index, and trusts its entries.
#include "admin/access/redis_admin.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "admin/access/ask.h"
#include "lock/redis/codec.h"
#include "lock/redis/guard_wire.h"
#include "lock/redis/info.h"
#include "storage/redis/value_codec.h"

namespace redlock::admin {
namespace {

// So many buckets are read first, to see whether the whole page fits into a reply.
constexpr std::uint16_t kSampledBuckets = 8;

std::string bucket_key(int bucket) {
  return "redlock:index1:" + std::to_string(bucket);
}

std::optional<IndexAnswer> index_failure(const net::RawAnswer& answer) {
  if (answer.cause != Cause::none) return IndexAnswer{{}, answer.cause, redis::clean_text(answer.text)};
  for (const redis::Value& reply : answer.values)
    if (reply.type == redis::Value::Type::error)
      return IndexAnswer{{}, redis::cause_of_error(reply.text), redis::clean_text(reply.text)};
  return std::nullopt;
}

Question ask_for_buckets(int first, int count) {
  std::vector<std::string> arguments{"MGET"};
  for (int i = 0; i < count; ++i) arguments.push_back(bucket_key(first + i));
  return Question().add({arguments.begin(), arguments.end()}).add({"TIME"}).add({"PTTL", redis::kAgentKey});
}

// Converts the stored lines, "END TOKEN VERSION KEY", to the text of a page.
std::string page_of_buckets(const std::vector<redis::Value>& replies) {
  const auto now = std::chrono::floor<core::Millis>(redis::read_time(replies[1]).value_or(core::Micros{0}));
  std::string text = replies[2].integer > 0 ? "10\n" : "00\n";
  for (const redis::Value& bucket : replies[0].items) {
    for (std::string_view rest = bucket.text; !rest.empty();) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
      const std::string_view end = line.substr(0, line.find(' '));
      const std::int64_t ttl = redis::parse_number<std::int64_t>(end).value_or(0) - now.count();
      if (ttl > 0)
        ((text += std::to_string(ttl) + ' ' + std::to_string(ttl)) += line.substr(end.size())) += '\n';
    }
  }
  return text;
}

struct IndexRead {
  net::UvHost& host;
  core::Node node;
  core::IndexRange range;
  core::Millis timeout;
  NodeAdmin::Done<IndexAnswer> done;

  void by_script() const {
    const Question question =
        Question().add({"EVAL", redis::kValueIndexScript.for_node(tag_of(host, node)).text(), "1",
                        redis::kAgentKey, "", std::to_string(range.first), std::to_string(range.count),
                        std::to_string(core::IndexPage::kMaxBytes), ""});
    send_question(host, node, question, timeout, [self = *this](const net::RawAnswer& answer) {
      auto failure = index_failure(answer);
      if (failure && failure->cause == Cause::permission)
        return self.by_buckets(std::min(self.range.count, kSampledBuckets));
      if (failure) return self.done(std::move(*failure));
      const auto& items = answer.values.front().items;
      self.done(IndexAnswer::of(items.empty() ? "" : items.back().text));
    });
  }

  void by_buckets(std::uint16_t count) const {
    const Question question = ask_for_buckets(range.first, count);
    send_question(host, node, question, timeout, [self = *this, count](const net::RawAnswer& answer) {
      if (auto failure = index_failure(answer)) return self.done(std::move(*failure));
      const std::string text = page_of_buckets(answer.values);
      if (count == self.range.count) return self.done(IndexAnswer::of(text));
      if (text.size() * self.range.count > core::IndexPage::kMaxBytes * count)
        return self.done({core::IndexPage{.overflows = true}});
      self.by_buckets(self.range.count);
    });
  }
};

}  // namespace

void read_redis_index(net::UvHost& host, core::Node node, core::IndexRange range, core::Millis timeout,
                      NodeAdmin::Done<IndexAnswer> done) {
  IndexRead{host, node, range, timeout, std::move(done)}.by_script();
}

}  // namespace redlock::admin
