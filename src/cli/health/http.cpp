#include "cli/health/http.h"

#include <algorithm>

namespace redlock::cli::http {
namespace {

// Returns the position after the empty line that ends the header, or npos. A line may end without \r.
std::size_t end_of_header(std::string_view bytes) {
  const auto after = [&](std::string_view end) {
    const auto at = bytes.find(end);
    return at == std::string_view::npos ? at : at + end.size();
  };
  return std::min(after("\n\r\n"), after("\n\n"));
}

std::string_view first_line(std::string_view bytes) {
  return bytes.substr(0, bytes.find_first_of("\r\n"));
}

std::string_view reason_of(int status) {
  switch (status) {
    case 200:
      return "OK";
    case 404:
      return "Not Found";
    case 405:
      return "Method Not Allowed";
    case 431:
      return "Request Header Fields Too Large";
    case 503:
      return "Service Unavailable";
    default:
      return "Bad Request";
  }
}

}  // namespace

std::optional<Request> parse_request(std::string_view bytes) {
  if (end_of_header(bytes.substr(0, kMaxMessage)) == std::string_view::npos)
    return bytes.size() < kMaxMessage ? std::nullopt : std::optional(Request{431});
  const std::string_view line = first_line(bytes);
  const auto first = line.find(' '), last = line.rfind(' ');
  if (first == last || !line.substr(last + 1).starts_with("HTTP/1.")) return Request{400};
  const std::string_view method = line.substr(0, first), target = line.substr(first + 1, last - first - 1);
  // OPTIONS is what HAProxy sends by default.
  if (method != "GET" && method != "HEAD" && method != "OPTIONS") return Request{405};
  return Request{0, method == "HEAD", std::string(target.substr(0, target.find('?')))};
}

std::string format_response(const Response& response, bool head) {
  return "HTTP/1.1 " + std::to_string(response.status) + " " + std::string(reason_of(response.status)) +
         "\r\nContent-Type: text/plain; charset=utf-8\r\nCache-Control: no-store\r\nAllow: GET, HEAD, OPTIONS"
         "\r\nConnection: close\r\nContent-Length: " +
         std::to_string(response.line.size() + 1) + "\r\n\r\n" + (head ? "" : response.line + "\n");
}

std::string format_request(std::string_view host, std::string_view path) {
  return "GET " + std::string(path) + " HTTP/1.0\r\nHost: " + std::string(host) + "\r\n\r\n";
}

std::optional<Response> parse_response(std::string_view bytes) {
  constexpr std::size_t kStatusAt = std::string_view("HTTP/1.1 ").size();
  constexpr std::size_t kMaxLine = 500;
  const std::size_t body = end_of_header(bytes);
  const std::string_view line = first_line(bytes);
  if (body == std::string_view::npos || !line.starts_with("HTTP/1.") || line.find(' ') != kStatusAt - 1)
    return std::nullopt;
  const std::string_view status = line.substr(kStatusAt, line.find(' ', kStatusAt) - kStatusAt);
  if (status.size() != 3 || status.find_first_not_of("0123456789") != std::string_view::npos)
    return std::nullopt;
  return Response{std::stoi(std::string(status)), std::string(first_line(bytes.substr(body, kMaxLine)))};
}

}  // namespace redlock::cli::http
