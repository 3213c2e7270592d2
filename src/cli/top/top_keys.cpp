#include "cli/top/top_keys.h"

#include <algorithm>
#include <array>
#include <utility>

namespace redlock::cli {

namespace {

// Arrow keys have two forms, since a program may have left the terminal in its application mode.
constexpr std::array<std::pair<std::string_view, Key>, 22> kKeys = {{
    {"q", Key::quit},          {"Q", Key::quit},
    {"s", Key::sort},          {"S", Key::sort},
    {" ", Key::page_down},     {"b", Key::page_up},
    {"j", Key::down},          {"k", Key::up},
    {"\033[A", Key::up},       {"\033OA", Key::up},
    {"\033[B", Key::down},     {"\033OB", Key::down},
    {"\033[5~", Key::page_up}, {"\033[6~", Key::page_down},
    {"\033[H", Key::first},    {"\033OH", Key::first},
    {"\033[1~", Key::first},   {"g", Key::first},
    {"\033[F", Key::last},     {"\033OF", Key::last},
    {"\033[4~", Key::last},    {"G", Key::last},
}};

// Returns the length of the first key in `bytes`; 0 if it is not complete.
std::size_t length_of_key(std::string_view bytes) {
  if (bytes[0] != '\033') return 1;
  if (bytes.size() == 1) return 0;
  if (bytes[1] == 'O') return bytes.size() < 3 ? 0 : 3;
  if (bytes[1] != '[') return 1;  // the escape key, and then another one
  // Parameters and intermediate bytes, and then one byte from '@' to '~' (ECMA-48).
  for (std::size_t i = 2; i < bytes.size(); ++i)
    if (bytes[i] >= '@' && bytes[i] <= '~') return i + 1;
  return 0;
}

}  // namespace

std::vector<Key> Keys::read(std::string_view bytes) {
  begun_ += bytes;
  std::vector<Key> keys;
  std::string_view left = begun_;
  while (!left.empty()) {
    const std::size_t length = length_of_key(left);
    if (length == 0) break;
    const auto* const found = std::find_if(
        kKeys.begin(), kKeys.end(), [&](const auto& each) { return each.first == left.substr(0, length); });
    if (found != kKeys.end()) keys.push_back(found->second);
    left.remove_prefix(length);
  }
  begun_ = std::string(left);
  return keys;
}

}  // namespace redlock::cli
