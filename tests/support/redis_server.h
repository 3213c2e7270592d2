// A real redis-server for a test. It listens on a free port and on a unix socket in a directory of its own.
// The destructor kills it and removes the directory. All settings are in a configuration file, so that no
// process list shows a password.
//
// Create servers on the test's main thread. Each server asks the kernel to kill it when the thread that
// started it ends. So a crashed test leaves no servers running.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace redlock::test {

struct RedisOptions {
  bool durable = true;                // append-only file, fsync always; otherwise it persists nothing
  std::string password;               // requirepass; empty: none
  std::vector<std::string> settings;  // further lines of the configuration file: "maxclients 10", "user ..."
  std::string clock_shim{};           // the library that step_clock() needs; empty: the machine's clock
  bool sentinel = false;              // starts a Sentinel; `settings` name its masters
};

// A server that stores nothing on disk.
inline RedisOptions volatile_server(std::vector<std::string> settings = {}, std::string password = {}) {
  return {.durable = false, .password = std::move(password), .settings = std::move(settings)};
}

class RedisServer {
 public:
  explicit RedisServer(RedisOptions options = {});
  ~RedisServer();
  RedisServer(const RedisServer&) = delete;
  RedisServer& operator=(const RedisServer&) = delete;

  [[nodiscard]] std::uint16_t port() const { return port_; }
  [[nodiscard]] pid_t pid() const { return pid_; }
  [[nodiscard]] bool running() const { return pid_ > 0; }
  [[nodiscard]] std::string url() const;       // redis://127.0.0.1:port, without the password
  [[nodiscard]] std::string unix_url() const;  // unix:///..., without the password
  [[nodiscard]] const std::string& directory() const { return directory_; }

  void hang();      // SIGSTOP: answers nothing until resume()
  void resume();    // SIGCONT
  void kill();      // SIGKILL; waits for the end
  void shutdown();  // SIGTERM; waits for the end
  // Restarts the server after kill() or shutdown(), with the same port and directory; waits until it answers.
  void start();

  // Sets the offset of the server's wall clock from the machine's.
  void step_clock(std::chrono::microseconds offset) const;
  // Stops the server's wall clock at this time since 1970.
  void stop_clock(std::chrono::microseconds at) const;

  // Runs one command on a new connection, logged in with the password. Returns integers as digits, nil as
  // "(nil)", errors as their text, and arrays as lines.
  std::string command(const std::vector<std::string>& arguments) const;
  // The number of keys in all databases.
  [[nodiscard]] std::int64_t key_count() const;

 private:
  void write_configuration() const;
  void write_clock(int field, std::chrono::microseconds value) const;
  bool try_start();
  [[nodiscard]] bool answers() const;
  void reap();

  RedisOptions options_;
  std::string directory_;
  std::uint16_t port_ = 0;
  pid_t pid_ = -1;
};

// The masters of one deployment: N servers with the same options.
class RedisServers {
 public:
  explicit RedisServers(int count, const RedisOptions& options = {});
  RedisServer& operator[](int i) { return *servers_[static_cast<std::size_t>(i)]; }
  [[nodiscard]] int size() const { return static_cast<int>(servers_.size()); }
  [[nodiscard]] std::vector<std::string> urls() const;
  [[nodiscard]] std::int64_t key_count() const;  // the number of keys on all servers that run

 private:
  std::vector<std::unique_ptr<RedisServer>> servers_;
};

// Whether the redis-server on PATH is older than this version.
bool server_is_before(int major, int minor);

// A port of 127.0.0.1 on which no program listens. No other test gets it while this process lives.
std::uint16_t free_port();

}  // namespace redlock::test
