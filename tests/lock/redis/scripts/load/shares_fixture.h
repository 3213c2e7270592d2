// The holders of a shared lock, for comparing a real server with the simulator's model.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "admin/base/shared_lock.h"
#include "tests/lock/redis/scripts/load/stopped_clock_fixture.h"

namespace redlock::redis {

class SharesFixture : public StoppedClockFixture {
 protected:
  // For each share, the tokens and expiry times of its valid records. Their order matters only for permits.
  template <class Records>
  auto by_share(const Records& records) const {
    std::map<core::Share, std::vector<std::pair<Token, std::int64_t>>> all;
    for (const auto& one : records)
      if (one.ends + core::Millis{1} > now_) all[one.share].emplace_back(one.token, one.ends.count());
    std::ranges::sort(all[core::Share::reader]);
    return all;
  }

  Token new_token() { return {7, ++tokens_ << 32U | static_cast<std::uint64_t>(below(UINT32_MAX))}; }
  record::Holders::iterator any_holder() { return holders_.begin() + below(std::ssize(holders_)); }

  record::Holders holders_;
  std::uint64_t tokens_ = 0;
};

}  // namespace redlock::redis
