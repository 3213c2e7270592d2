#include "agent/server/request_parser.h"

#include <algorithm>
#include <utility>

namespace redlock::agent {
namespace {

// Arguments are separated by spaces. Quotes keep spaces inside an argument.
Arguments split_inline(std::string_view line) {
  Arguments args;
  for (std::size_t i = 0; i < line.size();) {
    if (line[i] == ' ' || line[i] == '\t') {
      ++i;
      continue;
    }
    const bool quoted = line[i] == '"' || line[i] == '\'';
    const auto begin = i + (quoted ? 1 : 0);
    const auto end =
        std::min(quoted ? line.find(line[i], begin) : line.find_first_of(" \t", begin), line.size());
    args.emplace_back(line.substr(begin, end - begin));
    i = end + (quoted ? 1 : 0);
  }
  return args;
}

// Whether the line ends like "PUT /path HTTP/1.1". This covers every method, including those that are also
// commands, and requests without a Host header.
bool is_http_request_line(std::string_view line) {
  const std::size_t space = line.rfind(' ');
  if (space == std::string_view::npos) return false;
  const std::string_view version = line.substr(space + 1);
  return version == "HTTP/1.0" || version == "HTTP/1.1" || version == "HTTP/2.0";
}

// The two names at which Redis closes a connection. A header's value may follow its colon without a space.
bool is_http_word(const std::string& command) {
  const std::string start = upper(command.substr(0, 5));
  return start == "POST" || start == "HOST:";
}

}  // namespace

std::nullopt_t RequestParser::fail_as_http() {
  has_seen_http_ = true;
  return fail("unexpected HTTP request");
}

std::nullopt_t RequestParser::fail(const std::string& problem) {
  error_ = "ERR Protocol error: " + problem;
  return std::nullopt;
}

// Returns the next line without its end, which is CR LF, or LF alone.
std::optional<std::string_view> RequestParser::line() {
  const std::string_view rest = std::string_view(bytes_).substr(at_);
  const auto end = rest.find('\n');
  if (std::min(end, rest.size()) > kMaxLine) return fail("too big inline request");
  if (end == std::string_view::npos) return std::nullopt;
  at_ += end + 1;
  const bool has_cr = end > 0 && rest[end - 1] == '\r';
  return rest.substr(0, end - (has_cr ? 1 : 0));
}

// Reads a line such as "*3" or "$5".
std::optional<std::size_t> RequestParser::length(char type, std::size_t max, const char* what) {
  const auto text = line();
  if (!text) return std::nullopt;
  if (!text->starts_with(type)) return fail(std::string("expected '") + type + "'");
  const auto number = parse_number<std::size_t>(text->substr(1));
  if (!number || *number > max) return fail(std::string("invalid ") + what);
  return number;
}

expected<std::optional<Arguments>, std::string> RequestParser::next() {
  auto args = command();
  if (args && is_http_word(args->front())) fail_as_http();
  if (!error_.empty()) return unexpected<std::string>(error_);
  return args;
}

std::optional<Arguments> RequestParser::command() {
  while (missing_ == 0) {
    if (at_ == bytes_.size()) {
      drop_read();
      return std::nullopt;
    }
    if (bytes_[at_] != '*') {
      const auto text = line();
      if (!text) return std::nullopt;
      if (is_http_request_line(*text)) return fail_as_http();
      if (Arguments args = split_inline(*text); !args.empty()) return args;
      continue;  // an empty line
    }
    const auto count = length('*', kMaxArguments, "multibulk length");
    if (!count) return std::nullopt;
    missing_ = *count;
    size_ = 0;
    args_.clear();
  }
  for (; missing_ > 0; --missing_) {
    const std::size_t begin = at_;
    const auto size = length('$', kMaxBytes - size_, "bulk length");
    if (!size || bytes_.size() - at_ < *size + 2) {
      at_ = begin;
      drop_read();
      return std::nullopt;
    }
    args_.push_back(bytes_.substr(at_, *size));
    at_ += *size + 2;
    size_ += *size;
  }
  drop_read();
  return std::exchange(args_, {});
}

// Removes parsed bytes from the buffer. Many commands often arrive together, so to avoid moving the rest
// after each one, this waits until half of the buffer, or kMaxLine bytes, are parsed.
void RequestParser::drop_read() {
  if (at_ < bytes_.size() / 2 && at_ < kMaxLine) return;
  bytes_.erase(0, at_);
  at_ = 0;
  constexpr std::size_t kKept = 2048;  // the buffer capacity that an idle connection may keep
  if (bytes_.capacity() > kKept && bytes_.size() < bytes_.capacity() / 4) bytes_.shrink_to_fit();
}

std::size_t cost_of(const Arguments& args) {
  constexpr std::size_t kOfACommand = 1024;
  constexpr std::size_t kOfAnArgument = 96;
  constexpr std::size_t kOfAScript = 32U << 10U;
  std::size_t bytes = 0;
  for (const std::string& argument : args) bytes += kOfAnArgument + 2 * argument.size();
  const bool has_script =
      args.size() > 2 && args[0].size() <= 7 && upper(args[0].substr(0, 4)) == "EVAL" && args[1].size() != 40;
  return kOfACommand + bytes + (has_script ? kOfAScript + 8 * args[1].size() : 0);
}

}  // namespace redlock::agent
