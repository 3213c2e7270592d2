#include "tests/lock/redis/scripts/notation.h"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace redlock::redis::notation {
namespace {

// What precedes the eight digits of a client's name, by the prefix in the notation.
constexpr std::pair<std::string_view, std::string_view> kNamed[] = {{"id:", "0000dddd"},
                                                                    {"poller:", "a6e170007777777700000000"},
                                                                    {"reserved:", "877777777777777700000000"},
                                                                    {"", "777777777777777700000000"}};
constexpr std::string_view kEpochTail = "55555555556666666666";
constexpr std::int64_t kStartMillis = kStart.count() / 1000;
constexpr std::size_t kMinRepeats = 20;

std::string padded(const std::string& digits, std::size_t width) {
  return std::string(width - digits.size(), '0') + digits;
}

std::string unpadded(const std::string& digits) {
  return digits.substr(std::min(digits.find_first_not_of('0'), digits.size() - 1));
}

std::string expand_field(std::string name) {
  if (const auto star = name.find('*'); star != std::string::npos) {
    std::string text;
    for (int i = std::stoi(name); i > 0; --i) text += expand(name.substr(star + 1));
    return text;
  }
  if (name.ends_with("ms")) return std::to_string(kStartMillis + std::stoll(name));
  if (name.ends_with("us")) return std::to_string(kStart.count() + std::stoll(name));
  if (name.starts_with('e') || name.starts_with('v')) {
    const auto dot = std::min(name.find('.'), name.size());
    const std::string epoch = padded(name.substr(1, dot - 1), 10).append(kEpochTail);
    return dot == name.size() ? epoch : epoch + padded(name.substr(dot + 1), 10);
  }
  for (char& c : name) c = static_cast<char>(std::tolower(c));
  for (const auto& [prefix, digits] : kNamed)
    if (name.starts_with(prefix)) return std::string(digits) + padded(name.substr(prefix.size()), 8);
  throw std::invalid_argument(name);
}

std::string relative(std::int64_t offset, const char* unit) {
  return (offset < 0 ? "<" : "<+") + std::to_string(offset) + unit + ">";
}

// `run` consists of hexadecimal digits, or repeats one character.
std::string abbreviate_run(const std::string& run) {
  // The widths of the fields that an agent's record and the reply about it store without separators.
  static const std::map<std::size_t, std::vector<std::size_t>> joined{
      {47, {32, 15}}, {83, {30, 13, 40}}, {130, {32, 15, 83}}};
  if (run.size() >= kMinRepeats && run.find_first_not_of(run[0]) == std::string::npos)
    return "<" + std::to_string(run.size()) + "*" + run[0] + ">";
  if (const auto widths = joined.find(run.size()); widths != joined.end()) {
    std::string text;
    std::size_t at = 0;
    for (const std::size_t width : widths->second)
      text += abbreviate_run(run.substr(std::exchange(at, at + width), width));
    return text;
  }
  for (const auto& [prefix, digits] : kNamed) {
    if (run.size() != digits.size() + 8 || !run.starts_with(digits)) continue;
    std::string name = unpadded(run.substr(digits.size()));
    for (char& c : name) c = static_cast<char>(std::toupper(c));
    return "<" + std::string(prefix) + name + ">";
  }
  if (run.find_first_not_of("0123456789") != std::string::npos) return run;
  if ((run.size() == 30 || run.size() == 40) && run.substr(10).starts_with(kEpochTail)) {
    const std::string round = unpadded(run.substr(0, 10));
    return run.size() == 30 ? "<e" + round + ">" : "<v" + round + "." + unpadded(run.substr(30)) + ">";
  }
  constexpr std::int64_t kNear = 1'000'000'000;
  if (run.size() == 13 && std::abs(std::stoll(run) - kStartMillis) < kNear)
    return relative(std::stoll(run) - kStartMillis, "ms");
  if (run.size() == 16 && std::abs(std::stoll(run) - kStart.count()) < kNear * 1000)
    return relative(std::stoll(run) - kStart.count(), "us");
  return run;
}

}  // namespace

std::vector<std::string> split_words(const std::string& line) {
  std::vector<std::string> words(1);
  bool is_quoted = false;
  for (const char c : line) {
    if (c == '"')
      is_quoted = !is_quoted;
    else if (c == ' ' && !is_quoted)
      words.emplace_back();
    else
      words.back() += c;
  }
  return words;
}

std::string expand(const std::string& text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '<') {
      const auto end = text.find('>', at);
      if (end == std::string::npos) throw std::invalid_argument(text);
      bytes += expand_field(text.substr(at + 1, end - at - 1));
      at = end;
    } else if (text.compare(at, 2, "\\n") == 0) {
      bytes += '\n';
      ++at;
    } else {
      bytes += text[at];
    }
  }
  return bytes;
}

std::string abbreviate(const std::string& bytes) {
  std::string text;
  for (std::size_t at = 0; at < bytes.size();) {
    if (bytes[at] == '\n' || bytes[at] == '\r') {
      text += bytes[at] == '\n' ? "\\n" : "\\r";
      ++at;
      continue;
    }
    auto end = bytes.find_first_not_of("0123456789abcdef", at);
    if (end == at) end = bytes.find_first_not_of(bytes[at], at);
    end = std::min(end, bytes.size());
    text += abbreviate_run(bytes.substr(at, end - at));
    at = end;
  }
  return text;
}

}  // namespace redlock::redis::notation
