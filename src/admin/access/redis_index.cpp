// Reads the index of long locks on Redis: first the buckets, and then the keys that they name. It runs no
// script, so it works for a read-only user and while writes are paused.
#include "admin/access/redis_admin.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "admin/access/ask.h"
#include "lock/redis/codec.h"

namespace redlock::admin {
namespace {

void note_index_error(IndexPage& page, const redis::Value& reply) {
  page.cause = redis::cause_of_error(reply.text);
  page.text = redis::clean_text(reply.text);
}

IndexPage page_of_buckets(const net::RawAnswer& answer) {
  if (answer.cause != Cause::none) return {{}, answer.cause, redis::clean_text(answer.text)};
  IndexPage page;
  const redis::Value& buckets = answer.values.front();
  if (buckets.type == redis::Value::Type::error) {
    note_index_error(page, buckets);
  } else if (buckets.type != redis::Value::Type::array) {
    page.cause = Cause::protocol;
  }
  for (const redis::Value& bucket : buckets.items) {
    auto entries = core::read_index_bucket(bucket.text);
    if (!entries) return {{}, Cause::wrong_type, "the index contains data that redlock did not write"};
    std::ranges::move(*entries, std::back_inserter(page.entries));
  }
  return page;
}

// `answer` has the replies to GET and PTTL for each entry.
IndexPage with_key_ttls(IndexPage page, const net::RawAnswer& answer) {
  constexpr std::int64_t kWithoutExpiry = -1;
  if (answer.cause != Cause::none) return {{}, answer.cause, redis::clean_text(answer.text)};
  for (std::size_t i = 0; i < page.entries.size(); ++i) {
    core::IndexEntry& entry = page.entries[i];
    const redis::Value& owner = answer.values.at(2 * i);
    const redis::Value& ttl = answer.values.at(2 * i + 1);
    if (ttl.type == redis::Value::Type::error) {
      note_index_error(page, ttl);
    } else if (owner.type == redis::Value::Type::error) {
      if (redis::cause_of_error(owner.text) != Cause::wrong_type) note_index_error(page, owner);
    } else if (owner.text == entry.token.to_string()) {
      entry.ttl = ttl.integer == kWithoutExpiry ? core::kEndlessKeyTtl
                                                : std::max(core::Millis{ttl.integer}, core::Millis{0});
    }
  }
  return page;
}

}  // namespace

void read_redis_index(net::UvHost& host, core::Node node, core::IndexRange range, core::Millis timeout,
                      NodeAdmin::Done<IndexPage> done) {
  std::vector<std::string> command{"MGET"};
  for (int i = 0; i < range.count; ++i) command.push_back(core::index_bucket_key(range.first + i));
  Question question;
  question.commands.push_back(std::move(command));
  send_question(host, node, question, timeout, [=, &host](const net::RawAnswer& buckets) {
    IndexPage page = page_of_buckets(buckets);
    if (page.entries.empty()) return done(std::move(page));
    Question keys;
    for (const core::IndexEntry& entry : page.entries) keys.add({"GET", entry.key}).add({"PTTL", entry.key});
    send_question(host, node, keys, timeout, [done, page = std::move(page)](const net::RawAnswer& answer) {
      done(with_key_ttls(page, answer));
    });
  });
}

}  // namespace redlock::admin
