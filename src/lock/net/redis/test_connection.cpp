#include "lock/net/redis/test_connection.h"

#include <utility>

#include "lock/os/clocks.h"

#include "lock/net/discovery/begin_login.h"

namespace redlock::net {

TestConnection::TestConnection(HostContext& shared, const NodeUrl& server, const Authenticator& login,
                               Events events)
    : shared_(shared),
      server_(server),
      login_(login),
      events_(std::move(events)),
      stream_(shared, {.moved = [this] { events_.check_at(stream_.deadline()); },
                       .opened = [this] { log_in(); },
                       .received = [this] { on_received(); },
                       .failed = [this](const StreamError&) { finish(false); }}) {}

bool TestConnection::finds_dead(core::Micros now, Pipeline& pipeline) {
  stream_.expire(now);
  if (stream_.is_open()) events_.check_at(stream_.deadline());
  if (!pipeline.awaits_answers()) return false;
  const core::Micros since = pipeline.awaits_since();
  const core::Micros timeout = pipeline.rtt().timeout(shared_.min_node_timeout, core::Micros::max());
  const client::Silence::Step step = silence_.next(now, since, timeout);
  if (step == client::Silence::Step::replace) return true;
  if (step == client::Silence::Step::ask) open(now);
  if (!stream_.is_open()) events_.check_at(silence_.due(since, timeout));
  return false;
}

void TestConnection::open(core::Micros now) {
  silence_.asked(now);
  if (login_.provider() != nullptr) credentials_ = login_.provider()->latest();
  stream_.open(server_, now + shared_.connect_timeout, silence_.test_timeout(shared_.connect_timeout));
}

void TestConnection::log_in() {
  auto hello = begin_login(shared_, server_, credentials_.get(), handshake_.emplace(server_));
  if (!hello) return finish(false);
  stream_.write(*hello);
}

void TestConnection::on_received() {
  for (redis::Value reply; stream_.next(reply) == redis::Decoder::Status::value;) {
    const auto step = handshake_->on_value(reply);
    if (step != Handshake::Step::more) return finish(step == Handshake::Step::ready);
  }
}

void TestConnection::finish(bool has_answered) {
  stream_.close();
  const core::Micros now = os::transport_clock();
  has_answered ? silence_.answered(now) : silence_.unanswered(now, shared_.random.bits());
  events_.check_soon();
}

}  // namespace redlock::net
