#include "agent/keeper/commands/reply.h"

#include <algorithm>

namespace redlock::keeper {
namespace {

void append_line(std::string& out, char type, std::string_view text) {
  out += type;
  const auto begin = out.size();
  out += text;
  // A line feed would end the answer too early.
  std::replace_if(
      out.begin() + static_cast<std::ptrdiff_t>(begin), out.end(),
      [](char c) { return c == '\r' || c == '\n'; }, ' ');
  out += "\r\n";
}

}  // namespace

void append(std::string& out, const Reply& reply, int version) {
  using Kind = Reply::Kind;
  const auto size = [](std::size_t n) { return std::to_string(n); };
  switch (reply.kind) {
    case Kind::nil:
    case Kind::nil_array:
      out += version == 3 ? "_\r\n" : reply.kind == Kind::nil ? "$-1\r\n" : "*-1\r\n";
      return;
    case Kind::integer:
      return append_line(out, ':', std::to_string(reply.number));
    case Kind::status:
      return append_line(out, '+', reply.text);
    case Kind::error:
      return append_line(out, '-', reply.text);
    case Kind::bulk:
      append_line(out, '$', size(reply.text.size()));
      out += reply.text;
      out += "\r\n";
      return;
    case Kind::array:
      append_line(out, '*', size(reply.parts.size()));
      break;
    case Kind::push:
      append_line(out, version == 3 ? '>' : '*', size(reply.parts.size()));
      break;
    case Kind::several:
      break;
    case Kind::map:
      version == 3 ? append_line(out, '%', size(reply.parts.size() / 2))
                   : append_line(out, '*', size(reply.parts.size()));
      break;
  }
  for (const Reply& part : reply.parts) append(out, part, version);
}

std::size_t size_of(const Reply& reply) {
  std::size_t size = sizeof reply + reply.text.size();
  for (const Reply& part : reply.parts) size += size_of(part);
  return size;
}

}  // namespace redlock::keeper
