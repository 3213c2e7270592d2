// Checks whether a server still answers, after nothing has arrived on its connection for some time. The probe
// opens a second connection, performs the handshake (handshake.h) and closes it again.
//
// If the server answers the probe, the first connection is dead, and the client replaces it. If not, the
// server itself hangs or has too many clients, and the client keeps the first connection.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "lock/core/base/time.h"
#include "lock/net/link/credentials_cache.h"
#include "lock/net/link/host_context.h"
#include "lock/net/socket/dialer.h"
#include "lock/net/socket/stream.h"
#include "redlock/node_url.h"

namespace redlock::net {

class Probe {
 public:
  using Done = std::function<void(bool answers)>;

  // `moved` is called when deadline() may have become earlier, so that the owner can set its timer again.
  Probe(HostContext& shared, const NodeUrl& url, std::function<void()> moved);
  ~Probe();

  // Probes `server`. It must accept the connection by `limit`, a time of transport_clock(), and may then take
  // `handshake_timeout` for the handshake. Calls `done` once, perhaps before ask() returns, but not after cancel(). The owner
  // must call expire() at deadline().
  void ask(const NodeUrl& server, core::Micros limit, core::Millis handshake_timeout, Done done);
  // Sets the credentials for later probes, if a provider gives them.
  void use_login(Login login) { login_ = std::move(login); }
  [[nodiscard]] bool is_asking() const { return static_cast<bool>(done_); }
  [[nodiscard]] core::Micros deadline() const { return stream_ ? limit_ : dialer_.deadline(); }
  void expire(core::Micros now);
  void cancel();

 private:
  struct Dialogue;

  void on_dialed(Dialed dialed);
  void log_in();
  void on_bytes(std::string_view bytes);
  void finish(bool answers);

  HostContext& shared_;
  const NodeUrl url_;
  Dialer dialer_;
  Login login_;
  std::string host_;
  core::Micros limit_{0};
  core::Millis handshake_timeout_{0};
  Done done_;
  std::unique_ptr<Dialogue> dialogue_;
  StreamPtr stream_;
};

}  // namespace redlock::net
