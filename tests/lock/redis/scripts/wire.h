// A blocking connection to a real server, for tests. It encodes requests and decodes replies with the
// library's codec. So the server gets the same bytes as from the library, and replies are interpreted in the
// same way.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "lock/redis/codec.h"

namespace redlock::redis {

class Wire {
 public:
  explicit Wire(std::uint16_t port);
  ~Wire();
  Wire(const Wire&) = delete;
  Wire& operator=(const Wire&) = delete;

  // Sends a script by its hash, and after NOSCRIPT by its text, as the library does.
  Interpreted ask(const core::Request& request, const std::string& key);
  // Sends a script only by its text, or only by its hash.
  Interpreted ask_as(const core::Request& request, const std::string& key, bool full_script);
  Value command(const std::vector<std::string_view>& words);
  // Sends one command that is already encoded.
  Value raw(const std::string& resp);
  // Sends several encoded commands in one write, and reads `replies` replies.
  std::vector<Value> exchange(const std::string& resp, std::size_t replies);
  // Reads the next value, such as a push message.
  Value read();

 private:
  void write(const std::string& bytes);

  int socket_;
  Encoder encoder_;
  Decoder decoder_;
};

}  // namespace redlock::redis
