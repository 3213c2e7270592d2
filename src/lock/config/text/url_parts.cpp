#include "lock/config/text/url_parts.h"

#include <uv.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "lock/core/base/fields.h"
#include "lock/core/base/hex.h"

namespace redlock::options {
namespace {

constexpr std::size_t kMaxHostBytes = 253;  // the limit for a DNS name

bool is_ipv6(const std::string& host) {
  in6_addr address{};
  // A link-local address may end with the name of an interface: fe80::1%eth0.
  return uv_inet_pton(AF_INET6, host.substr(0, host.find('%')).c_str(), &address) == 0 && host.back() != '%';
}

ParseError parse_host(std::string_view text, bool bracketed, std::string& host) {
  if (auto error = decode(text, "the host", host)) return error;
  if (host.empty()) return "missing host";
  if (host.size() > kMaxHostBytes) return "the host name is longer than 253 bytes";
  const auto bad = [](char c) {
    return c <= ' ' || c > '~' || std::string_view("/@[](){}?#&=\\\"").find(c) != std::string_view::npos;
  };
  if (std::any_of(host.begin(), host.end(), bad)) return "invalid character in the host";
  if (bracketed) return is_ipv6(host) ? ParseError{} : "invalid IPv6 address in brackets";
  if (host.find(':') != std::string::npos) return "an IPv6 address must be in brackets, as in //[::1]";
  return std::nullopt;
}

}  // namespace

ParseError decode(std::string_view part, std::string_view what, std::string& out) {
  auto bytes = core::percent_decoded(part);
  if (!bytes)
    return std::string(what) + ": % must be followed by two hexadecimal digits (encode a literal % as %25)";
  out = std::move(*bytes);
  return std::nullopt;
}

std::string encoded(std::string_view text) {
  return core::percent_encoded(text, [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '.' || c == '-' || c == '_';
  });
}

std::optional<std::uint32_t> parse_number(std::string_view digits, std::uint32_t max) {
  const auto value = core::parse_number<std::uint32_t>(digits);
  return value <= max ? value : std::nullopt;
}

std::string lower(std::string_view text) {
  std::string out(text);
  std::transform(out.begin(), out.end(), out.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
  return out;
}

std::string plain_name(std::string_view name) {
  std::string plain = lower(name);
  std::erase_if(plain, [](char c) { return c == '-' || c == '_' || c == ' '; });
  return plain;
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

bool has_term(std::string_view terms, std::string_view term) {
  if (term.find(' ') != std::string_view::npos) return false;
  for (auto at = terms.find(term); at != std::string_view::npos; at = terms.find(term, at + 1)) {
    const auto end = at + term.size();
    if ((at == 0 || terms[at - 1] == ' ') && (end == terms.size() || terms[end] == ' ')) return true;
  }
  return false;
}

std::optional<bool> truth_of(const std::string& plain) {
  if (has_term("true 1 on yes", plain)) return true;
  return has_term("false 0 off no", plain) ? std::optional(false) : std::nullopt;
}

ParseError parse_login(std::string_view login, NodeUrl& url) {
  const auto colon = login.find(':');
  if (auto error = decode(login.substr(0, colon), "the user", url.user)) return error;
  if (colon == std::string_view::npos) {
    if (url.user.empty()) return "missing credentials before the @";
    return std::nullopt;
  }
  if (login.find(':', colon + 1) != std::string_view::npos)
    return "more than one ':' before the @; if the user name or password contains a colon, encode it as %3A";
  url.has_password = true;
  return decode(login.substr(colon + 1), "the password", url.password);
}

ParseError take_authority(std::string_view& text, std::string_view& hosts, NodeUrl& url,
                          const char* misplaced_at) {
  hosts = take_segment(text);
  if (text.find('@') != std::string_view::npos) return misplaced_at;
  const auto at = hosts.find('@');
  if (at == std::string_view::npos) return std::nullopt;
  if (auto error = parse_login(hosts.substr(0, at), url)) return error;
  hosts.remove_prefix(at + 1);
  if (hosts.find('@') != std::string_view::npos)
    return "more than one @; if the user name or password contains an @, encode it as %40";
  return std::nullopt;
}

ParseError parse_port(std::string_view digits, std::uint16_t& out) {
  const auto port = parse_number(digits, 65535);
  if (!port || *port == 0) return "the port must be a number from 1 to 65535";
  out = static_cast<std::uint16_t>(*port);
  return std::nullopt;
}

ParseError parse_endpoint(std::string_view endpoint, NodeUrl::Endpoint& out) {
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
  if (auto error = parse_host(host, bracketed, out.host)) return error;
  if (rest.empty()) return std::nullopt;
  return parse_port(rest.substr(1), out.port);
}

std::string canonical_address(const NodeUrl::Endpoint& endpoint) {
  auto host = lower(endpoint.host);
  in6_addr address{};
  if (host.find('%') == std::string::npos && uv_inet_pton(AF_INET6, host.c_str(), &address) == 0) {
    std::array<char, INET6_ADDRSTRLEN> text{};
    uv_inet_ntop(AF_INET6, &address, text.data(), text.size());
    host = text.data();
  }
  return host + ":" + std::to_string(endpoint.port);
}

bool is_host_and_port(std::string_view text) {
  const auto colon = text.find_last_not_of("0123456789");
  return colon != std::string_view::npos && colon + 1 < text.size() && text[colon] == ':' &&
         text.find_first_of("/@?#,;='\"") == std::string_view::npos && !lower(text).starts_with("sqlite:");
}

std::string_view take_segment(std::string_view& text) {
  const auto segment = text.substr(0, text.find_first_of("/?#"));
  text.remove_prefix(segment.size());
  return segment;
}

}  // namespace redlock::options
