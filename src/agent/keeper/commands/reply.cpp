#include "agent/keeper/commands/reply.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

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

Reply Reply::real(double number) {
  if (std::isnan(number)) return {Kind::real, 0, "nan"};
  std::array<char, 32> digits{};
  const bool is_whole = std::abs(number) < 1e17 && number == std::floor(number);
  const auto end = is_whole ? std::to_chars(digits.begin(), digits.end(), number, std::chars_format::fixed)
                            : std::to_chars(digits.begin(), digits.end(), number);
  return {Kind::real, 0, {digits.begin(), end.ptr}};
}

void append(std::string& out, const Reply& reply, int version) {
  using Kind = Reply::Kind;
  const auto size = [](std::size_t n) { return std::to_string(n); };
  switch (reply.kind) {
    case Kind::nil:
    case Kind::nil_array:
      out += version == 3 ? "_\r\n" : reply.kind == Kind::nil ? "$-1\r\n" : "*-1\r\n";
      return;
    case Kind::boolean:
      if (version == 3) return append_line(out, '#', reply.number != 0 ? "t" : "f");
      [[fallthrough]];
    case Kind::integer:
      return append_line(out, ':', std::to_string(reply.number));
    case Kind::status:
      return append_line(out, '+', reply.text);
    case Kind::error:
      return append_line(out, '-', reply.text);
    case Kind::real:
      if (version == 3) return append_line(out, ',', reply.text);
      [[fallthrough]];
    case Kind::bulk:
      append_line(out, '$', size(reply.text.size()));
      out += reply.text;
      out += "\r\n";
      return;
    case Kind::array:
      append_line(out, '*', size(reply.parts.size()));
      break;
    case Kind::pairs:
      append_line(out, '*', size(reply.parts.size() / (version == 3 ? 2 : 1)));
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
  for (std::size_t i = 0; i < reply.parts.size(); ++i) {
    if (reply.kind == Kind::pairs && version == 3 && i % 2 == 0) append_line(out, '*', "2");
    append(out, reply.parts[i], version);
  }
}

std::size_t size_of(const Reply& reply) {
  std::size_t size = sizeof reply + reply.text.size();
  for (const Reply& part : reply.parts) size += size_of(part);
  return size;
}

}  // namespace redlock::keeper
