// Each query opens new connections to the Sentinels. Queries are rare, and a persistent connection would
// have to be monitored.
#include "lock/net/discovery/sentinel_query.h"

#include <algorithm>
#include <utility>

#include "lock/os/clocks.h"

namespace redlock::net {

using core::Micros;

namespace {

// If all Sentinels fail, the query reports only the cause with the largest weight. A wrong password weighs
// most, since only people can correct it.
int weight(Cause cause) {
  switch (cause) {
    case Cause::authentication:
    case Cause::permission:
      return 3;
    case Cause::tls:
      return 2;
    case Cause::connecting:
      return 1;
    default:
      return 0;
  }
}

}  // namespace

SentinelQuery::SentinelQuery(HostContext& shared, const NodeUrl& url, const std::function<void()>& moved,
                             SentinelDialogue::Topic topic)
    : url_(url) {
  for (const auto& sentinel : url.sentinels)
    dialogues_.push_back(std::make_unique<SentinelDialogue>(shared, url_, sentinel, topic, moved,
                                                            std::bind_front(&SentinelQuery::on_ended, this)));
}

void SentinelQuery::ask(Micros limit, Done done) {
  done_ = std::move(done);
  limit_ = limit;
  share_ = (limit - os::transport_clock()) / std::ssize(dialogues_);
  begun_ = 0;
  begin_next();
}

void SentinelQuery::begin_next() {
  next_at_ = os::transport_clock() + share_;
  dialogues_[begun_++]->begin(limit_);
}

void SentinelQuery::on_ended(SentinelDialogue& dialogue) {
  if (dialogue.answer().error.empty()) {
    const auto at = std::ranges::find_if(dialogues_, [&](const auto& one) { return one.get() == &dialogue; });
    std::rotate(dialogues_.begin(), at, at + 1);
    return finish(dialogue.answer());
  }
  if (begun_ < dialogues_.size()) return begin_next();
  SentinelAnswer failures{.cause = Cause::not_connected};
  for (const auto& one : dialogues_) {
    if (one->stream().is_open()) return;  // this one may still answer
    (failures.error += failures.error.empty() ? "" : "; ") += one->answer().error;
    if (weight(one->answer().cause) > weight(failures.cause)) failures.cause = one->answer().cause;
  }
  finish(std::move(failures));
}

void SentinelQuery::finish(SentinelAnswer found) {
  const auto done = std::exchange(done_, nullptr);
  cancel();
  done(std::move(found));
}

Micros SentinelQuery::deadline() const {
  Micros first = begun_ < dialogues_.size() ? std::min(next_at_, limit_) : limit_;
  for (const auto& one : dialogues_)
    if (one->stream().is_open()) first = std::min(first, one->stream().deadline());
  return first;
}

void SentinelQuery::expire(Micros now) {
  // Check both conditions each time, since a Sentinel may fail in this loop. If there is another Sentinel, it
  // is asked, and begun_ grows. Otherwise the query ends, and done_ becomes empty.
  for (std::size_t i = 0; done_ && i < begun_; ++i) dialogues_[i]->stream().expire(now);
  if (done_ && begun_ < dialogues_.size() && now >= next_at_) begin_next();
}

void SentinelQuery::cancel() {
  done_ = nullptr;
  for (const auto& one : dialogues_) one->stream().close();
}

}  // namespace redlock::net
