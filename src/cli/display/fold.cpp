#include "cli/display/fold.h"

#include <algorithm>

#include "cli/display/table.h"
#include "cli/system/advice.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kNone = std::string_view::npos;

// Returns the position of the space at which to break `line`, or kNone if it fits or cannot be broken. `line`
// is the rest of `whole`. This row has `room` columns, and the following ones `next_room`.
std::size_t break_position(const FoldableLine& whole, std::string_view line, std::size_t room,
                           std::size_t next_room) {
  if (columns_of(line) <= room) return kNone;
  // A break after a short label, such as "redlock:", would leave a nearly empty row.
  const std::size_t min_label = room / 4;
  const std::size_t offset = whole.text().size() - line.size();
  std::size_t last = kNone, after_colon = kNone;
  for (auto at = line.find(' ', line.find_first_not_of(' ')); at != kNone; at = line.find(' ', at + 1)) {
    if (at + 1 == line.size() || (last != kNone && columns_of(line.substr(0, at)) > room)) break;
    if (whole.next_break(offset + at) != offset + at) continue;
    if (line[at - 1] == ';') return at;
    if (line[at - 1] == ':' && at >= min_label) after_colon = at;
    last = at;
  }
  if (after_colon == kNone) return last;
  const std::string_view rest = line.substr(after_colon + 1);
  return columns_of(rest.substr(0, rest.find("; "))) < next_room ? after_colon : last;
}

}  // namespace

FoldableLine::FoldableLine(std::string_view marked) {
  // A lock name or a path may contain backticks too, so it is not known which of them form pairs.
  std::size_t first_backtick = kNone, last_backtick = 0;
  for (std::size_t at = 0; at < marked.size(); ++at) {
    if (marked[at] == kCommandBegin) at = std::min(marked.find(kCommandEnd, at), marked.size() - 1);
    if (marked[at] != '`') continue;
    first_backtick = std::min(first_backtick, at);
    last_backtick = at;
  }
  bool is_advised = false;
  for (std::size_t at = 0; at < marked.size(); ++at) {
    if (marked[at] == kCommandBegin || marked[at] == kCommandEnd) {
      is_advised = marked[at] == kCommandBegin;
      continue;
    }
    if (marked[at] == ' ' && !is_advised && (at < first_backtick || at > last_backtick))
      breaks_.push_back(text_.size());
    text_ += marked[at];
  }
}

std::size_t FoldableLine::next_break(std::size_t from) const {
  const auto found = std::ranges::lower_bound(breaks_, from);
  return found == breaks_.end() ? kNone : *found;
}

std::string folded(std::string_view text, std::size_t width) {
  constexpr std::size_t kMinWidth = 20, kIndent = 2;
  if (width < kMinWidth) return without_command_marks(text);
  std::string result;
  while (true) {
    const std::size_t size = std::min(text.find('\n'), text.size());
    const FoldableLine whole(text.substr(0, size));
    std::string_view line = whole.text();
    text.remove_prefix(size);
    const std::size_t indent = std::min(line.find_first_not_of(' '), width / 2) + kIndent;
    for (auto at = break_position(whole, line, width, width - indent); at != kNone;
         at = break_position(whole, line, width - indent, width - indent)) {
      result.append(line.substr(0, at)).append(1, '\n').append(indent, ' ');
      line.remove_prefix(at + 1);
    }
    result += line;
    if (text.empty()) return result;
    result += '\n';
    text.remove_prefix(1);
  }
}

}  // namespace redlock::cli
