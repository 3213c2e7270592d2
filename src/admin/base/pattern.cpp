// fnmatch() of the C library cannot be used: it depends on the locale, and names may have zero bytes.
#include "admin/base/pattern.h"

#include <algorithm>
#include <cstddef>

namespace redlock::admin {
namespace {

// The result of matching one character against the first element of a pattern: a literal, `?` or a set.
// `size` is the element's length in the pattern.
struct Part {
  std::size_t size = 1;
  bool fits = false;
};

// Reads a set, which begins with `[`. Without a closing bracket, it reaches to the end of the pattern.
Part read_set(std::string_view pattern, unsigned char c) {
  Part part;
  std::size_t at = 1;
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(pattern[i]); };
  const bool inverted = at < pattern.size() && pattern[at] == '^';
  if (inverted) ++at;
  for (; at < pattern.size() && pattern[at] != ']'; ++at) {
    if (pattern[at] == '\\' && at + 1 < pattern.size()) {
      part.fits = byte(++at) == c || part.fits;
    } else if (at + 2 < pattern.size() && pattern[at + 1] == '-') {
      const auto [low, high] = std::minmax({byte(at), byte(at + 2)});
      part.fits = part.fits || (low <= c && c <= high);
      at += 2;
    } else {
      part.fits = part.fits || byte(at) == c;
    }
  }
  part.fits = part.fits != inverted;
  part.size = std::min(at + 1, pattern.size());
  return part;
}

Part read_part(std::string_view pattern, char c) {
  if (pattern.front() == '?') return {1, true};
  if (pattern.front() == '[') return read_set(pattern, static_cast<unsigned char>(c));
  if (pattern.front() == '\\' && pattern.size() > 1) return {2, pattern[1] == c};
  return {1, pattern.front() == c};
}

}  // namespace

std::string key_pattern(std::string_view prefix, std::string_view rest) {
  std::string pattern;
  for (const char c : prefix) {
    if (c == '*' || c == '?' || c == '[' || c == ']' || c == '\\') pattern += '\\';
    pattern += c;
  }
  return pattern.append(rest);
}

// On a mismatch, backtrack: the latest `*` consumes one more character. Earlier stars never need to be
// retried.
bool matches(std::string_view pattern, std::string_view text) {
  std::string_view after_star, left;  // what followed the latest `*`, and the text that it did not take
  bool star = false;
  while (!text.empty()) {
    if (!pattern.empty() && pattern.front() == '*') {
      star = true;
      pattern.remove_prefix(1);
      after_star = pattern;
      left = text;
      continue;
    }
    const Part part = pattern.empty() ? Part{} : read_part(pattern, text.front());
    if (part.fits) {
      pattern.remove_prefix(part.size);
      text.remove_prefix(1);
      continue;
    }
    if (!star) return false;
    left.remove_prefix(1);
    pattern = after_star;
    text = left;
  }
  return pattern.find_first_not_of('*') == std::string_view::npos;
}

std::string common_start(std::string_view pattern) {
  std::string start;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == '*' || pattern[i] == '?' || pattern[i] == '[') break;
    if (pattern[i] == '\\' && i + 1 < pattern.size()) ++i;
    start += pattern[i];
  }
  return start;
}

}  // namespace redlock::admin
