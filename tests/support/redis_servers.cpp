// The parts of redis_server.h that need no access to a server's process.
#include <algorithm>

#include "tests/support/redis_server.h"

namespace redlock::test {

std::string RedisServer::url() const {
  return "redis://127.0.0.1:" + std::to_string(port_);
}

std::string RedisServer::unix_url() const {
  return "unix://" + directory_ + "/socket";
}

std::int64_t RedisServer::key_count() const {
  std::int64_t keys = 0;
  const std::string info = command({"INFO", "keyspace"});
  for (std::size_t at = info.find(":keys="); at != std::string::npos; at = info.find(":keys=", at + 1))
    keys += std::stoll(info.substr(at + 6));
  return keys;
}

RedisServers::RedisServers(int count, const RedisOptions& options) {
  for (int i = 0; i < count; ++i) servers_.push_back(std::make_unique<RedisServer>(options));
}

std::vector<std::string> RedisServers::urls() const {
  std::vector<std::string> urls;
  for (const auto& server : servers_) urls.push_back(server->url());
  return urls;
}

std::int64_t RedisServers::key_count() const {
  std::int64_t keys = 0;
  for (const auto& server : servers_) {
    if (!server->running()) continue;
    keys += server->key_count();
    // An adoption lock outlasts its lease (S15), and the floor for fencing tokens belongs to no lock.
    for (const char* pattern : {"redlock:adoption:*", "redlock:fence:redlock:*"})
      keys -= std::ranges::count(server->command({"KEYS", pattern}), '\n');
  }
  return keys;
}

}  // namespace redlock::test
