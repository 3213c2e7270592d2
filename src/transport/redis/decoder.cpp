// ReplyScanner finds a complete reply, and hiredis parses it directly into the caller's Value. Nearly all
// replies are short. They cost no allocation if the caller passes the same Value each time.
#include <hiredis/read.h>

#include <cstdlib>
#include <new>
#include <utility>

#include "redis/codec.h"
#include "redis/reply_scanner.h"

namespace redlock::redis {
namespace {

// How much memory an empty buffer keeps for the next replies. The ordinary replies of one loop iteration fit
// into it.
constexpr std::size_t kKeptBytes = 64U << 10;

// Returns the Value that hiredis has to fill: the caller's, or the next item of the array that hiredis is
// reading. The functions below return its address to hiredis, which passes it back as `parent->obj`.
Value& target(const redisReadTask* task) {
  if (task->parent == nullptr) return *static_cast<Value*>(task->privdata);
  return static_cast<Value*>(task->parent->obj)->items[static_cast<std::size_t>(task->idx)];
}

Value& start(const redisReadTask* task, Value::Type type) {
  auto& value = target(task);
  value.type = type;
  value.integer = 0;
  if (type != Value::Type::array) value.items.clear();  // an array keeps its items, to reuse their memory
  value.text.clear();
  return value;
}

void* on_string(const redisReadTask* task, char* text, std::size_t size) noexcept {
  auto type = Value::Type::bulk;
  if (task->type == REDIS_REPLY_ERROR) type = Value::Type::error;
  if (task->type == REDIS_REPLY_STATUS) type = Value::Type::status;
  auto& value = start(task, type);
  value.text.assign(text, size);
  return &value;
}

// A template, since `count` is an int in hiredis 0.14 and a size_t since 1.0.
template <class Count>
void* on_array(const redisReadTask* task, Count count) noexcept {
  auto& value = start(task, Value::Type::array);
  value.items.resize(static_cast<std::size_t>(count));
  return &value;
}

void* on_integer(const redisReadTask* task, long long integer) noexcept {
  auto& value = start(task, Value::Type::integer);
  value.integer = integer;
  return &value;
}

void* on_nil(const redisReadTask* task) noexcept {
  return &start(task, Value::Type::nil);
}

// The functions that hiredis calls for each value. They are assigned by name, because hiredis 1.0 has more
// members than 0.14. The additional ones are for RESP3 and stay empty: the scanner converts RESP3 into RESP2
// before hiredis gets it.
redisReplyObjectFunctions* functions() {
  static redisReplyObjectFunctions table = [] {
    redisReplyObjectFunctions f{};
    f.createString = on_string;
    f.createArray = on_array;
    f.createInteger = on_integer;
    f.createNil = on_nil;
    f.freeObject = [](void*) {};
    return f;
  }();
  return &table;
}

struct FreeReader {
  void operator()(redisReader* reader) const { redisReaderFree(reader); }
};
using Reader = std::unique_ptr<redisReader, FreeReader>;

}  // namespace

struct Decoder::Impl {
  explicit Impl(DecoderLimits limits) : scanner(limits), reader(redisReaderCreateWithFunctions(functions())) {
    if (reader == nullptr) throw std::bad_alloc();
  }

  Status broken(std::string why) {
    problem = std::move(why);
    std::string().swap(buffer);  // assigning an empty string would keep the memory
    begin = 0;
    return Status::broken;
  }

  // Parses the reply that the scanner found, converted to RESP2. Returns false if hiredis cannot read it.
  bool read(std::string_view reply, Value& out) {
    reader->privdata = &out;
    std::size_t from = 0;
    for (const auto& [at, size, text] : scanner.replacements()) {
      if (!give(reply.substr(from, at - from)) || !give(text)) return false;
      from = at + size;
    }
    void* whole = nullptr;
    return give(reply.substr(from)) && redisReaderGetReply(reader.get(), &whole) == REDIS_OK &&
           whole != nullptr;
  }
  bool give(std::string_view bytes) {
    return redisReaderFeed(reader.get(), bytes.data(), bytes.size()) == REDIS_OK;
  }

  ReplyScanner scanner;
  Reader reader;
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
  const auto size = d.scanner.size();
  if (!d.read(rest.substr(0, size), out))
    return d.broken("invalid RESP: " +
                    (d.reader->err != 0 ? clean_text(d.reader->errstr) : "incomplete reply"));
  if (d.scanner.is_push()) out.type = Value::Type::push;
  d.scanner.restart();
  d.begin += size;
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
