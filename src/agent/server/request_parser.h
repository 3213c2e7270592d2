// Reads the commands of a client: arrays of strings in Redis' protocol, or lines of words as people type them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/result.h"

namespace redlock::agent {

using Words = std::vector<std::string>;  // a command and its arguments

class RequestParser {
 public:
  // The limits are far above what clients send to take a lock. A larger request is refused as soon as its header
  // gives its size.
  static constexpr std::size_t kMaxWords = 10'000;
  static constexpr std::size_t kMaxBytes = 1024 * 1024;  // of one command
  static constexpr std::size_t kMaxLine = 64 * 1024;

  void add(std::string_view bytes) { bytes_ += bytes; }
  // The memory that the parser holds.
  [[nodiscard]] std::size_t held() const {
    return bytes_.capacity() + words_.capacity() * sizeof(std::string) + (words_.empty() ? 0 : size_);
  }
  // Returns the next command, or nothing if it has not arrived completely. After an error, the rest of the input has no
  // meaning. The error is the text for the client.
  expected<std::optional<Words>, std::string> next();

 private:
  using Line = expected<std::optional<std::string_view>, std::string>;

  Line line();
  expected<std::optional<std::size_t>, std::string> length(char type, std::size_t most, const char* what);
  std::optional<Words> typed(std::string_view line);
  void drop_read();

  std::string bytes_;
  std::size_t at_ = 0;       // the offset in `bytes_` of the first byte that is not parsed yet
  std::size_t missing_ = 0;  // words of the present command that have not arrived
  std::size_t size_ = 0;     // bytes of the words that have arrived
  Words words_;
};

}  // namespace redlock::agent
