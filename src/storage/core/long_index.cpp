// A page is a line with two flags, followed by a line "TTL EXPECTED_TTL TOKEN VERSION KEY" for each entry.
#include "storage/core/long_index.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "lock/core/base/fields.h"
#include "lock/core/base/hex.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/vote/quorum.h"
#include "storage/core/long_copies.h"

namespace redlock::core {
namespace {

constexpr std::size_t kBytesPerEntry = 100;  // without its key
constexpr std::size_t kBytesPerPage = IndexPage::kMaxBytes / 4;
// A node reads its clock and a key's TTL at slightly different moments.
constexpr Millis kTtlTolerance{20};

std::optional<Millis> read_ttl(std::string_view digits) {
  constexpr std::size_t kMaxDigits = 15;
  const auto ms = parse_number<std::uint64_t>(digits);
  if (!ms || digits.size() > kMaxDigits) return std::nullopt;
  return Millis{static_cast<std::int64_t>(*ms)};
}

std::optional<Defect> defect_of(const LockCopies& lock, int nodes) {
  if (!lock.may_be_held(nodes))
    return Defect{lock.token, std::string(lock.key), Defect::Kind::leftover, lock.listing};
  if (lock.intact == lock.answered) return std::nullopt;
  const auto kind =
      lock.holders.count() < quorum_of(nodes) ? Defect::Kind::undecided : Defect::Kind::incomplete;
  return Defect{lock.token, std::string(lock.key), kind, lock.answered - lock.intact};
}

}  // namespace

std::string escape_key(std::string_view key) {
  return percent_encoded(key, [](char c) { return static_cast<unsigned char>(c) > ' ' && c != '%'; });
}

std::string index_text(const IndexPage& page) {
  std::string text{page.has_agent ? '1' : '0', page.overflows ? '1' : '0', '\n'};
  for (const IndexEntry& entry : page.entries)
    text += std::to_string(entry.ttl.count()) + ' ' + std::to_string(entry.expected_ttl.count()) + ' ' +
            entry.token.to_string() + ' ' + entry.version + ' ' + escape_key(entry.key) + '\n';
  return text;
}

std::optional<IndexPage> read_index(std::string_view text) {
  const std::string_view flags = take_field(text, '\n');
  if (flags.size() != 2) return std::nullopt;
  IndexPage page{flags[0] == '1', flags[1] == '1'};
  while (!text.empty()) {
    std::string_view line = take_field(text, '\n');
    const auto ttl = read_ttl(take_field(line, ' '));
    const auto expected_ttl = read_ttl(take_field(line, ' '));
    const auto token = Token::parse(take_field(line, ' '));
    const std::string_view version = take_field(line, ' ');
    auto key = percent_decoded(line);
    if (!ttl || !expected_ttl || !token || !key) return std::nullopt;
    page.entries.push_back({*token, std::move(*key), std::string(version), *expected_ttl, *ttl});
  }
  return page;
}

bool is_cut_short(Millis ttl, Millis expected_ttl, Millis max_ttl) {
  return ttl <= max_key_lifetime(max_ttl) && ttl + kTtlTolerance < expected_ttl;
}

std::vector<Defect> find_defects(const IndexPages& pages, Millis max_ttl) {
  std::vector<Defect> defects;
  for (const LockCopies& lock : compare_indexes(pages, max_ttl))
    if (auto defect = defect_of(lock, static_cast<int>(pages.size()))) defects.push_back(std::move(*defect));
  return defects;
}

// An odd stride reaches every page, since their number is a power of two.
IndexRange IndexCursor::range() const {
  const std::uint64_t page = (order_ + visited_ * (order_ >> 32U | 1U)) % pages_;
  const unsigned count = IndexRange::kBuckets / pages_;
  return {static_cast<std::uint16_t>(page * count), static_cast<std::uint16_t>(count)};
}

bool IndexCursor::advance(const IndexPages& answers) {
  const auto restart = [this](std::size_t pages) {
    pages_ = static_cast<unsigned>(std::min<std::size_t>(std::bit_ceil(pages), IndexRange::kBuckets));
    visited_ = 0;
    bytes_ = 0;
  };
  std::size_t largest = 0;
  for (const auto& page : answers) {
    if (!page) continue;
    if (page->overflows && pages_ < IndexRange::kBuckets) {
      restart(std::size_t{pages_} * 8);
      return false;
    }
    std::size_t bytes = 0;
    for (const IndexEntry& entry : page->entries) bytes += kBytesPerEntry + entry.key.size();
    largest = std::max(largest, bytes);
  }
  bytes_ += largest;
  if (++visited_ < pages_) return false;
  restart(bytes_ / kBytesPerPage + 1);
  return true;
}

}  // namespace redlock::core
