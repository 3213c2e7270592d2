#include "lock/net/redis/repeats.h"

#include <algorithm>
#include <cstddef>
#include <variant>

namespace redlock::net {

bool Repeats::would_undo_later_request(PendingRing& pending) {
  return follows(core::is_cleanup(pending.front().request) ? Effect::claims : Effect::gives_up, pending);
}

bool Repeats::finds_repeated_release(PendingRing& pending) {
  const core::Request& request = pending.front().request;
  const bool is_attempt = std::holds_alternative<core::AcquireRequest>(request) ||
                          std::holds_alternative<core::JoinRequest>(request);
  return is_attempt && follows(Effect::repeats_release, pending);
}

void Repeats::on_repeated(PendingRing& pending) {
  const std::size_t newest = pending.size() - 1;
  if (pending[newest].kind == Pending::Kind::request && core::is_cleanup(pending[newest].request))
    last_release_ = pending.popped() + newest;
}

std::string Repeats::index_key(Effect effect, const Pending& request) {
  const Token token = effect == Effect::repeats_release ? Token{} : core::token_of(request.request);
  return static_cast<char>(effect) + token.to_string() + request.key;
}

// Whether a later request has this effect on the oldest one's lock.
bool Repeats::follows(Effect effect, PendingRing& pending) {
  // A request has at most two entries, so most of these belong to requests that have been answered.
  if (last_.size() > 4 * pending.size()) clear();
  const Position oldest = pending.popped();
  if (last_.empty()) indexed_ = oldest;
  for (indexed_ = std::max(indexed_, oldest); indexed_ < oldest + pending.size(); ++indexed_) {
    const Pending& later = pending[static_cast<std::size_t>(indexed_ - oldest)];
    if (later.kind != Pending::Kind::request) continue;
    if (core::is_cleanup(later.request)) {
      last_[index_key(Effect::gives_up, later)] = indexed_;
      if (later.is_repeat) last_[index_key(Effect::repeats_release, later)] = indexed_;
    } else if (core::is_vote(later.request) && !std::holds_alternative<core::GuestRequest>(later.request)) {
      // A guest's votes include plain reads, and its writes have versions, which make an older release fail.
      last_[index_key(Effect::claims, later)] = indexed_;
    }
  }
  const auto found = last_.find(index_key(effect, pending.front()));
  return found != last_.end() && found->second > oldest;
}

}  // namespace redlock::net
