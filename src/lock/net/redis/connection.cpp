// All failures end in go_down(), so that one place gives requests their final answers and plans the next
// attempt.
#include "lock/net/redis/connection.h"

#include <utility>

#include "lock/config/node_mode.h"
#include "lock/config/node_url_list.h"
#include "lock/net/redis/slot.h"
#include "lock/os/clocks.h"
#include "lock/redis/guard_wire.h"

namespace redlock::net {

using core::Micros;
using core::Reply;

namespace {

// After a failed write, the client reads for this long. The server may have sent the reason before it closed
// the connection.
constexpr core::Millis kReadAfterFailure{100};

// Returns true for a push message that answers no request, such as a hand-over message. The reply to
// SUBSCRIBE is a push message, too, but it answers a request.
bool is_unsolicited(const redis::Value& value) {
  return value.type == redis::Value::Type::push &&
         (value.items.empty() ||
          (value.items.front().text != "subscribe" && value.items.front().text != "ssubscribe"));
}

// The slots of a cluster report the failures of its witnesses (cluster_survey.h), if these matter.
const NodeLog::Log& log_for(const HostContext& shared, const NodeUrl& url) {
  static const auto& none = *new NodeLog::Log;
  return url.transport == NodeUrl::Transport::cluster && url.tag.empty() ? none : shared.log;
}

// A command such as `init` needs no guard, but must know whether to await a majority of the Sentinels (S19).
bool may_write_first_mark(const HostContext& shared, const NodeUrl& url) {
  return shared.administers && url.transport == NodeUrl::Transport::sentinel &&
         options::mode_of(url) == options::Mode::standard;
}

}  // namespace

Connection::Connection(HostContext& shared, const NodeUrl& url, Events events, Slot* slot)
    : shared_(shared),
      events_(std::move(events)),
      url_(url),
      slot_(slot),
      log_(log_for(shared, url), url.label()),
      locator_(shared, url, slot, log_,
               {.moved = [this] { arm(locator_.deadline()); },
                .leave = [this](Failure failure) { go_down(std::move(failure)); }}),
      handshake_(url, events_.check || may_write_first_mark(shared, url)),
      pipeline_(shared.encoder, shared.min_node_timeout, locator_.watched(events_.reply),
                locator_.watched(events_.check), events_.verified),
      stream_(shared, {.moved = [this] { arm(stream_.deadline()); },
                       .opened = [this] { log_in(); },
                       .received = [this] { on_received(); },
                       .failed = [this](const StreamError& error) { on_stream_error(error); },
                       .drained = [this] { shared_.iteration_end->request(); }}),
      login_(shared, url_, [this] { renew_login(); }),
      silence_(shared, url_, locator_.address(),
               {[this](Micros at) { arm(at); }, [this] { check_timers_soon(); }}),
      recovery_(shared, locator_.address(),
                {[this](Micros at) { arm(at); }, [this] { check_timers_soon(); }}) {
  if (locator_.has_sentinels()) handshake_.want_master();
  if (shared.allows_cluster_members) handshake_.allow_cluster_member();
  pipeline_.set_tag(slot != nullptr ? slot->tag : redis::Tag());
  uv_timer_init(shared_.loop, &timer_);
  timer_.data = this;
  shared_.lifetime->add();
}

// ---- requests --------------------------------------------------------------------------------------------

void Connection::answer_later(LocalAnswer answer) {
  answers_.push_back(std::move(answer));
  shared_.iteration_end->request();
}

void Connection::send(const client::RequestTag& tag, const core::Request& request, std::string_view key,
                      Micros timeout_cap) {
  if (state_ == State::closed) return;
  if (!keeps_requests()) {
    if (state_ == State::waiting && hurried_retry_at_ < retry_at_) arm(retry_at_ = hurried_retry_at_);
    return answer_later({tag, down_reply_, down_text_, nullptr});
  }
  if (!pipeline_.has_room(request)) return answer_later({tag, unknown(Cause::backlog), {}, nullptr});
  pipeline_.push(tag, request, key, timeout_cap);
  if (state_ == State::up) shared_.iteration_end->request();
}

void Connection::raw(std::string_view resp, int replies, Micros timeout, std::function<void(RawAnswer)> done,
                     LateAnswer late, const redis::Script* script) {
  if (state_ == State::closed) return;
  auto call = std::make_unique<RawCall>(RawCall{{}, std::move(done), late, false, script});
  const Reply down = down_reply_.cause == Cause::connecting ? unknown(Cause::not_connected) : down_reply_;
  if (!keeps_requests()) return answer_later({{}, down, down_text_, std::move(call)});
  if (!pipeline_.has_room_for_raw()) return answer_later({{}, unknown(Cause::backlog), {}, std::move(call)});
  pipeline_.push_raw(resp, replies, timeout, std::move(call));
  if (state_ == State::up) shared_.iteration_end->request();
}

void Connection::drop_needless() {
  if (tried_ || unanswered() == 0 || !pipeline_.is_needless()) return;
  const core::Reply reply = unknown(Cause::not_connected);
  pipeline_.fail_all(reply, reply, std::nullopt, "the client was closed before the node replied", answers_);
  shared_.iteration_end->request();
}

// ---- the end of a loop iteration -------------------------------------------------------------------------

void Connection::check_timers() {
  if (!timer_due_ || state_ == State::closed) return;
  timer_due_ = false;
  const Micros now = os::transport_clock();
  switch (state_) {
    case State::locating:
      locator_.expire(now);
      if (state_ == State::locating) arm(locator_.deadline());
      break;
    case State::connecting:
      stream_.expire(now);
      if (state_ != State::connecting) return;
      if (recovery_.finds_recovered(now, tried_)) return connect(std::nullopt);
      arm(stream_.deadline());
      break;
    case State::waiting:
      if (now < retry_at_) return arm(retry_at_);
      return attempt();
    case State::up:
      if (write_failed_ && now >= *write_failed_ + kReadAfterFailure) return stream_.stop_reading();
      pipeline_.expire(now);
      if (state_ != State::up) return;
      locator_.expire(now);
      if (state_ != State::up) return;
      arm(locator_.deadline());
      if (silence_.finds_dead(now, pipeline_)) return on_dead();
      if (recovery_.finds_recovered(now, silence_.is_testing())) silence_.test(now);
      if (write_failed_) arm(*write_failed_ + kReadAfterFailure);
      arm(pipeline_.next_deadline());
      break;
    case State::idle:
    case State::awaiting_credentials:
    case State::closed:
      break;
  }
}

void Connection::deliver() {
  locator_.end_iteration();
  if (std::exchange(down_event_due_, false) && events_.down) events_.down();
  delivering_.swap(answers_);  // answers that callbacks add are delivered in the next iteration
  for (auto& answer : delivering_) {
    if (state_ == State::closed) break;
    if (!answer.raw) {
      events_.reply(answer.tag, answer.reply, answer.text);
      continue;
    }
    answer.raw->answer.cause = answer.reply.cause;
    answer.raw->answer.text = std::move(answer.text);
    const auto done = std::exchange(answer.raw->done, nullptr);
    done(std::move(answer.raw->answer));
  }
  delivering_.clear();
  if (std::exchange(up_event_due_, false))
    events_.up(redis::parse_server_id(handshake_.identity().run_id),
               events_.check ? &verification_ : nullptr);
}

void Connection::flush() {
  if (state_ != State::up) return;
  if (!pipeline_.out().empty()) {
    // Start the timeouts even if the kernel cannot accept the bytes yet. A node that does not read must time
    // out like a node that does not answer.
    pipeline_.sent(os::transport_clock());
    write(pipeline_.out());
    arm(pipeline_.next_deadline());
  }
  if (!stream_.has_write_failed() || write_failed_) return;
  write_failed_ = os::transport_clock();
  arm(*write_failed_ + kReadAfterFailure);
}

void Connection::write(std::string& out) {
  if (stream_.busy()) return;
  ++writes_;
  stream_.write(out);
}

// Makes the timer fire at `at` or earlier. Does nothing if `at` is empty.
void Connection::arm(std::optional<Micros> at) {
  // If the timer is already set to an earlier time, leave it. When it fires, check_timers() does what is due,
  // if anything, and calls arm() for the next time.
  if (!at || (armed_for_ && *armed_for_ <= *at)) return;
  armed_for_ = at;
  const auto on_timer = [](uv_timer_t* timer) noexcept {
    auto& self = *static_cast<Connection*>(timer->data);
    self.armed_for_.reset();
    self.check_timers_soon();
  };
  uv_timer_start(&timer_, on_timer, os::timer_ms(*at - os::transport_clock()), 0);
}

void Connection::check_timers_soon() {
  timer_due_ = true;
  shared_.iteration_end->request_after_poll();
}

// ---- connecting ------------------------------------------------------------------------------------------

void Connection::attempt() {
  state_ = State::locating;
  locator_.locate([this](std::optional<Failure> failure) {
    if (failure || login_.provider() == nullptr) return connect(std::move(failure));
    state_ = State::awaiting_credentials;
    login_.provider()->get(locator_.address(), std::bind_front(&Connection::connect, this));
  });
}

std::string Connection::delay() const {
  if (login_.provider() == nullptr) return {};
  return slot_ != nullptr && state_ == State::locating ? slot_->survey.delay() : login_.provider()->delay();
}

// `failure` says why the address or the credentials are not known.
void Connection::connect(std::optional<Failure> failure) {
  if (failure) return go_down(std::move(*failure));
  state_ = State::connecting;
  // Administration waits only for the first attempt, so it keeps the connect timeout.
  stream_.open(locator_.address(),
               os::transport_clock() + reconnect_.connect_timeout(shared_.connect_timeout),
               tried_ ? reconnect_.handshake_timeout(shared_.connect_timeout) : core::Millis{0});
}

void Connection::log_in() {
  auto hello = login_.begin(handshake_);
  if (!hello) return go_down(std::move(hello.error()));
  send_handshake(std::move(*hello));
}

void Connection::send_handshake(std::string commands) {
  handshake_sent_ = os::transport_clock();
  hello_sent_ = os::read_clocks();
  write(commands);
}

void Connection::on_handshake(const redis::Value& value) {
  options::has_reached_redis = has_reached_redis_ = true;
  const Handshake::Step step = handshake_.on_value(value);
  if (step == Handshake::Step::ready) return on_ready();
  if (step == Handshake::Step::again) return send_handshake(handshake_.verifier().commands());
  if (step == Handshake::Step::refused) return on_handshake_failed();
  if (step == Handshake::Step::protocol_error)
    on_protocol_error("unexpected reply type during the handshake");
}

void Connection::on_handshake_failed() {
  if (!login_.retry(handshake_, std::bind_front(&Connection::connect, this)))
    return go_down(login_.failure_of(handshake_));
  state_ = State::awaiting_credentials;
  stream_.close();
}

void Connection::on_ready() {
  if (!locator_.confirm_member(handshake_.member()))
    return go_down({unknown(Cause::no_owner), "this address now belongs to another cluster member"});
  if (handshake_.verifies() && locator_.must_locate_again(handshake_.verification())) {
    stream_.close();
    return attempt();
  }
  state_ = State::up;
  tried_ = true;
  up_since_ = os::transport_clock();
  silence_.connected(up_since_);
  recovery_.cancel();
  reconnect_.connected();
  pipeline_.rtt().sample(up_since_ - handshake_sent_);
  pipeline_.ask_by(handshake_.sections());
  verifier() = handshake_.verifier();
  if (leftover_ && leftover_->same_server(handshake_.identity()))
    pipeline_.push_silent(leftover_->kill_command());
  leftover_.reset();
  log_.connected(locator_.named(), handshake_.shortcomings());
  verification_ = handshake_.verification();
  verification_.reading.sent = hello_sent_;
  schedule().sent(hello_sent_);
  verification_.reading.received = os::read_clocks();
  up_event_due_ = true;
  shared_.iteration_end->request();
  locator_.connected(redis::parse_server_id(handshake_.identity().run_id));
  login_.on_accepted();
  renew_login();
}

void Connection::renew_login() {
  if (state_ == State::up) login_.renew(pipeline_, reconnect_.handshake_timeout(shared_.connect_timeout));
}

// ---- replies and failures --------------------------------------------------------------------------------

void Connection::on_received() {
  const Micros now = os::transport_clock();
  silence_.heard(now);
  while (state_ == State::connecting || state_ == State::up) {
    redis::Value& value = state_ == State::connecting ? value_ : pipeline_.slot();
    switch (stream_.next(value)) {
      case redis::Decoder::Status::need_more:
        if (!pipeline_.out().empty())
          shared_.iteration_end->request();  // the server lacks a script, and out() now has its full text
        return;
      case redis::Decoder::Status::broken:
        return on_protocol_error(stream_.problem());
      case redis::Decoder::Status::value:
        if (value.type == redis::Value::Type::error) redis::name_script_command(value.text);
        if (state_ == State::up) login_.on_reply(value);
        if (state_ == State::connecting) {
          on_handshake(value);
        } else if (is_unsolicited(value)) {
          if (!events_.heard || !events_.heard(value)) return on_protocol_error("unsolicited message");
        } else if (!pipeline_.accept(now) && state_ == State::up) {
          return on_protocol_error(pipeline_.problem());
        }
    }
  }
}

void Connection::on_stream_error(const StreamError& error) {
  using Kind = StreamError::Kind;
  const auto fail = [&](const char* step, const std::string& why) {
    go_down({unknown(error.cause), why, step + why});
  };
  if (error.cause == Cause::connecting) reconnect_.timed_out();
  if (error.kind == Kind::unreachable) return fail("cannot connect: ", error.text);
  if (error.kind == Kind::tls_setup) return fail("TLS: ", error.text);
  if (error.kind == Kind::timeout || error.kind == Kind::tls_timeout) {
    reconnect_.handshake_unanswered();
    return fail("", error.kind == Kind::timeout
                        ? "the handshake timed out"
                        : "the TLS handshake timed out; if this is not a TLS port, use redis://");
  }
  if (state_ == State::connecting && handshake_.turned_away()) return on_handshake_failed();
  if (error.kind == Kind::tls) return fail("TLS: ", error.text);
  if (error.kind == Kind::refused) return fail("refused: ", error.text);
  if (state_ == State::up) return fail("connection lost: ", error.text);
  if (handshake_.omit_client_commands(true)) return connect(std::nullopt);
  // A server that expects TLS closes an unencrypted connection without an answer. So does twemproxy, which
  // must stay refused: it would run a batch of locks on the shard of the first one.
  std::string why = error.text;
  if (handshake_.heard_nothing() && !url_.tls && !locator_.address().host.empty())
    why += " before any reply arrived; if the server uses TLS on this port, use rediss://";
  fail("connection lost during the handshake: ",
       why + "; a proxy must answer INFO, TIME and EVALSHA, which twemproxy does not");
}

void Connection::on_dead() {
  const std::string what =
      "this connection stopped responding although other connections to the server still work; a proxy, load "
      "balancer or router probably dropped it";
  stream_.reset_on_close();
  go_down({unknown(Cause::not_connected), what, "connection lost: " + what});
}

void Connection::on_protocol_error(const std::string& problem) {
  Failure failure(unknown(Cause::protocol), problem, "protocol error: " + problem);
  failure.protocol_error = true;
  go_down(std::move(failure));
}

void Connection::go_down(Failure failure) {
  const Micros now = os::transport_clock();
  const bool was_up = state_ == State::up;
  if (was_up && pipeline_.awaits_answers() && handshake_.identity().client_id != 0)
    leftover_ = handshake_.identity();
  // Keep an event that is still due: another attempt may fail before it is delivered.
  down_event_due_ = down_event_due_ || (was_up && !up_event_due_);
  if (const auto where = locator_.named(); !where.empty()) {
    failure.text.insert(0, where + ": ");
    failure.log_line.insert(0, where + ": ");
  }
  state_ = State::waiting;
  tried_ = true;
  stream_.close();
  locator_.cancel();
  silence_.cancel();
  recovery_.cancel();
  if (login_.provider()) login_.provider()->cancel();
  handshake_.omit_client_commands(false);
  write_failed_.reset();
  up_event_due_ = false;

  // The end of a connection does not show that its node is unavailable; the next attempt will.
  if (was_up && failure.reply.cause == Cause::not_connected) failure.reply.cause = Cause::connecting;
  const bool is_refused = was_up && failure.reply.cause != Cause::connecting;
  Reply when_not_sent = is_refused ? unknown(Cause::not_connected) : failure.reply;
  when_not_sent.nothing_sent = true;
  const auto front = failure.protocol_error ? std::optional(unknown(Cause::protocol)) : std::nullopt;
  pipeline_.fail_all(unknown(Cause::disconnected), when_not_sent, front, failure.text, answers_);
  shared_.iteration_end->request();
  down_reply_ = failure.reply;
  down_reply_.nothing_sent = true;
  down_text_ = std::move(failure.text);

  const bool lost = was_up && !failure.protocol_error;
  const std::uint64_t jitter = shared_.random.bits();
  const core::Millis wait =
      lost ? reconnect_.after_loss(now - up_since_, jitter) : reconnect_.after_failure(jitter);
  retry_at_ = now + wait;
  hurried_retry_at_ = now + Reconnect::hurried(wait, lost);
  arm(retry_at_);
  if (!failure.log_line.empty()) log_.down(failure.log_line, wait, now);
}

void Connection::close() {
  if (state_ == State::closed) return;
  state_ = State::closed;
  stream_.close();
  locator_.cancel();
  silence_.cancel();
  recovery_.cancel();
  login_.close();
  pipeline_.close();
  answers_.clear();
  up_event_due_ = false;
  uv_close(reinterpret_cast<uv_handle_t*>(&timer_), [](uv_handle_t* handle) noexcept {
    static_cast<Connection*>(handle->data)->shared_.lifetime->drop();
  });
}

}  // namespace redlock::net
