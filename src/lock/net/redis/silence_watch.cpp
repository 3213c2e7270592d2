#include "lock/net/redis/silence_watch.h"

#include <utility>

#include "lock/os/clocks.h"

namespace redlock::net {

SilenceWatch::SilenceWatch(HostContext& shared, const NodeUrl& node, const NodeUrl& server, Events events)
    : shared_(shared),
      server_(server),
      events_(std::move(events)),
      query_(shared, node, [this] { events_.check_at(query_.deadline()); }) {}

bool SilenceWatch::finds_dead(core::Micros now, Pipeline& pipeline) {
  query_.expire(now);
  if (is_testing()) events_.check_at(query_.deadline());
  if (!pipeline.awaits_answers()) return false;
  const core::Micros since = pipeline.awaits_since();
  const core::Micros timeout = pipeline.rtt().timeout(shared_.min_node_timeout, core::Micros::max());
  const client::Silence::Step step = silence_.next(now, since, timeout);
  if (step == client::Silence::Step::replace) return true;
  if (step == client::Silence::Step::ask) test(now);
  if (!is_testing()) events_.check_at(silence_.due(since, timeout));
  return false;
}

void SilenceWatch::test(core::Micros now) {
  silence_.asked(now);
  query_.ask({server_, ServerQuery::Topic::identity, now + shared_.connect_timeout,
              silence_.test_timeout(shared_.connect_timeout)},
             std::bind_front(&SilenceWatch::on_tested, this));
}

void SilenceWatch::on_tested(const Handshake* handshake) {
  const core::Micros now = os::transport_clock();
  handshake != nullptr ? silence_.answered(now) : silence_.unanswered(now, shared_.random.bits());
  events_.check_soon();
}

}  // namespace redlock::net
