// The client will request locks at the address that the Sentinel names. So a reply without a valid address is an error.
#include "lock/net/redis/sentinel_dialogue.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "lock/net/redis/handshake.h"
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
  std::uint16_t port = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), port);
  return read.ec == std::errc() && read.ptr == text.data() + text.size() ? port : std::uint16_t{0};
}

}  // namespace

std::string SentinelDialogue::begin() {
  return question(url_.sentinel_user);
}

std::string SentinelDialogue::again() {
  return question({});
}

std::string SentinelDialogue::question(std::string_view user) {
  at_ = 0;
  sent_user_ = !user.empty();
  lacks_users_ = false;
  master_ = {};
  replicas_.clear();
  cause_ = Cause::none;
  why_.clear();
  std::string out;
  if (sent_user_)
    redis::append_command(out, {"AUTH", user, url_.sentinel_password});
  else if (url_.has_sentinel_password)
    redis::append_command(out, {"AUTH", url_.sentinel_password});
  redis::append_command(
      out, {"SENTINEL", topic_ == Topic::master ? "get-master-addr-by-name" : "replicas", url_.master});
  return out;
}

SentinelDialogue::Step SentinelDialogue::on_value(const redis::Value& value) {
  const bool in_login = at_++ == 0 && url_.has_sentinel_password;
  if (value.type == Type::error) return on_error(value.text, in_login);
  if (!in_login) return topic_ == Topic::master ? on_address(value) : on_replicas(value);
  return value.type == Type::status ? Step::more : fail(Cause::protocol, "sent an invalid reply to AUTH");
}

SentinelDialogue::Step SentinelDialogue::on_error(std::string_view text, bool in_login) {
  const auto words = text_without(std::string(text), url_.sentinel_password);
  const Cause cause = redis::cause_of_error(text);
  // Such a Sentinel answers the question if it has no password. Otherwise it gets the password alone.
  if (in_login && sent_user_ && url_.sentinel_user == "default" &&
      text.starts_with("ERR wrong number of arguments")) {
    lacks_users_ = true;
    return Step::more;
  }
  if (lacks_users_ && cause == Cause::authentication) return Step::again;
  if (in_login)
    return fail(cause == Cause::other ? Cause::authentication : cause,
                "rejected the URL's sentinel_password: " + words);
  if (cause == Cause::authentication)
    return fail(cause, "requires a password (add ?sentinel_password=... to the URL): " + words);
  if (text.find("unknown command") != std::string_view::npos)
    return fail(Cause::other, "is not a Sentinel (the usual port is 26379): " + words);
  return fail(cause, "returned an error: " + words);
}

SentinelDialogue::Step SentinelDialogue::on_address(const redis::Value& value) {
  if (value.type == Type::nil)
    return fail(Cause::not_connected, "has no master named " + printable(url_.master));
  const bool two = value.type == Type::array && value.items.size() == 2 &&
                   value.items[0].type == Type::bulk && value.items[1].type == Type::bulk;
  if (!two) return fail(Cause::protocol, "returned no address");
  master_ = {value.items[0].text, port_of(value.items[1].text)};
  if (is_host(master_.host) && master_.port != 0) return Step::found;
  return fail(Cause::protocol, "returned an invalid address: \"" + redis::clean_text(value.items[0].text) +
                                   "\", port \"" + redis::clean_text(value.items[1].text) + "\"");
}

SentinelDialogue::Step SentinelDialogue::on_replicas(const redis::Value& value) {
  if (value.type != Type::array) return fail(Cause::protocol, "returned no list of replicas");
  for (const redis::Value& entry : value.items) {
    SentinelReplica& replica = replicas_.emplace_back();
    for (std::size_t i = 0; i + 1 < entry.items.size(); i += 2) {
      const std::string &name = entry.items[i].text, &text = entry.items[i + 1].text;
      if (name == "ip") replica.address.host = text;
      if (name == "port") replica.address.port = port_of(text);
      if (name == "flags") replica.is_up = text == "slave";  // without "s_down" or "disconnected"
    }
    if (!is_host(replica.address.host)) return fail(Cause::protocol, "returned a replica without an address");
  }
  return Step::found;
}

SentinelDialogue::Step SentinelDialogue::fail(Cause cause, std::string why) {
  cause_ = cause;
  why_ = std::move(why);
  return Step::failed;
}

}  // namespace redlock::net
