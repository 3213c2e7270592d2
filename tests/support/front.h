// A proxy in front of a real server. It forwards commands. It can delay the replies, and change lines in the
// reply to INFO.
#pragma once

#include <hiredis/hiredis.h>

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "tests/support/fake_server.h"
#include "tests/support/redis_server.h"

namespace redlock::test {

class Front {
 public:
  Front(const RedisServer& server, std::string password);

  [[nodiscard]] std::string url(const std::string& host) const;
  // Changes the value of this line in INFO. An empty value removes the line.
  void set_info(const std::string& line, const std::string& value);
  // Makes INFO report this version of Redis.
  void set_version(const std::string& version);
  void set_delay(std::chrono::milliseconds delay);

 private:
  Act answer(const Arguments& arguments);

  std::mutex mutex_;
  std::chrono::milliseconds delay_{0};
  std::map<std::string, std::string> info_;  // the changed lines, by name
  std::unique_ptr<redisContext, decltype(&redisFree)> server_;
  FakeServer fake_;  // last, because its thread uses the other members
};

}  // namespace redlock::test
