#include "lock/config/text/url_parts.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cctype>
#include <charconv>

#include "lock/core/base/hex.h"

namespace redlock::options {
namespace {

constexpr std::size_t kMaxHostBytes = 253;  // the limit for a DNS name

int hex_value(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

bool is_ipv6(const std::string& host) {
  in6_addr address{};
  // A link-local address may end with the name of an interface: fe80::1%eth0. inet_pton() would refuse that,
  // so it gets only the part before the %.
  return inet_pton(AF_INET6, host.substr(0, host.find('%')).c_str(), &address) == 1 && host.back() != '%';
}

Fault parse_host(std::string_view text, bool bracketed, std::string& host) {
  if (auto fault = decode(text, "the host", host)) return fault;
  if (host.empty()) return "missing host";
  if (host.size() > kMaxHostBytes) return "the host name is longer than 253 bytes";
  const auto bad = [](char c) {
    return c <= ' ' || c > '~' || std::string_view("/@[]?#&=\\\"").find(c) != std::string_view::npos;
  };
  if (std::any_of(host.begin(), host.end(), bad)) return "invalid character in the host";
  if (bracketed) return is_ipv6(host) ? Fault{} : "invalid IPv6 address in brackets";
  if (host.find(':') != std::string::npos) return "an IPv6 address must be in brackets, as in //[::1]";
  return std::nullopt;
}

}  // namespace

Fault decode(std::string_view part, std::string_view what, std::string& out) {
  out.clear();
  for (std::size_t i = 0; i < part.size(); ++i) {
    if (part[i] != '%') {
      out += part[i];
      continue;
    }
    const int high = i + 2 < part.size() ? hex_value(part[i + 1]) : -1;
    const int low = i + 2 < part.size() ? hex_value(part[i + 2]) : -1;
    if (high < 0 || low < 0)
      return std::string(what) + ": % must be followed by two hexadecimal digits (encode a literal % as %25)";
    out += static_cast<char>(high * 16 + low);
    i += 2;
  }
  return std::nullopt;
}

std::string encoded(std::string_view text) {
  std::string result;
  for (const char& c : text) {
    const bool plain = std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '.' || c == '-' || c == '_';
    result += plain ? std::string(1, c) : '%' + core::hex({&c, 1});
  }
  return result;
}

std::optional<std::uint32_t> parse_number(std::string_view digits, std::uint32_t max) {
  std::uint32_t value = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (read.ec != std::errc{} || read.ptr != digits.data() + digits.size() || value > max) return std::nullopt;
  return value;
}

std::string lower(std::string_view text) {
  std::string out(text);
  std::transform(out.begin(), out.end(), out.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
  return out;
}

std::vector<std::string_view> split_at(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (auto end = text.find(separator); end != std::string_view::npos; end = text.find(separator)) {
    parts.push_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  parts.push_back(text);
  return parts;
}

bool has_word(std::string_view words, std::string_view word) {
  if (word.find(' ') != std::string_view::npos) return false;
  for (auto at = words.find(word); at != std::string_view::npos; at = words.find(word, at + 1)) {
    const auto end = at + word.size();
    if ((at == 0 || words[at - 1] == ' ') && (end == words.size() || words[end] == ' ')) return true;
  }
  return false;
}

std::optional<bool> truth_of(const std::string& plain) {
  if (has_word("true 1 on yes", plain)) return true;
  return has_word("false 0 off no", plain) ? std::optional(false) : std::nullopt;
}

Fault parse_login(std::string_view login, NodeUrl& url) {
  const auto colon = login.find(':');
  if (auto fault = decode(login.substr(0, colon), "the user", url.user)) return fault;
  if (colon == std::string_view::npos) {
    if (url.user.empty()) return "missing credentials before the @";
    return std::nullopt;
  }
  if (login.find(':', colon + 1) != std::string_view::npos)
    return "more than one ':' before the @; if the user name or password contains a colon, encode it as %3A";
  url.has_password = true;
  return decode(login.substr(colon + 1), "the password", url.password);
}

Fault take_login(std::string_view& authority, NodeUrl& url) {
  const auto at = authority.find('@');
  if (at == std::string_view::npos) return std::nullopt;
  if (auto fault = parse_login(authority.substr(0, at), url)) return fault;
  authority.remove_prefix(at + 1);
  if (authority.find('@') != std::string_view::npos)
    return "more than one @; if the user name or password contains an @, encode it as %40";
  return std::nullopt;
}

Fault parse_port(std::string_view digits, std::uint16_t& out) {
  const auto port = parse_number(digits, 65535);
  if (!port || *port == 0) return "the port must be a number from 1 to 65535";
  out = static_cast<std::uint16_t>(*port);
  return std::nullopt;
}

Fault parse_endpoint(std::string_view endpoint, NodeUrl::Endpoint& out) {
  std::string_view host = endpoint;
  std::string_view rest;
  const bool bracketed = endpoint.starts_with('[');
  if (bracketed) {
    const auto close = endpoint.find(']');
    if (close == std::string_view::npos) return "missing ] after the IPv6 address";
    host = endpoint.substr(1, close - 1);
    rest = endpoint.substr(close + 1);
    if (!rest.empty() && rest[0] != ':') return "expected ':' between ] and the port";
  } else if (const auto colon = endpoint.find(':'); colon != std::string_view::npos) {
    if (endpoint.find(':', colon + 1) != std::string_view::npos)
      return "more than one ':' in the address (an IPv6 address must be in brackets, as in //[::1])";
    host = endpoint.substr(0, colon);
    rest = endpoint.substr(colon);
  }
  if (auto fault = parse_host(host, bracketed, out.host)) return fault;
  if (rest.empty()) return std::nullopt;
  return parse_port(rest.substr(1), out.port);
}

bool is_host_and_port(std::string_view text) {
  const auto colon = text.find_last_not_of("0123456789");
  return colon != std::string_view::npos && colon + 1 < text.size() && text[colon] == ':' &&
         text.find_first_of("/@?#,;='\"") == std::string_view::npos && !lower(text).starts_with("sqlite:");
}

std::string_view after_authority(std::string_view text) {
  const auto end = text.find_first_of("/?#");
  return end == std::string_view::npos ? std::string_view{} : text.substr(end);
}

}  // namespace redlock::options
