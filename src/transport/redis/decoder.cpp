// ReplyScanner finds a complete reply and validates it. ValueReader then copies it into the caller's Value. Nearly all
// replies are short. They cost no allocation if the caller passes the same Value each time.
#include <charconv>
#include <utility>

#include "redis/codec.h"
#include "redis/reply_scanner.h"

namespace redlock::redis {
namespace {

// How much memory an empty buffer keeps for the next replies. The ordinary replies of one loop iteration fit
// into it.
constexpr std::size_t kKeptBytes = 64U << 10;

// Reads a reply that the scanner has accepted, so it checks neither bounds nor syntax.
class ValueReader {
 public:
  explicit ValueReader(const char* reply) : at_(reply) {}

  void read(Value& out) {
    const char type = *at_++;
    out.integer = 0;
    out.text.clear();
    out.type = read_contents(type, next_line(), out);
    if (out.type != Value::Type::array && out.type != Value::Type::push) out.items.clear();
  }

 private:
  static constexpr std::size_t kLineEndBytes = 2;

  template <class Number>
  static Number number(std::string_view digits) {
    Number value = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), value);
    return value;
  }

  std::string_view next_line() {
    const char* end = at_;
    while (*end != '\r') ++end;
    return {std::exchange(at_, end + kLineEndBytes), end};
  }

  Value::Type read_contents(char type, std::string_view line, Value& out) {
    switch (type) {
      case '_':
        return Value::Type::nil;
      case '#':
        out.integer = line == "t" ? 1 : 0;
        return Value::Type::integer;
      case ':':
        out.integer = number<std::int64_t>(line);
        return Value::Type::integer;
      case '$':
      case '=': {
        if (line == "-1") return Value::Type::nil;
        const std::string_view text(at_, number<std::size_t>(line));
        out.text = text.substr(type == '=' ? kVerbatimPrefixBytes : 0);
        at_ += text.size() + kLineEndBytes;
        return Value::Type::bulk;
      }
      case '*':
      case '%':
      case '~':
      case '>':
        if (line == "-1") return Value::Type::nil;
        out.items.resize(number<std::size_t>(line) * (type == '%' ? 2 : 1));  // reuses their memory
        for (Value& item : out.items) read(item);
        return type == '>' ? Value::Type::push : Value::Type::array;
      default:
        out.text = line;
        return type == '-' ? Value::Type::error : Value::Type::status;
    }
  }

  const char* at_;
};

}  // namespace

struct Decoder::Impl {
  explicit Impl(DecoderLimits limits) : scanner(limits) {}

  Status broken(std::string why) {
    problem = std::move(why);
    std::string().swap(buffer);  // assigning an empty string would keep the memory
    begin = 0;
    return Status::broken;
  }

  ReplyScanner scanner;
  std::string buffer;
  std::size_t begin = 0;  // where the first unread reply begins in `buffer`
  std::string problem;
};

Decoder::Decoder(DecoderLimits limits) : impl_(std::make_unique<Impl>(limits)) {}
Decoder::~Decoder() = default;
Decoder::Decoder(Decoder&&) noexcept = default;
Decoder& Decoder::operator=(Decoder&&) noexcept = default;

void Decoder::feed(std::string_view bytes) {
  auto& d = *impl_;
  if (!d.problem.empty()) return;
  // Move the unread bytes to the front only if they are less than half of the buffer. Then the cost per byte
  // is constant.
  if (d.begin > d.buffer.size() / 2) {
    d.buffer.erase(0, d.begin);
    d.begin = 0;
  }
  d.buffer.append(bytes);
}

Decoder::Status Decoder::next(Value& out) {
  auto& d = *impl_;
  if (!d.problem.empty()) return Status::broken;
  const auto rest = std::string_view(d.buffer).substr(d.begin);
  switch (d.scanner.scan(rest)) {
    case ReplyScanner::Status::need_more:
      return Status::need_more;
    case ReplyScanner::Status::broken:
      return d.broken(d.scanner.problem());
    case ReplyScanner::Status::whole:
      break;
  }
  ValueReader(rest.data()).read(out);
  d.begin += d.scanner.size();
  d.scanner.restart();
  if (d.begin == d.buffer.size()) {
    d.begin = 0;
    if (d.buffer.capacity() > kKeptBytes) std::string().swap(d.buffer);
    d.buffer.clear();
  }
  return Status::value;
}

const std::string& Decoder::problem() const {
  return impl_->problem;
}

}  // namespace redlock::redis
