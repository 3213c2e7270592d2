// Which server answers: MariaDB or MySQL, and in which version.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>
#include <utility>

namespace redlock::mariadb {

enum class Product : std::uint8_t { mariadb, mysql };

struct Server {
  // `text` is such as 10.11.6-MariaDB or 8.4.3.
  explicit Server(const std::string& text)
      : product(text.find("MariaDB") == std::string::npos ? Product::mysql : Product::mariadb) {
    char* rest = nullptr;
    version.first = static_cast<int>(std::strtol(text.c_str(), &rest, 10));
    if (*rest == '.') version.second = static_cast<int>(std::strtol(rest + 1, nullptr, 10));
  }

  // MariaDB 10.5 is the first with INSERT ... RETURNING.
  [[nodiscard]] bool is_supported() const {
    return version >= (product == Product::mysql ? std::pair(8, 0) : std::pair(10, 5));
  }

  Product product;
  std::pair<int, int> version;
};

}  // namespace redlock::mariadb
