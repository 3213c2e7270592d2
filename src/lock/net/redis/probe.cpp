#include "lock/net/redis/probe.h"

#include <algorithm>
#include <utility>

#include "lock/net/loop/clocks.h"
#include "lock/net/redis/handshake.h"
#include "lock/net/redis/login.h"
#include "lock/redis/codec.h"

namespace redlock::net {

struct Probe::Dialogue {
  explicit Dialogue(const NodeUrl& url) : handshake(url) {}
  Handshake handshake;
  redis::Decoder decoder;
  redis::Value value;
};

Probe::Probe(HostContext& shared, const NodeUrl& url, std::function<void()> moved)
    : shared_(shared),
      url_(url),
      dialer_(shared.loop, *shared.lifetime, shared.read_buffer, url, std::move(moved)) {}

Probe::~Probe() = default;

void Probe::ask(const NodeUrl& server, core::Micros limit, core::Millis handshake_timeout, Done done) {
  cancel();
  limit_ = limit;
  handshake_timeout_ = handshake_timeout;
  host_ = server.host;
  done_ = std::move(done);
  dialer_.aim_at(server);
  dialer_.dial(limit, [this](Dialed dialed) { on_dialed(std::move(dialed)); });
}

void Probe::on_dialed(Dialed dialed) {
  if (!dialed.stream) return finish(false);
  stream_ = std::move(dialed.stream);
  limit_ = std::max(limit_, transport_clock() + handshake_timeout_);
  dialogue_ = std::make_unique<Dialogue>(url_);
  if (url_.tls) {
    const auto context = shared_.tls.current();
    if (!context) return finish(false);
    stream_->secure(std::make_unique<Tls>(*context, shared_.tls.options(), host_), [this] { log_in(); });
  }
  stream_->read([this](std::string_view bytes) { on_bytes(bytes); }, [this](int) { finish(false); });
  if (!url_.tls) log_in();
}

void Probe::log_in() {
  auto hello = begin_login(shared_, url_, login_.get(), dialogue_->handshake);
  if (!hello) return finish(false);
  stream_->write(*hello);
}

void Probe::on_bytes(std::string_view bytes) {
  dialogue_->decoder.feed(bytes);
  while (dialogue_->decoder.next(dialogue_->value) == redis::Decoder::Status::value) {
    const auto step = dialogue_->handshake.on_value(dialogue_->value);
    if (step != Handshake::Step::more) return finish(step == Handshake::Step::ready);
  }
}

void Probe::expire(core::Micros now) {
  if (!is_asking() || now < deadline()) return;
  if (stream_) return finish(false);
  dialer_.expire(now);
}

void Probe::cancel() {
  dialer_.stop();
  stream_.reset();
  dialogue_.reset();
  done_ = nullptr;
}

void Probe::finish(bool answers) {
  stream_.reset();
  dialogue_.reset();
  if (const auto done = std::exchange(done_, nullptr)) done(answers);
}

}  // namespace redlock::net
