#include "storage/core/long_index.h"

#include <cstddef>
#include <utility>

#include "lock/core/base/fields.h"
#include "lock/core/base/hex.h"

namespace redlock::core {

std::string index_bucket_key(int bucket) {
  return "redlock:index1:" + std::to_string(bucket);
}

std::optional<std::vector<IndexEntry>> read_index_bucket(std::string_view lines) {
  std::vector<IndexEntry> entries;
  while (!lines.empty()) {
    std::string_view line = take_field(lines, '\n');
    take_field(line);  // the end
    const auto token = Token::parse(take_field(line));
    take_field(line);  // the version
    auto key = percent_decoded(line);
    if (!token || !key || key->empty()) return std::nullopt;
    entries.push_back({*token, std::move(*key)});
  }
  return entries;
}

// All prefixes have the same number of digits, so they sort like their buckets.
std::string index_note_prefix(int bucket) {
  return "index" + std::to_string(10'000 + bucket);
}

std::optional<IndexEntry> read_index_note(std::string_view text) {
  constexpr std::size_t kTokenDigits = 32;
  constexpr std::size_t kVersionDigits = 40;
  if (text.size() <= kTokenDigits + kVersionDigits) return std::nullopt;
  const auto token = Token::parse(text.substr(0, kTokenDigits));
  auto key = unhex(text.substr(kTokenDigits + kVersionDigits));
  if (!token || !key) return std::nullopt;
  return IndexEntry{*token, std::move(*key)};
}

}  // namespace redlock::core
