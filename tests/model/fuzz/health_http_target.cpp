// Reads the requests and answers of health checks. A request is decided within its limit of bytes, and no
// later byte changes the decision. What we write, we can read again.
#include <string>

#include "cli/health/http.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {

void health_http(const std::uint8_t* data, std::size_t size) {
  namespace http = cli::http;
  const std::string bytes(text_of(data, size));
  const auto request = http::parse_request(bytes);
  const auto padded = http::parse_request(bytes + std::string(http::kMaxMessage, 'x'));
  FUZZ_CHECK(padded.has_value());
  if (request) {
    FUZZ_CHECK(request->refusal == padded->refusal && request->path == padded->path);
    FUZZ_CHECK(request->path.find_first_of("\r\n?") == std::string::npos);
  } else {
    FUZZ_CHECK(padded->refusal == 431);
  }
  const auto answer = http::parse_response(bytes);
  if (!answer) return;
  FUZZ_CHECK(answer->status >= 0 && answer->status <= 999);
  FUZZ_CHECK(answer->line.find_first_of("\r\n") == std::string::npos);
  if (answer->status < 100) return;
  const auto again = http::parse_response(http::format_response(*answer, false));
  FUZZ_CHECK(again && again->status == answer->status && again->line == answer->line);
}

}  // namespace redlock::fuzz
