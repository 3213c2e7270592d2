// The scanner accepts everything that Redis sends after HELLO 3, the command that turns on RESP3. RESP3 has
// more types (blob errors, attributes, streamed strings). These are refused, since no release of Redis has
// sent them.
#include "lock/redis/reply_scanner.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <utility>

namespace redlock::redis {
namespace {

constexpr std::string_view kLineEnd = "\r\n";

enum class Kind : std::uint8_t { unknown, scalar, resp3_scalar, string, array };

constexpr auto kKinds = [] {
  std::array<Kind, 256> kinds{};
  for (const unsigned char type : {'+', '-', ':'}) kinds[type] = Kind::scalar;
  for (const unsigned char type : {'_', '#', ',', '('}) kinds[type] = Kind::resp3_scalar;
  for (const unsigned char type : {'$', '='}) kinds[type] = Kind::string;
  for (const unsigned char type : {'*', '%', '~', '>'}) kinds[type] = Kind::array;
  return kinds;
}();

// Rejects signs and leading zeros, as hiredis does. A longer number than 19 digits would overflow.
std::optional<std::uint64_t> parse_length(std::string_view digits) {
  if (digits.empty() || digits.size() > 19 || (digits[0] == '0' && digits.size() > 1)) return std::nullopt;
  std::uint64_t length = 0;
  for (const char digit : digits) {
    if (digit < '0' || digit > '9') return std::nullopt;
    length = length * 10 + static_cast<std::uint64_t>(digit - '0');
  }
  return length;
}

// Returns where the line ends, or the size of `bytes`. This is a loop because std::string_view::find_first_of
// calls memchr for every byte, which would cost more than the rest of the scan.
std::size_t find_line_end(std::string_view bytes, std::size_t from) {
  while (from < bytes.size() && bytes[from] != '\r' && bytes[from] != '\n') ++from;
  return from;
}

std::string not_resp(std::string_view bytes) {
  if (bytes[0] == '!' || bytes[0] == '|')
    return std::string("the server sent an unsupported RESP3 type ('")
        .append(bytes.substr(0, 1))
        .append("')");
  // These bytes begin a TLS record: an alert (21) or a handshake (22), of version 3.x.
  if ((bytes[0] == 21 || bytes[0] == 22) && bytes.size() > 1 && bytes[1] == 3)
    return "the server expects TLS on this port; use rediss://";
  const auto start = bytes.substr(0, std::min<std::size_t>(bytes.find_first_of(kLineEnd), 60));
  return "the server does not speak RESP; it sent \"" + clean_text(start) + "\"";
}

}  // namespace

ReplyScanner::Status ReplyScanner::scan(std::string_view bytes) {
  while (true) {
    auto status = Status::need_more;
    if (bulk_end_ == 0) {
      if (at_ < bytes.size()) status = scan_line(bytes);
    } else if (bytes.size() >= bulk_end_) {
      if (bytes[bulk_end_ - 2] != '\r' || bytes[bulk_end_ - 1] != '\n')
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
  const Kind kind = kKinds[static_cast<unsigned char>(type)];
  if (kind == Kind::unknown) return broken(not_resp(bytes.substr(at_)));
  const auto end = find_line_end(bytes, std::max(searched_, at_ + 1));
  const std::string_view line(bytes.data() + at_ + 1, end - at_ - 1);
  if (line.size() > limits_.max_line_bytes) return broken("line too long");
  if (end < bytes.size() && bytes[end] == '\n') return broken("line feed without carriage return");
  const auto next = end + kLineEnd.size();
  if (next > bytes.size()) {
    searched_ = end;
    return Status::need_more;
  }
  if (bytes[end + 1] != '\n') return broken("invalid line ending");

  if (kind == Kind::scalar) return item_ends(next);
  if (kind == Kind::resp3_scalar) return resp3_scalar(type, line, next);
  if (const auto length = parse_length(line))
    return kind == Kind::string ? string(type, *length, next) : array(type, *length, next);
  if ((type == '$' || type == '*') && line == "-1") return item_ends(next);
  return broken("invalid length: \"" + clean_text(line.substr(0, 40)) + "\"");
}

ReplyScanner::Status ReplyScanner::resp3_scalar(char type, std::string_view line, std::size_t next) {
  if (type == '_') {
    if (!line.empty()) return broken("invalid null value");
    replace(1, "$-1");
  } else if (type == '#') {
    if (line != "t" && line != "f") return broken("invalid boolean value");
    replace(2, line == "t" ? ":1" : ":0");
  } else {
    replace(1, "+");
  }
  return item_ends(next);
}

ReplyScanner::Status ReplyScanner::string(char type, std::size_t size, std::size_t next) {
  constexpr std::size_t kFormatBytes = std::string_view("txt:").size();  // at the start of a verbatim string
  if (size > limits_.max_bulk_bytes) return broken("string too long");
  bulk_end_ = next + size + kLineEnd.size();
  if (bulk_end_ > limits_.max_buffered_bytes) return broken("reply too long");
  if (type == '$') return Status::whole;
  if (size < kFormatBytes) return broken("verbatim string too short");
  replace(next + kFormatBytes - at_, "$" + std::to_string(size - kFormatBytes) + "\r\n");
  return Status::whole;
}

ReplyScanner::Status ReplyScanner::array(char type, std::size_t size, std::size_t next) {
  if (static_cast<int>(open_.size()) == limits_.max_depth) return broken("arrays nested too deeply");
  if (type == '>' && !open_.empty()) return broken("push message inside a reply");
  const std::size_t items = type == '%' ? 2 * std::min(size, limits_.max_array_items) : size;
  if (items > limits_.max_array_items - items_) return broken("too many array elements");
  if (type != '*') replace(next - at_, "*" + std::to_string(items) + "\r\n");
  if (items == 0) return item_ends(next);
  items_ += items;
  open_.push_back(items);
  at_ = searched_ = next;
  return Status::whole;
}

// Makes hiredis read `text` instead of the first `size` bytes of the current item.
void ReplyScanner::replace(std::size_t size, std::string_view text) {
  replacements_.push_back({at_, size, std::string(text)});
}

ReplyScanner::Status ReplyScanner::item_ends(std::size_t at) {
  at_ = searched_ = at;
  if (at_ > limits_.max_buffered_bytes) return broken("reply too long");
  while (!open_.empty() && --open_.back() == 0) open_.pop_back();
  return Status::whole;
}

ReplyScanner::Status ReplyScanner::broken(std::string_view problem) {
  problem_ = problem;
  return Status::broken;
}

}  // namespace redlock::redis
