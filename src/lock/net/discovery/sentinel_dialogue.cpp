// The client will request locks at the address that the Sentinel names. So a reply without a valid address is
// an error.
#include "lock/net/discovery/sentinel_dialogue.h"

#include <algorithm>
#include <utility>

#include "lock/net/discovery/handshake.h"
#include "lock/redis/info.h"
#include "redlock/name.h"

namespace redlock::net {
namespace {

using Type = redis::Value::Type;

constexpr std::size_t kMaxHostBytes = 253;

bool is_host(std::string_view text) {
  return !text.empty() && text.size() <= kMaxHostBytes &&
         std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~'; });
}

std::uint16_t port_of(std::string_view text) {
  return redis::parse_number<std::uint16_t>(text).value_or(0);
}

}  // namespace

SentinelDialogue::SentinelDialogue(StreamContext& context, const NodeUrl& url, NodeUrl::Endpoint sentinel,
                                   Topic topic, std::function<void()> moved, Ended ended)
    : url_(url),
      sentinel_(std::move(sentinel)),
      topic_(topic),
      ended_(std::move(ended)),
      stream_(context, {.moved = std::move(moved),
                        .opened = [this] { ask(url_.sentinel_user); },
                        .received = [this] { on_received(); },
                        .failed = [this](const StreamError& error) { on_stream_error(error); }}) {}

void SentinelDialogue::begin(core::Micros limit) {
  NodeUrl server;
  server.host = sentinel_.host;
  server.port = sentinel_.port;
  server.tls = url_.tls;
  stream_.open(server, limit);
}

// The question fits into the buffer of any socket, so it is written at once.
void SentinelDialogue::ask(std::string_view user) {
  replies_ = 0;
  sent_user_ = !user.empty();
  lacks_users_ = false;
  std::string out;
  if (sent_user_)
    redis::append_command(out, {"AUTH", user, url_.sentinel_password});
  else if (url_.has_sentinel_password)
    redis::append_command(out, {"AUTH", url_.sentinel_password});
  redis::append_command(
      out, {"SENTINEL", topic_ == Topic::master ? "get-master-addr-by-name" : "replicas", url_.master});
  stream_.write(out);
}

void SentinelDialogue::on_received() {
  for (redis::Value reply; stream_.is_connected(); on_reply(reply)) {
    const auto status = stream_.next(reply);
    if (status == redis::Decoder::Status::need_more) return;
    if (status == redis::Decoder::Status::broken)
      return fail(Cause::protocol, "sent an invalid reply: " + stream_.problem());
  }
}

void SentinelDialogue::on_reply(const redis::Value& reply) {
  const bool in_login = replies_++ == 0 && url_.has_sentinel_password;
  if (reply.type == Type::error) return on_error(reply.text, in_login);
  if (!in_login) return topic_ == Topic::master ? on_address(reply) : on_replicas(reply);
  if (reply.type != Type::status) fail(Cause::protocol, "sent an invalid reply to AUTH");
}

void SentinelDialogue::on_error(std::string_view text, bool in_login) {
  const auto quoted = text_without(std::string(text), url_.sentinel_password);
  const Cause cause = redis::cause_of_error(text);
  // Such a Sentinel answers the question if it has no password. Otherwise it gets the password alone.
  if (in_login && sent_user_ && url_.sentinel_user == "default" &&
      text.starts_with("ERR wrong number of arguments")) {
    lacks_users_ = true;
    return;
  }
  if (lacks_users_ && cause == Cause::authentication) return ask({});
  if (in_login)
    return fail(cause == Cause::other ? Cause::authentication : cause,
                "rejected the URL's sentinel_password: " + quoted);
  if (cause == Cause::authentication)
    return fail(cause, "requires a password (add ?sentinel_password=... to the URL): " + quoted);
  if (text.find("unknown command") != std::string_view::npos)
    return fail(Cause::other, "is not a Sentinel (the usual port is 26379): " + quoted);
  fail(cause, "returned an error: " + quoted);
}

void SentinelDialogue::on_address(const redis::Value& reply) {
  if (reply.type == Type::nil)
    return fail(Cause::not_connected, "has no master named " + printable(url_.master));
  const bool two = reply.type == Type::array && reply.items.size() == 2 &&
                   reply.items[0].type == Type::bulk && reply.items[1].type == Type::bulk;
  if (!two) return fail(Cause::protocol, "returned no address");
  const NodeUrl::Endpoint master{reply.items[0].text, port_of(reply.items[1].text)};
  if (is_host(master.host) && master.port != 0) return end({.master = master});
  fail(Cause::protocol, "returned an invalid address: \"" + redis::clean_text(master.host) + "\", port \"" +
                            redis::clean_text(reply.items[1].text) + "\"");
}

void SentinelDialogue::on_replicas(const redis::Value& reply) {
  if (reply.type != Type::array) return fail(Cause::protocol, "returned no list of replicas");
  SentinelAnswer found;
  for (const redis::Value& entry : reply.items) {
    SentinelReplica& replica = found.replicas.emplace_back();
    for (std::size_t i = 0; i + 1 < entry.items.size(); i += 2) {
      const std::string &name = entry.items[i].text, &text = entry.items[i + 1].text;
      if (name == "ip") replica.address.host = text;
      if (name == "port") replica.address.port = port_of(text);
      if (name == "runid") replica.run_id = text;
      if (name == "flags") replica.is_up = text == "slave";  // without "s_down" or "disconnected"
    }
    if (!is_host(replica.address.host)) return fail(Cause::protocol, "returned a replica without an address");
  }
  end(std::move(found));
}

void SentinelDialogue::on_stream_error(const StreamError& error) {
  const std::string hint =
      url_.tls || replies_ > 0
          ? ""
          : " before any reply arrived; if the Sentinel uses TLS on this port, use rediss+sentinel://";
  switch (error.kind) {
    case StreamError::Kind::unreachable:
      return fail(error.cause, "cannot be reached: " + error.text);
    case StreamError::Kind::tls_setup:
      return fail(error.cause, "cannot be reached over TLS: " + error.text);
    case StreamError::Kind::tls:
      return fail(error.cause, "TLS: " + error.text);
    case StreamError::Kind::refused:
      return fail(error.cause, "refused the connection: " + error.text);
    case StreamError::Kind::closed:
      return fail(error.cause, "closed the connection" + hint);
    case StreamError::Kind::broken:
      return fail(error.cause, "failed: " + error.text + hint);
    case StreamError::Kind::tls_timeout:
      return fail(error.cause,
                  "timed out during the TLS handshake; if this is not a TLS port, use redis+sentinel://");
    case StreamError::Kind::timeout:
      return fail(error.cause, "is not responding");
  }
}

void SentinelDialogue::fail(Cause cause, const std::string& why) {
  end({.cause = cause, .error = sentinel_.label() + " " + why});
}

void SentinelDialogue::end(SentinelAnswer answer) {
  stream_.close();
  answer_ = std::move(answer);
  ended_(*this);
}

}  // namespace redlock::net
