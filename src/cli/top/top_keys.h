// Reads the keys of `redlock top`. A terminal sends some keys as several bytes, such as an arrow key as
// "\033[A". Over a slow connection they may arrive one by one.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace redlock::cli {

enum class Key : std::uint8_t { quit, sort, up, down, page_up, page_down, first, last };

class Keys {
 public:
  // Takes bytes from the terminal, and returns the keys that are complete. Skips keys without a meaning.
  std::vector<Key> read(std::string_view bytes);

 private:
  std::string begun_;  // a key of which some bytes are still missing
};

}  // namespace redlock::cli
