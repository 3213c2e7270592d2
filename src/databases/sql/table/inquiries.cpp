#include "databases/sql/table/inquiries.h"

#include <algorithm>
#include <variant>

namespace redlock::sql {
namespace {

using core::Micros;

// The pauses of the first client in the queue. It asks again after an eighth of the time that it has waited
// for the same holder, so it notices a hand-over later by a sixteenth of that time on average.
constexpr int kParts = 8;
constexpr Micros kMinPause{5000};
constexpr Micros kMaxPause{100000};
// A client that waits for more locks than this asks for each of them less often.
constexpr std::size_t kManyLocks = 8;
constexpr Micros kAbandonedMargin{500000};

}  // namespace

void Inquiries::on_request(const std::string& key, const core::Request& request, Micros now) {
  if (const auto* heartbeat = std::get_if<core::EnterRequest>(&request)) {
    Waiting& waiting = waiting_[key];
    waiting.heartbeat = *heartbeat;
    waiting.sent = waiting.asked = now;
    waiting.next.reset();
    return;
  }
  // Stop polling: a heartbeat that is repeated after this request might put the client back into the queue.
  end(key, core::token_of(request));
}

void Inquiries::end(const std::string& key, Token token) {
  const auto found = waiting_.find(key);
  if (found != waiting_.end() && found->second.heartbeat.token == token) waiting_.erase(found);
}

void Inquiries::on_refusal(const std::string& key, const core::EnterRequest& heartbeat,
                           const core::Reply& reply, Micros now) {
  const auto found = waiting_.find(key);
  if (found == waiting_.end() || found->second.heartbeat != heartbeat) return;
  Waiting& waiting = found->second;
  // A client that still waits sends its next heartbeat well before the entry expires.
  if (now - waiting.sent > heartbeat.stay - kAbandonedMargin) {
    waiting_.erase(found);
    return;
  }
  if (waiting.moved && reply.rank < waiting.rank)
    waiting.pace = (now - *waiting.moved) / (waiting.rank - reply.rank);
  if (!waiting.moved || waiting.holder != reply.holder || waiting.rank != reply.rank) waiting.moved = now;
  waiting.holder = reply.holder;
  waiting.rank = reply.rank;
  const auto crowd = static_cast<int>(1 + waiting_.size() / kManyLocks);
  const Micros pause = std::clamp((now - *waiting.moved) / kParts, kMinPause, kMaxPause);
  // The queue may speed up at any time, but no hand-over is faster than a round trip.
  const Micros max_step = std::max(kMaxPause / 2, now - waiting.asked);
  const Micros step = std::max(pause, std::min(waiting.pace / 2, max_step));
  // If all before it are quick, its turn must not wait for longer than that of the first.
  const Micros before_turn = kMaxPause + std::max(kMinPause, now - waiting.asked) * reply.rank;
  waiting.next = now + std::min(pause + step * reply.rank, before_turn) * crowd;
}

std::optional<Micros> Inquiries::deadline() const {
  std::optional<Micros> first;
  for (const auto& [key, waiting] : waiting_)
    if (waiting.next && (!first || *waiting.next < *first)) first = waiting.next;
  return first;
}

std::vector<std::pair<std::string, core::EnterRequest>> Inquiries::take_due(Micros now) {
  std::vector<std::pair<std::string, core::EnterRequest>> due;
  for (auto& [key, waiting] : waiting_) {
    if (!waiting.next || *waiting.next > now) continue;
    waiting.next.reset();
    waiting.asked = now;
    due.emplace_back(key, waiting.heartbeat);
  }
  return due;
}

}  // namespace redlock::sql
