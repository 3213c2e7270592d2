#include "storage/core/long_quota.h"

#include <algorithm>

namespace redlock::core {
namespace {

constexpr double kReserved = LongLockQuota::kCapacity / 10;
// A bucket of the index must fit into one reply, so a key that is longer when escaped counts twice.
constexpr std::size_t kMaxOrdinaryKeyBytes = 1200;

}  // namespace

std::string LongLockQuota::group_of(std::string_view name) {
  constexpr std::string_view kAlphanumeric = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  constexpr std::string_view kDigits = kAlphanumeric.substr(0, 10);
  constexpr std::size_t kMaxWordBytes = 20;
  const std::size_t colon = name.find_first_not_of(kDigits, 2);
  const bool has_database = name.starts_with("db") && (colon == 3 || colon == 4) && name[colon] == ':';
  const std::string database(name.substr(0, has_database ? colon + 1 : 0));
  // Django's keys begin with ":1:", and others with a brace.
  std::string_view word = name.substr(database.size());
  if (word.find_first_of(kAlphanumeric) != 0)
    word.remove_prefix(std::min(word.find_first_of(kAlphanumeric.substr(kDigits.size())), word.size()));
  word = word.substr(0, word.find_first_not_of(kAlphanumeric));
  // One final digit, as in "app2", is a part of the name.
  const bool is_id = word.size() > kMaxWordBytes || word.find_first_of(kDigits) < word.size() - 1;
  return database + std::string(is_id ? "" : word);
}

void LongLockQuota::sample(const IndexPage& page, std::string_view prefix, std::size_t pages,
                           std::size_t weight) {
  const double share = 1 / static_cast<double>(weight);
  total_ *= 1 - share;
  for (auto& [name, group] : groups_) group = {group.all * (1 - share), group.brief * (1 - share)};
  std::erase_if(groups_, [](const auto& group) { return group.second.all < 1; });
  for (const IndexEntry& entry : page.entries) {
    if (!entry.key.starts_with(prefix)) continue;
    const double count =
        share * static_cast<double>(pages) * (escape_key(entry.key).size() > kMaxOrdinaryKeyBytes ? 2 : 1);
    Group& group = groups_[group_of(std::string_view(entry.key).substr(prefix.size()))];
    total_ += count;
    group.all += count;
    if (entry.expected_ttl <= kBriefTtl) group.brief += count;
  }
}

LongLockQuota::Group LongLockQuota::size_of(const std::string& group) const {
  return groups_.contains(group) ? groups_.at(group) : Group{};
}

bool LongLockQuota::admits(std::string_view name, Millis ttl) const {
  const Group group = size_of(group_of(name));
  return (ttl <= kBriefTtl ? group.brief : std::max(group.all, kReserved)) < kCapacity - total_;
}

std::string LongLockQuota::largest_group() const {
  const auto largest =
      std::ranges::max_element(groups_, {}, [](const auto& group) { return group.second.all; });
  return largest == groups_.end() ? "" : largest->first;
}

double LongLockQuota::usage() const {
  return std::max((total_ + size_of(largest_group()).all) / kCapacity, total_ / (kCapacity - kReserved));
}

}  // namespace redlock::core
