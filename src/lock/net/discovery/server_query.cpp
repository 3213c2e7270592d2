#include "lock/net/discovery/server_query.h"

#include <utility>

#include "lock/net/discovery/begin_login.h"

namespace redlock::net {

ServerQuery::ServerQuery(HostContext& shared, const NodeUrl& node, std::function<void()> moved)
    : shared_(shared),
      node_(node),
      moved_(std::move(moved)),
      stream_(shared, {.moved = moved_,
                       .opened = [this] { log_in(); },
                       .received = [this] { on_received(); },
                       .failed = [this](const StreamError&) { finish(nullptr); }}) {}

void ServerQuery::ask(Question question, Done done) {
  cancel();
  done_ = std::move(done);
  question_ = std::move(question);
  const Topic topic = question_.topic;
  handshake_.emplace(question_.server, topic == Topic::verified_master);
  if (topic == Topic::replication) handshake_->want_replication();
  if (topic == Topic::master || topic == Topic::verified_master) handshake_->want_master();
  if (!NodeCredentials::are_needed(shared_, node_)) return connect();
  provider_ = std::make_unique<NodeCredentials>(shared_, node_, nullptr);
  provider_->get(question_.server,
                 [this](const std::optional<Failure>& failure) { failure ? finish(nullptr) : connect(); });
  moved_();
}

void ServerQuery::expire(core::Micros now) {
  if (stream_.is_open()) return stream_.expire(now);
  if (is_asking() && now >= question_.limit) finish(nullptr);
}

void ServerQuery::connect() {
  stream_.open(question_.server, question_.limit, question_.min_handshake);
}

void ServerQuery::log_in() {
  const Credentials* const provided = provider_ ? provider_->latest().get() : nullptr;
  auto hello = begin_login(shared_, question_.server, provided, *handshake_);
  if (!hello) return finish(nullptr);
  stream_.write(*hello);
}

void ServerQuery::on_received() {
  for (redis::Value reply; stream_.next(reply) == redis::Decoder::Status::value;) {
    const Handshake::Step step = handshake_->on_value(reply);
    if (step == Handshake::Step::again) {
      std::string commands = handshake_->verifier().commands();
      stream_.write(commands);
    } else if (step != Handshake::Step::more) {
      return finish(step == Handshake::Step::ready ? &*handshake_ : nullptr);
    }
  }
}

void ServerQuery::finish(const Handshake* handshake) {
  const Done done = std::exchange(done_, nullptr);
  cancel();
  done(handshake);
}

void ServerQuery::cancel() {
  done_ = nullptr;
  provider_.reset();
  stream_.close();
}

}  // namespace redlock::net
