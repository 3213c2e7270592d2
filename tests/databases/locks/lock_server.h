// A database that keeps locks in a table, for tests through LockManager. The server confirms only what is on
// the disk, as servers do in production. So its locks survive kill -9, and it need not settle after a
// restart.
#pragma once

#include <cstdint>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "redlock/lock_manager.h"

namespace redlock::test {

class LockServer {
 public:
  LockServer() = default;
  LockServer(const LockServer&) = delete;
  LockServer& operator=(const LockServer&) = delete;
  virtual ~LockServer() = default;

  // The URL for this user. With a port, the URL leads through a relay or a pooler there.
  [[nodiscard]] virtual std::string url(std::uint16_t port = 0, const std::string& user = "tester") const = 0;
  [[nodiscard]] virtual std::uint16_t port() const { return 0; }
  // Ends the server with SIGKILL. Does nothing if there is no server.
  virtual void kill() {}
  // Starts it again with the same data.
  virtual void start() {}
  // Runs statements as the owner of the tables, and returns what they print.
  [[nodiscard]] virtual std::string run(const std::string& /*sql*/) const { return {}; }
};

struct LockServerKind {
  const char* name;
  // `settings`: further options of the server, in its own words.
  std::unique_ptr<LockServer> (*start)(std::vector<std::string> settings);
  std::vector<std::string> serializable;  // the settings that make this isolation level the default

  friend void PrintTo(const LockServerKind& kind, std::ostream* out) { *out << kind.name; }
};

const LockServerKind& postgresql_kind();
const LockServerKind& mariadb_kind();
const LockServerKind& sqlite_kind();

// The options of a client of this node. Its timeouts are long, since the tests share slow machines.
ClientOptions lock_options(const std::string& url, std::chrono::milliseconds max_ttl);
LockManager lock_manager(const ClientOptions& options);

}  // namespace redlock::test
