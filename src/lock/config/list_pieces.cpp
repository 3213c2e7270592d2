#include "lock/config/list_pieces.h"

#include <algorithm>
#include <cstddef>

#include "lock/config/redis_string.h"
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

bool is_list_of_quoted(std::string_view list) {
  std::size_t count = 0;
  for (; !list.empty(); ++count) {
    const auto quote = closing_quote(list);
    if (quote == kNowhere) return false;
    list.remove_prefix(std::min(list.find_first_not_of(kGap, quote + 1), list.size()));
  }
  return count > 1;
}

}  // namespace redlock::options
