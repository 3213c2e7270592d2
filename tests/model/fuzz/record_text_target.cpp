// Reads the text of a lock's record, which anyone may have changed who can write to the database. If it is
// accepted, it stays the same when it is written again. Requests then work with the record, and leave one
// that can be read again.
#include "databases/record/record_text.h"

#include <algorithm>
#include <string>

#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {
namespace {

using core::Millis;
using core::Sharing;

constexpr Millis kTtl{100};
constexpr Millis kMaxTtl{4000};

void check_requests(const record::LockRecord& record, core::Micros now, Token token) {
  const core::Waiter waiter{1};
  const core::Request requests[] = {
      core::AcquireRequest{.token = token, .ttl = kTtl, .want_time_left = true},
      core::ExtendRequest{.token = token,
                          .ttl = kTtl,
                          .heal = true,
                          .max_ttl = kMaxTtl,
                          .trims_ttl = true,
                          .share = core::Share{2}},
      core::EnterRequest{
          .token = token, .ttl = kTtl, .waiter = waiter, .stay = kTtl, .sharing = core::permits(3)},
      core::EnterRequest{.token = token, .ttl = kTtl, .waiter = waiter, .stay = kTtl},
      core::RemoveRequest{.token = token, .waiter = waiter, .proposal = 5, .max_ttl = kMaxTtl},
      core::KeepRequest{token, kTtl},
      core::JoinRequest{.token = token, .ttl = kTtl, .sharing = Sharing::readers},
      core::JoinRequest{.token = token, .ttl = kTtl, .sharing = core::permits(2)},
      core::LookRequest{token}};
  for (const auto& request : requests) {
    auto changed = record;
    (void)record::execute(changed, request, now, [](auto&&...) { return true; },
                          {.later = 0, .reserves = false});
    FUZZ_CHECK(record::read_more(record::more_text(changed)));
  }
}

}  // namespace

void record_text(const std::uint8_t* data, std::size_t size) {
  const auto text = text_of(data, size);
  const auto more = record::read_more(text);
  if (!more) return;
  record::LockRecord record;
  record.queue = more->queue;
  Millis latest{0};
  for (const auto& holder : more->holders) latest = std::max(latest, holder.ends);
  if (!more->holders.empty()) record.key = record::Entry{{}, latest, more->holders};
  FUZZ_CHECK(record::more_text(record) == text);
  const Token token = more->holders.empty() ? Token{1, 2} : more->holders.front().token;
  for (const core::Micros now : {core::Micros{0}, core::Micros{1'700'000'000'000'000}}) {
    check_requests(record, now, token);
    check_requests(record, now, Token{3, 4});
  }
}

}  // namespace redlock::fuzz
