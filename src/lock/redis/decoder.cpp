// ReplyScanner finds a complete reply within the limits, and hiredis parses it. Nearly all replies are short.
// They cost no allocation if the caller passes the same Value each time.
#include <utility>

#include "lock/redis/codec.h"
#include "lock/redis/hiredis_reader.h"
#include "lock/redis/reply_scanner.h"

namespace redlock::redis {
namespace {

// How much memory an empty buffer keeps for the next replies. The ordinary replies of one loop iteration fit
// into it.
constexpr std::size_t kKeptBytes = 64U << 10;

}  // namespace

struct Decoder::Impl {
  explicit Impl(DecoderLimits limits) : scanner(limits) {}

  Status broken(std::string why) {
    problem = std::move(why);
    std::string().swap(buffer);  // assigning an empty string would keep the memory
    begin = 0;
    return Status::broken;
  }

  // Parses the reply that the scanner has found.
  bool parse(std::string_view reply, Value& out) {
    const char* from = reply.data();
    for (const auto& [at, size, text] : scanner.replacements()) {
      reader.feed({from, reply.data() + at});
      reader.feed(text);
      from = reply.data() + at + size;
    }
    reader.feed({from, reply.data() + reply.size()});
    if (!reader.read(out)) return false;
    if (reply.front() == '>') out.type = Value::Type::push;
    if (reply.size() > kKeptBytes) reader = {};  // hiredis would keep its buffer until the next reply
    return true;
  }

  ReplyScanner scanner;
  HiredisReader reader;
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
  const std::string_view rest(d.buffer.data() + d.begin, d.buffer.size() - d.begin);
  if (rest.empty()) return Status::need_more;
  switch (d.scanner.scan(rest)) {
    case ReplyScanner::Status::need_more:
      return Status::need_more;
    case ReplyScanner::Status::broken:
      return d.broken(d.scanner.problem());
    case ReplyScanner::Status::whole:
      break;
  }
  if (!d.parse({rest.data(), d.scanner.size()}, out))
    return d.broken("invalid RESP: " + clean_text(d.reader.error()));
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
