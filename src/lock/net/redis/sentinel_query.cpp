// Each query opens new connections to the Sentinels. Queries are rare, and a connection that stays open would have to
// be monitored.
#include "lock/net/redis/sentinel_query.h"

#include <algorithm>
#include <utility>

#include "lock/net/loop/clocks.h"
#include "lock/net/socket/tls.h"

namespace redlock::net {

using core::Micros;

namespace {

NodeUrl address_of(const NodeUrl::Endpoint& sentinel) {
  NodeUrl url;
  url.host = sentinel.host;
  url.port = sentinel.port;
  return url;
}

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

struct SentinelQuery::Call {
  Call(HostContext& shared, const NodeUrl& url, const NodeUrl::Endpoint& endpoint,
       std::function<void()> moved, SentinelDialogue::Topic topic)
      : sentinel(endpoint),
        dialer(shared.loop, *shared.lifetime, shared.read_buffer, address_of(endpoint), std::move(moved)),
        dialogue(url, topic) {}

  const NodeUrl::Endpoint sentinel;
  Dialer dialer;
  SentinelDialogue dialogue;
  StreamPtr stream;
  redis::Decoder decoder;
  redis::Value value;
  bool open = false;  // this Sentinel was asked, and has not answered yet
  Cause cause = Cause::none;
  std::string why;
};

SentinelQuery::SentinelQuery(HostContext& shared, const NodeUrl& url, std::function<void()> moved,
                             SentinelDialogue::Topic topic)
    : shared_(shared), moved_(std::move(moved)), tls_(url.tls) {
  for (const auto& sentinel : url.sentinels)
    calls_.push_back(std::make_unique<Call>(
        shared, url, sentinel, [this] { moved_(); }, topic));
}

SentinelQuery::~SentinelQuery() = default;

void SentinelQuery::ask(Micros limit, Done done) {
  done_ = std::move(done);
  const Micros now = transport_clock();
  limit_ = limit;
  share_ = (limit - now) / static_cast<std::int64_t>(calls_.size());
  next_at_ = now;
  begun_ = 0;
  begin_next();
}

void SentinelQuery::begin_next() {
  Call& call = *calls_[begun_++];
  next_at_ = transport_clock() + share_;
  call.open = true;
  call.dialer.dial(limit_, [this, &call](Dialed dialed) { on_dialed(call, std::move(dialed)); });
  if (done_) moved_();
}

void SentinelQuery::on_dialed(Call& call, Dialed dialed) {
  if (!dialed.stream)
    return fail(call, dialed.timed_out ? Cause::connecting : Cause::not_connected,
                "cannot be reached: " + dialed.error);
  call.decoder = redis::Decoder();
  call.stream = std::move(dialed.stream);
  if (tls_) {
    const auto context = shared_.tls.current();
    if (!context) return fail(call, Cause::tls, "cannot be reached over TLS: " + context.error());
    call.stream->secure(std::make_unique<Tls>(*context, shared_.tls.options(), call.sentinel.host),
                        [this, &call] { say(call); });
  }
  call.stream->read([this, &call](std::string_view bytes) { on_bytes(call, bytes); },
                    [this, &call](int status) { on_ended(call, status); });
  if (!tls_) say(call);
}

// Sends the question. It fits into the buffer of any socket, so it is written at once. If the write fails,
// on_ended() gets the error.
void SentinelQuery::say(Call& call) {
  std::string question = call.dialogue.begin();
  call.stream->write(question);
}

void SentinelQuery::on_bytes(Call& call, std::string_view bytes) {
  call.decoder.feed(bytes);
  while (call.open) {
    switch (call.decoder.next(call.value)) {
      case redis::Decoder::Status::need_more:
        return;
      case redis::Decoder::Status::broken:
        return fail(call, Cause::protocol, "sent an invalid reply: " + call.decoder.problem());
      case redis::Decoder::Status::value:
        break;
    }
    switch (call.dialogue.on_value(call.value)) {
      case SentinelDialogue::Step::more:
        break;
      case SentinelDialogue::Step::again: {
        std::string question = call.dialogue.again();
        call.stream->write(question);
        break;
      }
      case SentinelDialogue::Step::found:
        return on_found(call);
      case SentinelDialogue::Step::failed:
        return fail(call, call.dialogue.cause(), call.dialogue.why());
    }
  }
}

void SentinelQuery::on_ended(Call& call, int status) {
  if (!call.open) return;
  if (const auto problem = call.stream->tls_problem(); !problem.empty()) {
    const Cause cause = call.stream->tls_cause();
    return fail(call, cause, (cause == Cause::tls ? "TLS: " : "refused the connection: ") + problem);
  }
  std::string why =
      status == UV_EOF ? "closed the connection" : std::string("failed: ") + uv_strerror(status);
  if (!tls_ && call.dialogue.heard_nothing())
    why += " before any reply arrived; if the Sentinel uses TLS on this port, use rediss+sentinel://";
  fail(call, Cause::not_connected, std::move(why));
}

void SentinelQuery::on_found(Call& call) {
  SentinelAnswer found;
  found.master = call.dialogue.master();
  found.replicas = call.dialogue.replicas();
  const auto at =
      std::find_if(calls_.begin(), calls_.end(), [&call](const auto& other) { return other.get() == &call; });
  std::rotate(calls_.begin(), at, at + 1);
  finish(std::move(found));
}

void SentinelQuery::fail(Call& call, Cause cause, std::string why) {
  call.open = false;
  call.cause = cause;
  call.why = std::move(why);
  call.stream.reset();
  if (begun_ < calls_.size()) return begin_next();
  if (std::none_of(calls_.begin(), calls_.end(), [](const auto& other) { return other->open; })) give_up();
}

void SentinelQuery::give_up() {
  SentinelAnswer found;
  found.cause = Cause::not_connected;
  for (const auto& call : calls_) {
    (found.error += found.error.empty() ? "" : "; ") += call->sentinel.label() + " " + call->why;
    if (weight(call->cause) > weight(found.cause)) found.cause = call->cause;
  }
  finish(std::move(found));
}

void SentinelQuery::finish(SentinelAnswer found) {
  const auto done = std::exchange(done_, nullptr);
  cancel();
  done(std::move(found));
}

Micros SentinelQuery::deadline() const {
  Micros first = begun_ < calls_.size() ? std::min(next_at_, limit_) : limit_;
  for (const auto& call : calls_)
    if (call->open && !call->stream) first = std::min(first, call->dialer.deadline());
  return first;
}

void SentinelQuery::expire(Micros now) {
  // Check both conditions each time, since a Sentinel may fail in this loop. If there is another Sentinel, it
  // is asked, and begun_ grows. Otherwise the query ends, and done_ becomes empty.
  for (std::size_t i = 0; done_ && i < begun_; ++i) {
    Call& call = *calls_[i];
    if (call.open && !call.stream)
      call.dialer.expire(now);
    else if (call.open && now >= limit_)
      fail(call, Cause::connecting,
           call.stream->is_securing()
               ? "timed out during the TLS handshake; if this is not a TLS port, use redis+sentinel://"
               : "is not responding");
  }
  if (done_ && begun_ < calls_.size() && now >= next_at_) begin_next();
}

void SentinelQuery::cancel() {
  done_ = nullptr;
  for (auto& call : calls_) {
    call->open = false;
    call->dialer.stop();
    call->stream.reset();
  }
}

}  // namespace redlock::net
