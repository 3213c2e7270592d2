// Each query opens new connections to the Sentinels. Queries are rare, and a persistent connection would
// have to be monitored.
#include "lock/net/discovery/sentinel_query.h"

#include <algorithm>
#include <utility>

#include "lock/os/clocks.h"

namespace redlock::net {

using core::Micros;

namespace {

// If the Sentinels name no master, the query reports only the cause with the largest weight. A wrong password
// weighs most, since only people can correct it.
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

auto count_running(const std::vector<SentinelReplica>& replicas) {
  return std::ranges::count(replicas, true, &SentinelReplica::is_up);
}

}  // namespace

SentinelQuery::SentinelQuery(HostContext& shared, const NodeUrl& url, const std::function<void()>& moved,
                             SentinelDialogue::Topic topic)
    : shared_(shared), url_(url), moved_(moved) {
  for (const auto& sentinel : url.sentinels)
    dialogues_.push_back(std::make_unique<SentinelDialogue>(shared, url_, sentinel, topic, moved,
                                                            std::bind_front(&SentinelQuery::on_ended, this)));
}

void SentinelQuery::ask(Micros limit, Done done, Wait wait) {
  done_ = std::move(done);
  unanswered_ = dialogues_.size();
  ends_at_ = Micros::max();
  timeout_ = limit - os::transport_clock();
  straggler_timeout_ = timeout_ / (wait == Wait::brief ? 4 : 1);
  asks_servers_ = false;
  poll_ = redis::SentinelPoll(dialogues_.size());
  replicas_.reset();
  for (const auto& one : dialogues_)
    if (done_ && !asks_servers_) one->begin(limit);
}

void SentinelQuery::on_ended(SentinelDialogue& dialogue) {
  const SentinelAnswer& answer = dialogue.answer();
  if (answer.master) {
    const auto at = std::ranges::find_if(dialogues_, [&](const auto& one) { return one.get() == &dialogue; });
    poll_.add(static_cast<std::size_t>(at - dialogues_.begin()), *answer.master);
  } else if (answer.error.empty() &&
             (!replicas_ || count_running(answer.replicas) > count_running(*replicas_))) {
    replicas_ = answer.replicas;
  }
  if (--unanswered_ == 0 || poll_.is_decided(needs_majority_)) return end_poll();
  await_stragglers(poll_.choice() || replicas_);
}

// Clients without the guard send no verification, so for them no server can win a tie.
void SentinelQuery::end_poll() {
  const std::vector<NodeUrl::Endpoint> disputed = poll_.disputed();
  if (asks_servers_ || disputed.empty() || poll_.is_decided(needs_majority_)) return finish();
  for (const auto& one : dialogues_) one->stream().close();
  asks_servers_ = true;
  unanswered_ = disputed.size();
  await_stragglers(false);
  while (servers_.size() < disputed.size())
    servers_.push_back(std::make_unique<ServerQuery>(shared_, url_, moved_));
  const Micros limit = os::transport_clock() + timeout_;
  using enum ServerQuery::Topic;
  const auto topic = shared_.guarded || shared_.administers ? verified_master : master;
  for (std::size_t i = 0; i < disputed.size() && done_ && asks_servers_; ++i) {
    NodeUrl server = url_;
    server.transport = NodeUrl::Transport::tcp;
    server.host = disputed[i].host;
    server.port = disputed[i].port;
    servers_[i]->ask({std::move(server), topic, limit},
                     std::bind_front(&SentinelQuery::on_described, this, disputed[i]));
  }
}

void SentinelQuery::on_described(const NodeUrl::Endpoint& address, const Handshake* handshake) {
  if (handshake != nullptr)
    poll_.describe(address,
                   {redis::parse_server_id(handshake->identity().run_id),
                    redis::SentinelPoll::may_win_tie(handshake->verification().reading, shared_.deployment)});
  if (--unanswered_ == 0 || poll_.is_decided(needs_majority_)) return finish();
  await_stragglers(poll_.choice().has_value());
}

void SentinelQuery::await_stragglers(bool is_usable) {
  ends_at_ = is_usable ? std::min(ends_at_, os::transport_clock() + straggler_timeout_) : Micros::max();
  moved_();
}

void SentinelQuery::finish() {
  SentinelAnswer found{.replicas = replicas_.value_or(std::vector<SentinelReplica>())};
  if (const auto choice = poll_.choice()) {
    found = {.master = choice->address, .naming = choice->naming, .run_id = choice->run_id};
  } else if (!replicas_) {
    found = failures();
  }
  const auto done = std::exchange(done_, nullptr);
  cancel();
  done(std::move(found));
}

SentinelAnswer SentinelQuery::failures() const {
  SentinelAnswer all{.cause = Cause::not_connected};
  for (std::size_t i = 0; i < dialogues_.size(); ++i) {
    const SentinelAnswer& answer = dialogues_[i]->answer();
    all.error += i == 0 ? "" : "; ";
    all.error +=
        answer.master ? url_.sentinels[i].label() + " names " + answer.master->label() : answer.error;
    if (weight(answer.cause) > weight(all.cause)) all.cause = answer.cause;
  }
  return all;
}

Micros SentinelQuery::deadline() const {
  Micros first = ends_at_;
  for (const auto& one : dialogues_)
    if (one->stream().is_open()) first = std::min(first, one->stream().deadline());
  for (const auto& one : servers_)
    if (one->is_asking()) first = std::min(first, one->deadline());
  return first;
}

void SentinelQuery::expire(Micros now) {
  for (const auto& one : dialogues_)
    if (done_) one->stream().expire(now);  // which may end the query
  for (const auto& one : servers_)
    if (done_) one->expire(now);
  if (done_ && now >= ends_at_) end_poll();
}

void SentinelQuery::cancel() {
  done_ = nullptr;
  for (const auto& one : dialogues_) one->stream().close();
  for (const auto& one : servers_) one->cancel();
}

}  // namespace redlock::net
