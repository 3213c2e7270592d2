#include "lock/config/list_pieces.h"

#include <algorithm>
#include <cstddef>

#include "lock/config/redis_string.h"
#include "lock/config/text/url_parts.h"
#include "lock/config/text_file.h"

namespace redlock::options {
namespace {

constexpr std::string_view kGap = ",; \t\r\n";
constexpr std::size_t kNowhere = std::string_view::npos;

bool is_quote(char c) {
  return c == '"' || c == '\'';
}

// If `text` begins with a quote, returns the position of the next one of that kind before a separator or the
// end.
std::size_t closing_quote(std::string_view text) {
  if (text.empty() || !is_quote(text.front())) return kNowhere;
  auto at = text.find(text.front(), 1);
  while (at != kNowhere && at + 1 < text.size() && kGap.find(text[at + 1]) == kNowhere)
    at = text.find(text.front(), at + 1);
  return at;
}

// A line goes on if the next one begins with a key, as when a long connection string is wrapped.
std::size_t end_of_line(std::string_view text) {
  for (auto end = text.find('\n'); end != kNowhere;) {
    const auto next = std::min(text.find_first_not_of(kGap, end), text.size());
    if (!begins_with_key(text.substr(next))) return end;
    end = text.find('\n', next);
  }
  return text.size();
}

std::size_t end_of_unquoted(std::string_view text) {
  auto line = text.substr(0, end_of_line(text));
  for (std::size_t at = 1; at < line.size(); ++at) {
    if (!is_quote(line[at]) || kGap.find(line[at - 1]) == kNowhere) continue;
    if (!is_redis_string(line.substr(0, at))) line = line.substr(0, at);
    break;
  }
  return line.find_last_not_of(is_redis_string(line) ? kWhitespace : kGap) + 1;
}

std::vector<std::string_view> outer_pieces(std::string_view list) {
  std::vector<std::string_view> pieces;
  while (true) {
    const auto gap = list.substr(0, list.find_first_not_of(kGap));
    list.remove_prefix(gap.size());
    const auto separators =
        std::count_if(gap.begin(), gap.end(), [](char c) { return c == ',' || c == ';'; });
    if (separators > (pieces.empty() || list.empty() ? 0 : 1)) pieces.emplace_back();
    if (list.empty()) return pieces;
    const auto quote = closing_quote(list);
    const auto end = quote == kNowhere ? end_of_unquoted(list) : quote + 1;
    pieces.push_back(trimmed(quote == kNowhere ? list.substr(0, end) : list.substr(1, quote - 1)));
    list.remove_prefix(end);
  }
}

// The bracket of an IPv6 address opens no list.
bool opens_list(std::string_view text) {
  if (text.find_first_of("[({") != 0) return false;
  const auto address = text.substr(1, text.find_first_of("%]") - 1);
  return address.find_first_not_of("0123456789abcdefABCDEF:.") != kNowhere ||
         std::ranges::count(address, ':') < 2;
}

// A backslash within a URL stays: some formats put a space in its place, and would read two nodes.
std::string without_line_marks(std::string_view list) {
  const auto lines = split_at(list, '\n');
  std::string text;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    auto line = lines[i];
    if (list.starts_with("- ") && trimmed(line).starts_with("- ")) line = trimmed(line).substr(2);
    if (i + 1 < lines.size() && trimmed(line).ends_with('\\')) {
      const auto before = line.substr(0, line.rfind('\\'));
      const auto next = trimmed(lines[i + 1]);
      if (before.find_last_of(",; \t\"'[(") == before.size() - 1 || next.find_first_of(",])") == 0 ||
          next.find("://") < next.find_first_of(kGap))
        line = before;
    }
    (text += i > 0 ? "\n" : "") += line;
  }
  return text;
}

}  // namespace

// Quotes may also enclose a list, so each piece is split again.
std::vector<std::string_view> list_pieces(std::string_view list) {
  std::vector<std::string_view> pieces;
  for (std::vector<std::string_view> left{list}; !left.empty();) {
    const auto text = left.back();
    left.pop_back();
    const auto inner = text.find(',') == kNowhere ? std::vector{text} : outer_pieces(text);
    if (inner.front().size() == text.size())
      pieces.push_back(text);
    else
      left.insert(left.end(), inner.rbegin(), inner.rend());
  }
  return pieces;
}

std::size_t count_quoted(std::string_view list) {
  std::size_t count = 0;
  for (; !list.empty(); ++count) {
    const auto quote = closing_quote(list);
    if (quote == kNowhere) return 0;
    list.remove_prefix(std::min(list.find_first_not_of(kGap, quote + 1), list.size()));
  }
  return count;
}

std::string plain_list(std::string_view list) {
  auto text = trimmed(list);
  for (const std::string_view quote : {"\"\"\"", "'''", "\"", "'"}) {
    if (text.size() <= 2 * quote.size() || !text.starts_with(quote) || !text.ends_with(quote)) continue;
    const auto inner = trimmed(text.substr(quote.size(), text.size() - 2 * quote.size()));
    if (quote.size() > 1 || opens_list(inner)) text = inner;
  }
  std::string plain = without_line_marks(text);
  if (!opens_list(plain) || plain.find('\\') != kNowhere ||
      !has_term("[] () {}", std::string{plain.front(), plain.back()}))
    return plain == trimmed(list) ? std::string(list) : plain;
  const auto inner = trimmed(std::string_view(plain).substr(1, plain.size() - 2));
  if (inner.find_first_of("\"'") == kNowhere) return std::string(inner);
  // Among quoted entries, a word such as null is no host. A final comma cannot come from an unset variable.
  return count_quoted(inner) > 0 ? std::string(inner.substr(0, inner.size() - (inner.ends_with(',') ? 1 : 0)))
                                 : plain;
}

std::string with_syntax_advice(std::string error, std::string_view list) {
  const std::string plain = plain_list(list);
  if (opens_list(trimmed(plain)))
    return "a list in brackets must end with the closing bracket, and contain only URLs, all or none of them "
           "in quotes, without backslashes";
  if (plain.find('\\') != kNowhere) error += "; a backslash can only continue a line between two nodes";
  if (trimmed(list).find_first_of("-|>") == 0 || plain.find(" #") != kNowhere)
    error += "; in a YAML or multi-line list, put one full URL on each line, and no comments or other marks";
  return error;
}

}  // namespace redlock::options
