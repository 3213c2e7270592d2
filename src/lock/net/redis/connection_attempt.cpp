// Makes one attempt to connect: finds the node's address, opens the socket, and performs the handshake.
#include <utility>

#include "lock/net/loop/clocks.h"
#include "lock/net/redis/connection.h"
#include "lock/net/redis/slot.h"

namespace redlock::net {

void Connection::attempt() {
  state_ = State::locating;
  locator_.locate([this](std::optional<Failure> failure) {
    if (failure) return go_down(std::move(*failure));
    if (login_.provider() == nullptr) return dial();
    state_ = State::awaiting_credentials;
    login_.provider()->get(locator_.address(), std::bind_front(&Connection::on_credentials, this));
  });
}

std::string Connection::delay() const {
  if (login_.provider() == nullptr) return {};
  return slot_ != nullptr && state_ == State::locating ? slot_->survey.delay() : login_.provider()->delay();
}

void Connection::on_credentials(std::optional<Failure> failure) {
  if (failure) return go_down(std::move(*failure));
  dial();
}

void Connection::dial() {
  state_ = State::dialing;
  dialer_.aim_at(locator_.address());
  attempt_limit_ = transport_clock() + shared_.connect_timeout;
  dialer_.dial(attempt_limit_, [this](Dialed dialed) { on_dialed(std::move(dialed)); });
  if (state_ == State::dialing) arm(dialer_.deadline());
}

void Connection::on_dialed(Dialed dialed) {
  if (!dialed.stream) {
    const Cause cause = dialed.timed_out ? Cause::connecting : Cause::not_connected;
    return go_down({unknown(cause), dialed.error, "cannot connect: " + dialed.error});
  }
  state_ = State::handshaking;
  stream_ = std::move(dialed.stream);
  if (url_.tls && !secure()) return;
  // Calls wait for the first attempt, so it keeps the connect timeout. Later handshakes may take longer.
  if (tried_)
    attempt_limit_ =
        std::max(attempt_limit_, transport_clock() + reconnect_.handshake_timeout(shared_.connect_timeout));
  stream_->on_drained([this] { shared_.iteration_end->request(); });
  stream_->read([this](std::string_view bytes) { on_bytes(bytes); },
                [this](int status) { on_ended(status); });
  arm(attempt_limit_);
  if (!url_.tls) log_in();
}

bool Connection::secure() {
  const auto context = shared_.tls.current();
  if (!context) {
    go_down({unknown(Cause::tls), context.error(), "TLS: " + context.error()});
    return false;
  }
  stream_->secure(std::make_unique<Tls>(*context, shared_.tls.options(), locator_.address().host),
                  [this] { log_in(); });
  return true;
}

void Connection::log_in() {
  auto hello = login_.begin(handshake_);
  if (!hello) return go_down(std::move(hello.error()));
  handshake_sent_ = transport_clock();
  hello_sent_ = read_clocks();
  write(*hello);
}

void Connection::on_handshake(const redis::Value& value) {
  switch (handshake_.on_value(value)) {
    case Handshake::Step::more:
      return;
    case Handshake::Step::ready:
      return on_ready();
    case Handshake::Step::refused:
      return on_handshake_failed();
    case Handshake::Step::protocol_error:
      return on_protocol_error("unexpected reply type during the handshake");
  }
}

void Connection::on_handshake_failed() {
  if (!login_.retry(handshake_, std::bind_front(&Connection::on_credentials, this)))
    return go_down(login_.failure_of(handshake_));
  state_ = State::awaiting_credentials;
  stream_.reset();
  decoder_ = redis::Decoder();
}

void Connection::on_ready() {
  if (slot_ != nullptr) {
    if (handshake_.member() != locator_.member()) {
      locator_.doubt_owner();
      return go_down({unknown(Cause::no_owner), "this address now belongs to another cluster member"});
    }
    slot_->watch.connected(handshake_.member());
  }
  state_ = State::up;
  tried_ = true;
  up_since_ = transport_clock();
  silence_.connected(up_since_);
  reconnect_.connected();
  pipeline_.rtt().sample(up_since_ - handshake_sent_);
  pipeline_.ask_by(handshake_.sections());
  if (leftover_ && leftover_->same_server(handshake_.identity())) {
    std::string resp;
    redis::append_command(resp, {"CLIENT", "KILL", "ID", std::to_string(leftover_->client_id)});
    pipeline_.push_silent(resp);
  }
  leftover_.reset();
  log_.connected(locator_.named(), handshake_.shortcomings());
  verification_ = handshake_.verification();
  verification_.reading.sent = hello_sent_;
  pipeline_.verified_at(hello_sent_);
  verification_.reading.received = read_clocks();
  up_event_due_ = true;
  shared_.iteration_end->request();
  locator_.connected();
  login_.on_accepted();
  renew_login();
}

void Connection::renew_login() {
  if (state_ == State::up) login_.renew(pipeline_, reconnect_.handshake_timeout(shared_.connect_timeout));
}

}  // namespace redlock::net
