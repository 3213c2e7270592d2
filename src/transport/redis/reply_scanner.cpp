// The scanner accepts everything that Redis sends after HELLO 3, the command that turns on RESP3. RESP3 has more types
// (blob errors, attributes, streamed strings). These are refused, since no release of Redis has sent them.
#include "redis/reply_scanner.h"

#include <algorithm>
#include <charconv>
#include <cstring>
#include <optional>
#include <utility>

namespace redlock::redis {
namespace {

constexpr std::string_view kLineEnd = "\r\n";

// Rejects a plus sign and leading zeros, as Redis does.
std::optional<long long> parse_integer(std::string_view digits) {
  if (digits.starts_with("-0") || (digits.starts_with('0') && digits.size() > 1)) return std::nullopt;
  long long value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (error != std::errc{} || end != digits.data() + digits.size()) return std::nullopt;
  return value;
}

// Returns where the line ends. This loop is used because std::string_view::find_first_of calls memchr for
// every byte, which would cost more than the rest of the scan.
std::size_t find_line_end(std::string_view bytes, std::size_t from) {
  while (from < bytes.size() && bytes[from] != '\r' && bytes[from] != '\n') ++from;
  return from < bytes.size() ? from : std::string_view::npos;
}

std::string not_resp(std::string_view bytes) {
  if (bytes[0] == '!' || bytes[0] == '|')
    return std::string("the server sent an unsupported RESP3 type ('") + bytes[0] + "')";
  // These bytes begin a TLS record: an alert (21) or a handshake (22), of version 3.x.
  if ((bytes[0] == 21 || bytes[0] == 22) && bytes.size() > 1 && bytes[1] == 3)
    return "the server expects TLS on this port; use rediss://";
  const auto start = bytes.substr(0, std::min<std::size_t>(bytes.find_first_of(kLineEnd), 60));
  return "the server does not speak RESP; it sent \"" + clean_text(start) + "\"";
}

}  // namespace

void ReplyScanner::restart() {
  at_ = searched_ = bulk_end_ = items_ = 0;
  open_.clear();
}

ReplyScanner::Status ReplyScanner::scan(std::string_view bytes) {
  while (true) {
    auto status = Status::need_more;
    if (bulk_end_ == 0) {
      if (at_ < bytes.size()) status = scan_line(bytes);
    } else if (bytes.size() >= bulk_end_) {
      if (bytes.substr(bulk_end_ - kLineEnd.size(), kLineEnd.size()) != kLineEnd)
        return broken("string exceeds its declared length");
      status = item_ends(std::exchange(bulk_end_, 0));
    }
    if (status == Status::broken) return status;
    if (status == Status::need_more) {
      if (bytes.size() > limits_.max_buffered_bytes) return broken("reply too long");
      return status;
    }
    if (open_.empty() && bulk_end_ == 0) return Status::whole;
  }
}

// Reads one line. It is either a complete item, or the header of a bulk string or an array.
ReplyScanner::Status ReplyScanner::scan_line(std::string_view bytes) {
  const char type = bytes[at_];
  if (std::string_view("+-:$*_#,(=%~>").find(type) == std::string_view::npos)
    return broken(not_resp(bytes.substr(at_)));
  const auto from = std::max(searched_, at_ + 1);
  const auto end = find_line_end(bytes, from);
  const auto line = bytes.substr(at_ + 1, (end == std::string_view::npos ? bytes.size() : end) - at_ - 1);
  if (line.size() > limits_.max_line_bytes) return broken("line too long");
  if (end == std::string_view::npos || end + 1 == bytes.size()) {
    if (end != std::string_view::npos && bytes[end] == '\n')
      return broken("line feed without carriage return");
    searched_ = end == std::string_view::npos ? bytes.size() : end;
    return Status::need_more;
  }
  if (bytes[end] != '\r' || bytes[end + 1] != '\n') return broken("invalid line ending");
  return header(type, line, end + kLineEnd.size());
}

ReplyScanner::Status ReplyScanner::header(char type, std::string_view line, std::size_t next) {
  if (type == '+' || type == '-') return item_ends(next);
  if (type == ':') return parse_integer(line) ? item_ends(next) : broken("invalid RESP integer");
  const bool is_string = type == '$' || type == '=';
  if (!is_string && std::string_view("*%~>").find(type) == std::string_view::npos)
    return simple(type, line, next);
  const auto length = parse_integer(line);
  const bool may_be_nil = type == '$' || type == '*';
  if (!length || *length < (may_be_nil ? -1 : 0))
    return broken("invalid length: \"" + clean_text(line.substr(0, 40)) + "\"");
  if (*length == -1) return item_ends(next);
  const auto size = static_cast<std::size_t>(*length);
  return is_string ? string(type, size, next) : array(type, size, next);
}

ReplyScanner::Status ReplyScanner::simple(char type, std::string_view line, std::size_t next) {
  if (type == '_' && !line.empty()) return broken("invalid null value");
  if (type == '#' && line != "t" && line != "f") return broken("invalid boolean value");
  return item_ends(next);
}

ReplyScanner::Status ReplyScanner::string(char type, std::size_t size, std::size_t next) {
  if (size > limits_.max_bulk_bytes) return broken("string too long");
  bulk_end_ = next + size + kLineEnd.size();
  if (bulk_end_ > limits_.max_buffered_bytes) return broken("reply too long");
  if (type == '=' && size < kVerbatimPrefixBytes) return broken("verbatim string too short");
  return Status::whole;
}

ReplyScanner::Status ReplyScanner::array(char type, std::size_t size, std::size_t next) {
  if (static_cast<int>(open_.size()) == limits_.max_depth) return broken("arrays nested too deeply");
  if (type == '>' && !open_.empty()) return broken("push message inside a reply");
  const std::size_t items = type == '%' ? 2 * std::min(size, limits_.max_array_items) : size;
  if (items == 0) return item_ends(next);
  if (items > limits_.max_array_items - items_) return broken("too many array elements");
  items_ += items;
  open_.push_back(items);
  at_ = searched_ = next;
  return Status::whole;
}

ReplyScanner::Status ReplyScanner::item_ends(std::size_t at) {
  at_ = searched_ = at;
  if (at_ > limits_.max_buffered_bytes) return broken("reply too long");
  while (!open_.empty() && --open_.back() == 0) open_.pop_back();
  return Status::whole;
}

ReplyScanner::Status ReplyScanner::broken(std::string problem) {
  problem_ = std::move(problem);
  return Status::broken;
}

}  // namespace redlock::redis
