#include "agent/server/request_parser.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace redlock::agent {
namespace {

unexpected<std::string> fault(std::string text) {
  return unexpected<std::string>("ERR Protocol error: " + std::move(text));
}

}  // namespace

// Returns the next line without its end, which is CR LF, or LF alone.
RequestParser::Line RequestParser::line() {
  const std::string_view rest = std::string_view(bytes_).substr(at_);
  const auto end = rest.find('\n');
  if (std::min(end, rest.size()) > kMaxLine) return fault("too big inline request");
  if (end == std::string_view::npos) return std::optional<std::string_view>();
  at_ += end + 1;
  const bool has_cr = end > 0 && rest[end - 1] == '\r';
  return rest.substr(0, end - (has_cr ? 1 : 0));
}

// Reads a line such as "*3" or "$5".
expected<std::optional<std::size_t>, std::string> RequestParser::length(char type, std::size_t most,
                                                                        const char* what) {
  const std::size_t before = at_;
  const auto read = line();
  if (!read) return unexpected<std::string>(read.error());
  if (!*read) return std::optional<std::size_t>();
  const std::string_view text = **read;
  std::size_t number = 0;
  const char* const end = text.data() + text.size();
  const bool has_type = !text.empty() && text.front() == type;
  if (!has_type) {
    at_ = before;
    return fault(std::string("expected '") + type + "'");
  }
  const auto parsed = std::from_chars(text.data() + 1, end, number);
  if (parsed.ec != std::errc{} || parsed.ptr != end || number > most)
    return fault(std::string("invalid ") + what);
  return number;
}

expected<std::optional<Words>, std::string> RequestParser::next() {
  while (missing_ == 0) {
    if (at_ == bytes_.size()) {
      drop_read();
      return std::optional<Words>();
    }
    if (bytes_[at_] != '*') {
      const auto read = line();
      if (!read) return unexpected<std::string>(read.error());
      if (!*read) return std::optional<Words>();
      if (auto words = typed(**read)) return words;
      continue;  // an empty line
    }
    const auto count = length('*', kMaxWords, "multibulk length");
    if (!count) return unexpected<std::string>(count.error());
    if (!*count) return std::optional<Words>();
    missing_ = **count;
    size_ = 0;
    words_.clear();
  }
  while (missing_ > 0) {
    const std::size_t begin = at_;
    const auto size = length('$', kMaxBytes - size_, "bulk length");
    if (!size) return unexpected<std::string>(size.error());
    if (!*size || bytes_.size() - at_ < **size + 2) {
      at_ = begin;
      drop_read();
      return std::optional<Words>();
    }
    words_.push_back(bytes_.substr(at_, **size));
    at_ += **size + 2;
    size_ += **size;
    --missing_;
  }
  drop_read();
  return std::exchange(words_, {});
}

// Words are separated by blanks. Quotes keep blanks inside a word.
std::optional<Words> RequestParser::typed(std::string_view line) {
  Words words;
  for (std::size_t i = 0; i < line.size();) {
    if (line[i] == ' ' || line[i] == '\t') {
      ++i;
      continue;
    }
    const bool quoted = line[i] == '"' || line[i] == '\'';
    const auto begin = i + (quoted ? 1 : 0);
    const auto end =
        std::min(quoted ? line.find(line[i], begin) : line.find_first_of(" \t", begin), line.size());
    words.emplace_back(line.substr(begin, end - begin));
    i = end + (quoted ? 1 : 0);
  }
  if (words.empty()) return std::nullopt;
  return words;
}

// Removes parsed bytes from the buffer. Many commands often arrive together, so to avoid moving the rest after each
// one, this waits until half of the buffer, or kMaxLine bytes, are parsed.
void RequestParser::drop_read() {
  if (at_ < bytes_.size() / 2 && at_ < kMaxLine) return;
  bytes_.erase(0, at_);
  at_ = 0;
  constexpr std::size_t kKept = 2048;  // the buffer capacity that an idle connection may keep
  if (bytes_.capacity() > kKept && bytes_.size() < bytes_.capacity() / 4) bytes_.shrink_to_fit();
}

}  // namespace redlock::agent
