// The little HTTP that health checks and metrics need: one request without a body, and a response in plain
// text.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace redlock::cli::http {

// Neither side reads more than this.
inline constexpr std::size_t kMaxMessage = 8192;

struct Request {
  int refusal = 0;  // the status code to answer with if the request is not understood
  bool head = false;
  std::string path{};  // without its query
};

struct Response {
  int status = 0;
  std::string line;  // the body without its final line break; parse_response() keeps only the first line
};

// Returns nothing while more bytes are needed.
std::optional<Request> parse_request(std::string_view bytes);
std::string format_response(const Response& response, bool head);

// `host` and `path` must have no spaces or control characters.
std::string format_request(std::string_view host, std::string_view path);
// Returns nothing if the bytes do not begin with a whole header of HTTP. The line may have any other bytes.
std::optional<Response> parse_response(std::string_view bytes);

}  // namespace redlock::cli::http
