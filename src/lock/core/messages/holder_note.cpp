// The format of holder notes. It is a text of lines:
//
//   holder1
//   SINCE       when the holder got the lock, in milliseconds since 1970
//   PID
//   HOST
//   PROGRAM
//   NOTE        AcquireOptions::note, which may be empty
//   VALUE       AcquireOptions::value in hexadecimal digits
//   FENCING     the fencing token
//
// Empty lines at the end are omitted after NOTE. A later version may append lines, which this one ignores.
#include "lock/core/messages/holder_note.h"

#include <algorithm>
#include <array>

#include "lock/core/base/fields.h"
#include "lock/core/base/hex.h"

namespace redlock::core {
namespace {

constexpr std::string_view kFormat = "holder1";

// Replaces control characters, such as the end of a line, by spaces.
std::string in_one_line(std::string_view text) {
  std::string line(text);
  std::replace_if(
      line.begin(), line.end(), [](unsigned char c) { return c < 0x20 || c == 0x7f; }, ' ');
  return line;
}

}  // namespace

std::string holder_identity(std::string_view host, std::string_view program, std::int64_t process_id) {
  return std::to_string(process_id) + '\n' + in_one_line(host) + '\n' + in_one_line(program);
}

std::string holder_text(std::string_view identity, Micros since, std::string_view note,
                        std::string_view value, std::int64_t fencing) {
  std::string text(kFormat);
  text += '\n' + std::to_string(std::chrono::floor<Millis>(since).count()) + '\n';
  text += identity;
  text += '\n';
  text += in_one_line(note);
  if (!value.empty() || fencing != 0) text += '\n' + hex(value);
  if (fencing != 0) text += '\n' + std::to_string(fencing);
  return text;
}

std::optional<admin::HolderInfo> read_holder_text(std::string_view text) {
  std::array<std::string_view, 6> lines;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const auto end = text.find('\n');
    lines[i] = text.substr(0, end);
    if (end == std::string_view::npos && i + 1 < lines.size()) return std::nullopt;
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
  const auto since = parse_number<std::int64_t>(lines[1]);
  const auto process = parse_number<std::int64_t>(lines[2]);
  // A year has 3.2e10 ms. A clock in the far future would overflow when its nanoseconds are counted.
  constexpr std::int64_t kLatest = 8'000'000'000'000;
  if (lines[0] != kFormat || !since || !process || *since < 0 || *since > kLatest) return std::nullopt;
  admin::HolderInfo info;
  info.since = std::chrono::system_clock::time_point(std::chrono::milliseconds(*since));
  info.process_id = *process;
  info.host = lines[3];
  info.program = lines[4];
  info.note = lines[5];
  const auto value = text.substr(0, text.find('\n'));
  if (!value.empty()) info.value = unhex(value);
  text.remove_prefix(std::min(value.size() + 1, text.size()));
  info.fencing_token = parse_number<std::uint64_t>(text.substr(0, text.find('\n')));
  return info;
}

}  // namespace redlock::core
