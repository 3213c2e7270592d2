// Reads the commands of a client: arrays of strings in Redis' protocol, or inline commands as people type
// them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "agent/server/base/names.h"
#include "redlock/result.h"

namespace redlock::agent {

class RequestParser {
 public:
  // The limits are far above what clients send to take a lock. A larger request is refused as soon as its
  // header gives its size.
  static constexpr std::size_t kMaxArguments = 10'000;
  static constexpr std::size_t kMaxBytes = 1024 * 1024;  // of one command
  static constexpr std::size_t kMaxLine = 64 * 1024;

  void add(std::string_view bytes) { bytes_ += bytes; }
  // The memory that the parser holds.
  [[nodiscard]] std::size_t held() const {
    return bytes_.capacity() + args_.capacity() * sizeof(std::string) + (args_.empty() ? 0 : size_);
  }
  // Returns the next command, or nothing if it has not arrived completely. After an error, the rest of the
  // input has no meaning. The error is the text for the client.
  expected<std::optional<Arguments>, std::string> next();
  // Whether the error is that the client speaks HTTP. A web page can make a browser send such a request, with
  // commands in its body.
  [[nodiscard]] bool has_seen_http() const { return has_seen_http_; }

 private:
  // These return nothing if the input is incomplete, or after fail().
  std::optional<Arguments> command();
  std::optional<std::string_view> line();
  std::optional<std::size_t> length(char type, std::size_t max, const char* what);
  std::nullopt_t fail(const std::string& problem);
  std::nullopt_t fail_as_http();
  void drop_read();

  std::string bytes_;
  std::size_t at_ = 0;       // the offset in `bytes_` of the first byte that is not parsed yet
  std::size_t missing_ = 0;  // arguments of the current command that have not arrived
  std::size_t size_ = 0;     // bytes of the arguments that have arrived
  Arguments args_;
  std::string error_;
  bool has_seen_http_ = false;
};

// About the memory that a command needs until it is answered.
std::size_t cost_of(const Arguments& args);

}  // namespace redlock::agent
